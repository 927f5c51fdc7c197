package io.stanchion.gateway.security.jwt;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A JSON object in a JWT. If a field is missing, its getter returns a default, as nats-server does. If it has the wrong type, the JWT is refused.
 */
final class ClaimFields {
    static final ClaimFields NONE = new ClaimFields(MissingNode.getInstance());

    private final JsonNode object;

    private ClaimFields(JsonNode object) {
        this.object = object;
    }

    /** Without the message of the parser, which quotes what it has read. */
    static ClaimFields parse(byte[] json) throws JwtException {
        try (JsonParser parser = Json.FACTORY.createParser(json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new JwtException("is no JSON object");
            }
            JsonNode object = Json.readObject(parser);
            if (parser.nextToken() != null) {
                throw new JwtException("has text behind its JSON object");
            }
            return new ClaimFields(object);
        } catch (IOException e) {
            throw new JwtException("is not valid JSON");
        }
    }

    /** Empty if it is missing. */
    String text(String name) throws JwtException {
        return get(name, JsonNode::isTextual).asText();
    }

    long number(String name, long missing) throws JwtException {
        return get(name, JsonNode::isLong).asLong(missing);
    }

    boolean flag(String name) throws JwtException {
        return get(name, JsonNode::isBoolean).asBoolean();
    }

    ClaimFields object(String name) throws JwtException {
        return new ClaimFields(get(name, JsonNode::isObject));
    }

    boolean isText(String name) {
        return object.path(name).isTextual();
    }

    List<String> names() {
        return object.propertyStream().map(Map.Entry::getKey).toList();
    }

    boolean has(String name) {
        return object.has(name);
    }

    /** The texts and objects of a list. */
    List<Object> list(String name) throws JwtException {
        return elements(name, any -> true)
                .<Object>map(each -> each.isObject() ? new ClaimFields(each) : each.asText())
                .toList();
    }

    List<String> texts(String name) throws JwtException {
        return elements(name, each -> each.isTextual() || each.isMissingNode())
                .map(JsonNode::asText)
                .toList();
    }

    /** The same, but all of them may stand in one text, with commas between them. */
    List<String> textsOrLine(String name) throws JwtException {
        if (object.path(name).isTextual()) {
            String line = text(name);
            return line.isEmpty() ? List.of() : List.of(line.split(",", -1));
        }
        return texts(name);
    }

    List<ClaimFields> objects(String name) throws JwtException {
        return elements(name, JsonNode::isObject).map(ClaimFields::new).toList();
    }

    /** All fields, which are numbers. */
    Map<String, Long> numbers() throws JwtException {
        checkType(object.valueStream().allMatch(JsonNode::isLong), "a field");
        return object.propertyStream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, field -> field.getValue().longValue()));
    }

    private Stream<JsonNode> elements(String name, Predicate<JsonNode> hasType) throws JwtException {
        JsonNode array = get(name, JsonNode::isArray);
        checkType(array.valueStream().allMatch(hasType), name);
        return array.valueStream();
    }

    private JsonNode get(String name, Predicate<JsonNode> hasType) throws JwtException {
        JsonNode value = object.path(name);
        checkType(value.isMissingNode() || hasType.test(value), name);
        return value;
    }

    private static void checkType(boolean isRight, String name) throws JwtException {
        if (!isRight) {
            throw new JwtException("has a value of the wrong type in " + name);
        }
    }
}

package io.stanchion.gateway.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.PrettyPrinter;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of Jackson, and the limits for all JSON that the program reads. Callers limit the length of the text. Thread-safe.
 *
 * <p>The first mapper of a process loads hundreds of classes, which takes some tenths of a second. So event loops must not call {@link
 * #mapperBuilder}, nor {@code toString} of a tree, which builds a mapper too. The other methods here need no mapper.
 */
public final class Json {
    /** Bounds recursion. The protocols nest about ten levels. */
    private static final int DEPTH_MAX = 32;

    /** Bounds the objects that a mapper makes of one request. */
    private static final int MAPPED_TOKENS_MAX = 100_000;

    /** Makes all parsers and generators. A generator does not close its target. */
    public static final JsonFactory FACTORY = newFactory(StreamReadConstraints.DEFAULT_MAX_TOKEN_COUNT);

    /** Writes the fields of an object. */
    public interface Fields {
        void write(JsonGenerator json) throws IOException;
    }

    private Json() {}

    /** Clients choose field names. By default, Jackson keeps thousands of names for the life of the factory, whatever their length. */
    private static JsonFactory newFactory(long tokensMax) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(DEPTH_MAX)
                        .maxTokenCount(tokensMax)
                        .build())
                .build();
    }

    /** For a mapper between records and JSON with names in snake case. */
    public static JsonMapper.Builder mapperBuilder() {
        return JsonMapper.builder(newFactory(MAPPED_TOKENS_MAX))
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
    }

    /**
     * Reads the object whose opening brace is the current token. As in Go, null counts as missing, and the last value of a repeated field
     * wins. No field that we read has a fraction or an exponent, so such a number is not converted: a {@code POJONode} keeps its text.
     */
    public static ObjectNode readObject(JsonParser parser) throws IOException {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() != JsonToken.VALUE_NULL) {
                object.set(name, readValue(parser));
            }
        }
        return object;
    }

    private static JsonNode readValue(JsonParser parser) throws IOException {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> {
                ArrayNode array = nodes.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(readValue(parser));
                }
                yield array;
            }
            case VALUE_STRING -> nodes.textNode(parser.getText());
            case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(parser.getBooleanValue());
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? nodes.numberNode(parser.getBigIntegerValue())
                        : nodes.numberNode(parser.getLongValue());
            case VALUE_NUMBER_FLOAT -> nodes.pojoNode(parser.getText());
            case VALUE_NULL -> nodes.missingNode();
            default -> throw new JsonParseException(parser, "expected a value");
        };
    }

    /** A tree as one line. */
    public static String encode(ObjectNode object) {
        return compact(json -> writeFields(object, json));
    }

    private static void writeFields(JsonNode object, JsonGenerator json) throws IOException {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            json.writeFieldName(field.getKey());
            writeValue(field.getValue(), json);
        }
    }

    private static void writeValue(JsonNode value, JsonGenerator json) throws IOException {
        switch (value.getNodeType()) {
            case OBJECT -> {
                json.writeStartObject();
                writeFields(value, json);
                json.writeEndObject();
            }
            case ARRAY -> {
                json.writeStartArray();
                for (JsonNode element : value) {
                    writeValue(element, json);
                }
                json.writeEndArray();
            }
            case STRING, BINARY -> json.writeString(value.asText());
            case BOOLEAN, NUMBER, POJO -> json.writeRawValue(value.asText());
            case NULL, MISSING -> json.writeNull();
        }
    }

    /** An object as one line. */
    public static String compact(Fields fields) {
        return print(new StringWriter(), null, fields);
    }

    /** @param text collects the object in memory, and returns it from {@code toString} */
    public static String print(Writer text, @Nullable PrettyPrinter layout, Fields fields) {
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            json.setPrettyPrinter(layout);
            json.writeStartObject();
            fields.write(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return text.toString();
    }

    /** Omits the field if the text is empty. */
    public static void writeIfSet(JsonGenerator json, String name, String value) throws IOException {
        if (!value.isEmpty()) {
            json.writeStringField(name, value);
        }
    }

    /** Omits the field if the number is 0. */
    public static void writeIfSet(JsonGenerator json, String name, long value) throws IOException {
        if (value != 0) {
            json.writeNumberField(name, value);
        }
    }

    /** Omits the field if the flag is false. */
    static void writeIfSet(JsonGenerator json, String name, boolean value) throws IOException {
        if (value) {
            json.writeBooleanField(name, true);
        }
    }

    /** The text as a JSON string. */
    public static String quote(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }
}

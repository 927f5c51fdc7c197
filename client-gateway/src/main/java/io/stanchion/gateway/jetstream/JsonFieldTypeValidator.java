package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.JetStreamError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/** Checks the types of the fields of a small JSON request. It needs no mapper, so an event loop may use it. Immutable. */
final class JsonFieldTypeValidator {
    /** Requests that are read on an event loop have a few numbers, or a subject. */
    static final int BYTES_MAX = 8 << 10;

    static final JsonFieldTypeValidator NONE = new JsonFieldTypeValidator(MissingNode.getInstance());

    static final String TRUNCATED = "unexpected EOF";
    private static final String NOT_UNICODE = "a string is not valid Unicode";

    private final JsonNode fields;

    private JsonFieldTypeValidator(JsonNode fields) {
        this.fields = fields;
    }

    /** Whether the first character that is not blank begins an object or an array. Many requests treat anything else as no body. */
    static boolean isJson(byte[] body) {
        for (byte b : body) {
            if (!isBlank(b)) {
                return b == '{' || b == '[';
            }
        }
        return false;
    }

    /** Whether there is nothing, or only an object without fields. */
    static boolean isEmpty(byte[] body) {
        int braces = 0;
        for (byte b : body) {
            if (!isBlank(b) && (braces == 2 || b != "{}".charAt(braces++))) {
                return false;
            }
        }
        return braces != 1;
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t' || b == '\r' || b == '\n';
    }

    static JsonFieldTypeValidator read(byte[] json) throws ApiException {
        return read(json, BYTES_MAX);
    }

    /** An event loop must not read more than {@link #BYTES_MAX}. */
    static JsonFieldTypeValidator read(byte[] json, int bytesMax) throws ApiException {
        if (json.length > bytesMax) {
            throw new ApiException(JetStreamError.INVALID_JSON, "the request has more than " + bytesMax + " bytes");
        }
        ApiException.refuseIf(
                !UnsafeByteOperations.unsafeWrap(json).isValidUtf8(), JetStreamError.INVALID_JSON, NOT_UNICODE);
        try (JsonParser parser = Json.FACTORY.createParser(new String(json, StandardCharsets.UTF_8))) {
            ApiException.refuseIf(
                    parser.nextToken() != JsonToken.START_OBJECT, JetStreamError.INVALID_JSON, "expected an object");
            ObjectNode fields = JsonNodeFactory.instance.objectNode();
            for (Map.Entry<String, JsonNode> field : Json.readObject(parser).properties()) {
                JsonNode value = field.getValue();
                fields.set(field.getKey().toLowerCase(Locale.ROOT), value); // Go reads names in any case
                if (value.isTextual()) {
                    requireUnicode(value.textValue());
                }
            }
            return new JsonFieldTypeValidator(fields);
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** JSON can name half of a surrogate pair. Protobuf would store another character, and log a stack trace each time. */
    static void requireUnicode(String text) throws ApiException {
        int i = 0;
        while (i < text.length()) {
            int c = text.codePointAt(i);
            ApiException.refuseIf(
                    Character.getType(c) == Character.SURROGATE, JetStreamError.INVALID_JSON, NOT_UNICODE);
            i += Character.charCount(c);
        }
    }

    static ApiException invalid(IOException e) {
        String reason = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        return new ApiException(
                JetStreamError.INVALID_JSON,
                e instanceof JsonEOFException
                        ? TRUNCATED
                        : String.valueOf(reason).replaceAll("\\p{Cntrl}", " "));
    }

    /** For a request that would delete too much if a misspelled field were ignored. */
    void requireOnly(String... names) throws ApiException {
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            ApiException.refuseIf(
                    !List.of(names).contains(field.getKey()),
                    JetStreamError.INVALID_JSON,
                    "json: unknown field " + GoQuote.quote(field.getKey()));
        }
    }

    /** Returns 0 if the field is absent. A number beyond 64 bits counts as the largest one. */
    long number(String name) throws ApiException {
        JsonNode number = get(name, JsonNode::isIntegralNumber);
        return number.isBigInteger() ? Long.MAX_VALUE : number.longValue();
    }

    long unsigned(String name) throws ApiException {
        long number = number(name);
        if (number < 0) {
            throw wrongValue(name);
        }
        return number;
    }

    boolean flag(String name) throws ApiException {
        return get(name, JsonNode::isBoolean).booleanValue();
    }

    String text(String name) throws ApiException {
        return get(name, JsonNode::isTextual).asText();
    }

    List<String> texts(String name) throws ApiException {
        List<String> texts = new ArrayList<>();
        for (JsonNode element : get(name, JsonNode::isArray)) {
            if (!element.isTextual()) {
                throw wrongValue(name);
            }
            requireUnicode(element.textValue());
            texts.add(element.textValue());
        }
        return texts;
    }

    private JsonNode get(String name, Predicate<JsonNode> hasType) throws ApiException {
        JsonNode value = fields.path(name);
        if (!value.isMissingNode() && !hasType.test(value)) {
            throw wrongValue(name);
        }
        return value;
    }

    private static ApiException wrongValue(String name) {
        return new ApiException(JetStreamError.INVALID_JSON, "wrong value of field " + name);
    }
}

package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.stanchion.proto.JetStreamError;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The fields of a small JSON object, read without jackson-databind, so that an event loop may do it. Nested values are not kept. Immutable. */
final class FlatJson {
    /** Requests that are read on an event loop have a few numbers, or a subject. */
    static final int BYTES_MAX = 8 << 10;

    static final FlatJson NONE = new FlatJson(Map.of());

    static final String TRUNCATED = "unexpected EOF";

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();
    private static final Object NESTED = new Object();
    private static final Set<Object> ZERO_VALUES = Set.of(0L, false, "", JsonTimes.ZERO);

    /** Without the fields that are null. */
    private final Map<String, Object> fields;

    private FlatJson(Map<String, Object> fields) {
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

    /** The text as a JSON string. */
    static String quote(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }

    static FlatJson read(byte[] json) throws ApiException {
        if (json.length > BYTES_MAX) {
            throw new ApiException(JetStreamError.INVALID_JSON, "the request has more than " + BYTES_MAX + " bytes");
        }
        Map<String, Object> fields = new HashMap<>();
        try (JsonParser parser = FACTORY.createParser(json)) {
            ApiException.refuseIf(
                    parser.nextToken() != JsonToken.START_OBJECT, JetStreamError.INVALID_JSON, "expected an object");
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                Object value = readValue(parser);
                if (value != null) {
                    fields.put(name, value);
                }
            }
        } catch (IOException e) {
            throw invalid(e);
        }
        return new FlatJson(fields);
    }

    private static @Nullable Object readValue(JsonParser parser) throws IOException, ApiException {
        return switch (parser.nextToken()) {
            case VALUE_STRING -> requireUnicode(parser.getText());
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER ? Long.MAX_VALUE : parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> null;
            default -> {
                parser.skipChildren();
                yield NESTED;
            }
        };
    }

    /** JSON can name half of a surrogate pair. Protobuf would store another character, and log a stack trace each time. */
    static String requireUnicode(String text) throws ApiException {
        ApiException.refuseIf(
                text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE),
                JetStreamError.INVALID_JSON,
                "a string is not valid Unicode");
        return text;
    }

    static ApiException invalid(IOException e) {
        String reason = e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
        return new ApiException(
                JetStreamError.INVALID_JSON,
                e instanceof JsonEOFException
                        ? TRUNCATED
                        : String.valueOf(reason).replaceAll("\\p{Cntrl}", " "));
    }

    /** Returns 0 if the field is absent. A number beyond 64 bits counts as the largest one. */
    long number(String name) throws ApiException {
        return value(name, Long.class, 0L);
    }

    long unsigned(String name) throws ApiException {
        long number = number(name);
        if (number < 0) {
            throw wrongValue(name);
        }
        return number;
    }

    boolean flag(String name) throws ApiException {
        return value(name, Boolean.class, false);
    }

    String text(String name) throws ApiException {
        return value(name, String.class, "");
    }

    private <T> T value(String name, Class<T> type, T absent) throws ApiException {
        Object value = fields.getOrDefault(name, absent);
        if (!type.isInstance(value)) {
            throw wrongValue(name);
        }
        return type.cast(value);
    }

    private static ApiException wrongValue(String name) {
        return new ApiException(JetStreamError.INVALID_JSON, "wrong value of field " + name);
    }

    /** Refuses the request if one of these fields has a value other than its zero value. */
    void refuseUnsupported(List<String> names) throws ApiException {
        for (String name : names) {
            Object value = fields.get(name);
            ApiException.refuseIf(value != null && !ZERO_VALUES.contains(value), JetStreamError.NOT_SUPPORTED, name);
        }
    }
}

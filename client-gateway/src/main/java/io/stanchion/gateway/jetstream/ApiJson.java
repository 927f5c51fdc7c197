package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.JetStreamError;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reads and writes the records of the API. Names are in snake case, and are read in any case, as Go reads them.
 * Unknown fields are ignored, and absent strings, lists and maps are
 * empty. A component with a zero or empty value is written only if it is marked with {@link JsonInclude}. Thread-safe.
 *
 * <p>The first use builds a mapper, which takes some tenths of a second. So event loops use {@link JsonFieldTypeValidator} instead.
 */
public final class ApiJson {
    private static final JsonSetter.Value EMPTY_IF_NULL = JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.FAIL);
    private static final JsonMapper MAPPER = Json.mapperBuilder()
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_DEFAULT, JsonInclude.Include.ALWAYS))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
            .withConfigOverride(String.class, type -> type.setSetterInfo(EMPTY_IF_NULL))
            .withConfigOverride(List.class, type -> type.setSetterInfo(EMPTY_IF_NULL))
            .withConfigOverride(Map.class, type -> type.setSetterInfo(EMPTY_IF_NULL.withContentNulls(Nulls.AS_EMPTY)))
            .build();

    private ApiJson() {}

    public static <T extends Record> T read(byte[] json, Class<T> type) throws ApiException {
        try {
            T value = MAPPER.readValue(json, type);
            if (value == null) {
                throw new ApiException(JetStreamError.INVALID_JSON, "expected an object");
            }
            requireUnicode(json);
            return value;
        } catch (JsonMappingException e) {
            throw new ApiException(JetStreamError.INVALID_JSON, reasonOf(e));
        } catch (IOException e) {
            throw JsonFieldTypeValidator.invalid(e);
        }
    }

    private static void requireUnicode(byte[] json) throws IOException, ApiException {
        try (JsonParser parser = MAPPER.createParser(json)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.VALUE_STRING || token == JsonToken.FIELD_NAME) {
                    JsonFieldTypeValidator.requireUnicode(parser.getText());
                }
            }
        }
    }

    /** Jackson's own text names Java classes. */
    private static String reasonOf(JsonMappingException e) {
        if (e.getCause() instanceof JsonEOFException) {
            return JsonFieldTypeValidator.TRUNCATED;
        }
        return e.getPath().stream()
                .map(JsonMappingException.Reference::getFieldName)
                .filter(Objects::nonNull)
                .reduce((outer, inner) -> outer + "." + inner)
                .map(field -> "wrong value of field " + field)
                .orElse("expected one object");
    }

    /** The body of a request to another server. */
    static byte[] writeRequest(Record request) {
        try {
            return MAPPER.writeValueAsBytes(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A record as a tree, for documents that contain it. */
    public static ObjectNode tree(Record content) {
        return MAPPER.valueToTree(content);
    }

    /** One object with a field {@code type}, followed by the components of all parts. */
    public static byte[] write(String type, Record... parts) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = MAPPER.createGenerator(bytes)) {
            SerializerProvider provider = MAPPER.getSerializerProviderInstance();
            json.writeStartObject();
            json.writeStringField("type", type);
            for (Record part : parts) {
                Unwrapped.OF_TYPE.get(part.getClass()).serialize(part, json, provider);
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** The serializers that write the components of a record without braces. Jackson does not cache them. */
    private static final class Unwrapped extends ClassValue<JsonSerializer<Object>> {
        static final Unwrapped OF_TYPE = new Unwrapped();

        @Override
        protected JsonSerializer<Object> computeValue(Class<?> type) {
            try {
                return MAPPER.getSerializerProviderInstance()
                        .findValueSerializer(type)
                        .unwrappingSerializer(NameTransformer.NOP);
            } catch (JsonMappingException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

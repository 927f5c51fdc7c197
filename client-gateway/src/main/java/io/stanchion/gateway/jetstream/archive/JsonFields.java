package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.stanchion.gateway.wire.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.DateTimeException;

/** Reads JSON objects field by field. The state of a consumer can have too many tokens for a mapper or a tree. */
public final class JsonFields {
    /** Gets the parser at the beginning of a value. A value that it does not read is skipped. */
    public interface Visitor {
        void onField(String name, JsonParser value) throws IOException;
    }

    private JsonFields() {}

    public static void forEach(byte[] json, Visitor visitor) throws IOException {
        try (JsonParser parser = Json.FACTORY.createParser(json)) {
            parser.nextToken();
            forEach(parser, visitor);
        } catch (JsonProcessingException | NumberFormatException | DateTimeException | ArithmeticException e) {
            throw new IOException("a JSON document is malformed", e);
        }
    }

    /** Leaves out the fields that are null. */
    public static void forEach(JsonParser object, Visitor visitor) throws IOException {
        refuseIf(object.currentToken() != JsonToken.START_OBJECT, "a JSON object is missing");
        while (object.nextToken() == JsonToken.FIELD_NAME) {
            String name = object.currentName();
            if (object.nextToken() != JsonToken.VALUE_NULL) {
                visitor.onField(name, object);
                object.skipChildren();
            }
        }
    }

    /** The value of one field as a document; empty if there is no such field. */
    public static byte[] copyOf(byte[] json, String field) throws IOException {
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        try (JsonGenerator generator = Json.FACTORY.createGenerator(copy)) {
            forEach(json, (name, value) -> {
                if (name.equals(field)) {
                    generator.copyCurrentStructure(value);
                }
            });
        }
        return copy.toByteArray();
    }
}

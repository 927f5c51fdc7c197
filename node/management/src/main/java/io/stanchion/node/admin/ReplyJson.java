package io.stanchion.node.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;

/** Writes the admin replies as JSON. The names are those of the fields in {@code admin.proto}. */
public final class ReplyJson {
    private ReplyJson() {}

    /** An object with these fields of a message. */
    public static String of(Message reply, List<String> fields) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = Json.FACTORY.createGenerator(text).useDefaultPrettyPrinter()) {
            json.writeStartObject();
            for (String name : fields) {
                write(json, reply, reply.getDescriptorForType().findFieldByName(name));
            }
            json.writeEndObject();
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, Message message, FieldDescriptor field) throws IOException {
        if (field.isRepeated()) {
            json.writeArrayFieldStart(field.getName());
            for (Object item : (List<?>) message.getField(field)) {
                writeValue(json, item);
            }
            json.writeEndArray();
        } else if (!field.hasPresence() || message.hasField(field)) {
            json.writeFieldName(field.getName());
            writeValue(json, message.getField(field));
        }
    }

    private static void writeValue(JsonGenerator json, Object value) throws IOException {
        if (value instanceof Message nested) {
            json.writeStartObject();
            for (FieldDescriptor field : nested.getDescriptorForType().getFields()) {
                write(json, nested, field);
            }
            json.writeEndObject();
        } else if (value instanceof Number number) {
            json.writeNumber(number.longValue()); // there are no fractions in admin.proto
        } else if (value instanceof Boolean is) {
            json.writeBoolean(is);
        } else if (value instanceof ByteString bytes) {
            json.writeBinary(bytes.toByteArray());
        } else if (value instanceof EnumValueDescriptor constant) {
            json.writeString(constant.getName().toLowerCase(Locale.ROOT));
        } else {
            json.writeString(value.toString());
        }
    }
}

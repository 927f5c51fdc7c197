package io.stanchion.node.monitor;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.stanchion.gateway.wire.Json;
import io.stanchion.memory.MemoryPlan;
import java.io.IOException;

/** Prints JSON like a Go server: two blanks of indentation per level, and {@code {}} or {@code []} for empty values. */
public final class GoStyleJsonPrinter {
    private static final DefaultIndenter INDENTER = new DefaultIndenter("  ", "\n");
    private static final DefaultPrettyPrinter PRINTER = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withObjectEmptySeparator("")
                    .withArrayEmptySeparator(""))
            .withObjectIndenter(INDENTER)
            .withArrayIndenter(INDENTER);

    private GoStyleJsonPrinter() {}

    /** A page that would be too large is refused with a text. */
    static MonitorResponse page(MemoryPlan memory, Json.Fields fields) {
        BoundedPageWriter text = new BoundedPageWriter(memory);
        try {
            return MonitorResponse.json(MonitorResponse.OK, Json.print(text, PRINTER.createInstance(), fields));
        } catch (BoundedPageWriter.TooLargeException e) {
            return MonitorResponse.text(
                    MonitorResponse.BAD_REQUEST,
                    "text/plain",
                    "this page would be larger than " + (text.bytesMax() >> 20)
                            + " MB; ask for a part with limit and offset, leave out subs, or raise STANCHION_HEAP\n");
        }
    }

    /** A number of messages and their size. */
    public static void traffic(JsonGenerator json, String name, long messages, long bytes) throws IOException {
        json.writeObjectFieldStart(name);
        json.writeNumberField("msgs", messages);
        json.writeNumberField("bytes", bytes);
        json.writeEndObject();
    }

    /** Writes the fields of an object that is JSON already, without its indentation. */
    public static void copyFields(String object, JsonGenerator json) throws IOException {
        try (JsonParser parser = Json.FACTORY.createParser(object)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                json.copyCurrentStructure(parser);
            }
        }
    }

    /** Writes one field of an object that is JSON already, under a new name. */
    public static void copyField(String object, String field, String newName, JsonGenerator json) throws IOException {
        try (JsonParser parser = Json.FACTORY.createParser(object)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                boolean isWanted = parser.currentName().equals(field);
                parser.nextToken();
                if (isWanted) {
                    json.writeFieldName(newName);
                    json.copyCurrentStructure(parser);
                    return;
                }
                parser.skipChildren();
            }
        }
    }
}

package io.stanchion.node.monitor;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.stanchion.gateway.wire.Json;
import io.stanchion.memory.MemoryPlan;
import java.time.Instant;

/**
 * Writes records as JSON: components in their order, names in snake case, and null components omitted. Thread-safe.
 *
 * <p>The first use builds a mapper, which takes some tenths of a second. Therefore the pages that probes request, and all that is
 * written on an event loop, use a generator directly.
 */
public final class RecordJsonWriter {
    private static final JsonMapper MAPPER = Json.mapperBuilder()
            .defaultPropertyInclusion(
                    JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .addModule(new SimpleModule().addSerializer(Instant.class, ToStringSerializer.instance))
            .disable(
                    SerializationFeature
                            .WRAP_EXCEPTIONS) // GoStyleJsonPrinter catches BoundedPageWriter.TooLargeException
            .build();

    private RecordJsonWriter() {}

    /** A page that would be too large is refused with a text. */
    static MonitorResponse page(MemoryPlan memory, Record content) {
        return GoStyleJsonPrinter.page(memory, fields(content));
    }

    /** A record as one line. */
    public static String compact(Record content) {
        return Json.compact(fields(content));
    }

    /** The components of a record, as fields of an object that is already open. */
    public static Json.Fields fields(Record content) {
        return json -> {
            SerializerProvider provider = MAPPER.getSerializerProviderInstance();
            provider.findValueSerializer(content.getClass())
                    .unwrappingSerializer(NameTransformer.NOP)
                    .serialize(content, json, provider);
        };
    }
}

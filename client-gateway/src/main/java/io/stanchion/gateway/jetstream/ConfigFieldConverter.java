package io.stanchion.gateway.jetstream;

import io.stanchion.proto.GoQuote;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.MetadataEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Converts the fields that the configurations of streams and consumers have in common. */
final class ConfigFieldConverter {
    private static final String SERVER_METADATA = "_nats.";

    private ConfigFieldConverter() {}

    /** The JSON word for a constant: its name in lower case, without a prefix. */
    static String word(Enum<?> constant, String prefix) {
        return constant.name().substring(prefix.length()).toLowerCase(Locale.ROOT);
    }

    /** The inverse of {@link #word}. An absent word means the first constant. */
    static <E extends Enum<E>> E constant(String field, String word, E[] constants, String prefix) throws ApiException {
        // The last constant of a protobuf enum is UNRECOGNIZED.
        for (int i = 0; i < constants.length - 1; i++) {
            if (word.isEmpty() || word.equals(word(constants[i], prefix))) {
                return constants[i];
            }
        }
        throw new ApiException(JetStreamError.INVALID_JSON, "unknown " + field + " " + GoQuote.quote(word));
    }

    static long unsigned(String field, long value) throws ApiException {
        ApiException.refuseIf(value < 0, JetStreamError.INVALID_JSON, "field " + field + " is negative");
        return value;
    }

    /** Sorts the entries, and drops those that only a server may set. */
    static List<MetadataEntry> entries(Map<String, String> metadata) {
        return metadata.entrySet().stream()
                .filter(entry -> !entry.getKey().startsWith(SERVER_METADATA))
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> MetadataEntry.newBuilder()
                        .setKey(entry.getKey())
                        .setValue(entry.getValue())
                        .build())
                .toList();
    }

    static Map<String, String> metadata(List<MetadataEntry> entries) {
        Map<String, String> metadata = new LinkedHashMap<>();
        entries.forEach(entry -> metadata.put(entry.getKey(), entry.getValue()));
        return metadata;
    }
}

package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.wire.ApiLevel;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.MetadataEntry;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.List;

/**
 * Adds the metadata {@code _nats.*} to the configuration in a response: the version and the API level of the server, and the level that the
 * configuration needs. They are never stored, so they do not make two configurations differ.
 */
final class VersionMetadata {
    private VersionMetadata() {}

    static StreamConfig addTo(StreamConfig config) {
        return config.toBuilder().addAllMetadata(entries(requiredBy(config))).build();
    }

    static ConsumerConfig addTo(ConsumerConfig config) {
        return config.toBuilder().addAllMetadata(entries(requiredBy(config))).build();
    }

    /** The other priority settings are valid only with a group. */
    private static int requiredBy(ConsumerConfig config) {
        if (config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_FLOW_CONTROL) {
            return 4;
        }
        return config.getPauseUntilNanos() != 0 || config.getPriorityGroupsCount() > 0 ? 1 : 0;
    }

    private static int requiredBy(StreamConfig config) {
        if (config.getAllowBatched()) {
            return 4;
        } else if (config.getAllowMsgSchedules()
                || config.getAllowAtomic()
                || config.getAllowMsgCounter()
                || config.getPersistMode() == StreamConfig.PersistMode.ASYNC) {
            return 2;
        }
        return config.getAllowMsgTtl() ? 1 : 0;
    }

    private static List<MetadataEntry> entries(int required) {
        return List.of(
                entry("_nats.level", Integer.toString(ApiLevel.NUMBER)),
                entry("_nats.req.level", Integer.toString(required)),
                entry("_nats.ver", ApiLevel.NATS_VERSION));
    }

    private static MetadataEntry entry(String key, String value) {
        return MetadataEntry.newBuilder().setKey(key).setValue(value).build();
    }
}

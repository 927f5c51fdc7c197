package io.stanchion.raftsm.model.limits;

import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.jetstream.StreamConfig.Storage;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which messages move to object storage. Only the leader uses it, so it is not replicated.
 *
 * @param defaults for the channels and streams that have no entry of their own. Its size is also the total for all that have no greater limit
 * @param channels the most specific pattern applies
 * @param streams likewise; the name of a stream is one token
 * @param objectBytes an object ends with the run that reaches this size
 * @param graceNanos how long an object stays after its last message was deleted
 */
public record TierPolicy(
        Local defaults,
        Map<QualifiedPattern, Local> channels,
        Map<QualifiedPattern, Local> streams,
        int objectBytes,
        long graceNanos) {
    public static final int OBJECT_BYTES_MAX = 8 << 20;

    /** How much of one channel or stream stays on the disks of the nodes. 0 is no limit. */
    public record Local(long ageNanos, long bytes) {
        public static final Local ALL = new Local(0, 0);
    }

    public TierPolicy {
        channels = Collections.unmodifiableMap(new TreeMap<>(channels));
        streams = Collections.unmodifiableMap(new TreeMap<>(streams));
    }

    public Local ofChannel(String qualifiedName) {
        return find(channels, qualifiedName, defaults);
    }

    /** A key-value bucket needs an entry of its own, because its oldest value may be read as often as its newest. */
    public Local ofStream(String qualifiedName, StreamConfig config) {
        if (config.getRetention() != Retention.LIMITS
                || config.getStorage() == Storage.MEMORY
                || config.getAllowMsgSchedules()
                || config.getName().startsWith("$MQTT_")) {
            return Local.ALL;
        }
        return find(streams, qualifiedName, config.getName().startsWith("KV_") ? Local.ALL : defaults);
    }

    private static Local find(Map<QualifiedPattern, Local> entries, String qualifiedName, Local otherwise) {
        if (entries.isEmpty()) {
            return otherwise;
        }
        QualifiedPattern name = QualifiedPattern.of(qualifiedName);
        for (Map.Entry<QualifiedPattern, Local> entry : entries.entrySet()) {
            if (entry.getKey().covers(name)) {
                return entry.getValue();
            }
        }
        return otherwise;
    }
}

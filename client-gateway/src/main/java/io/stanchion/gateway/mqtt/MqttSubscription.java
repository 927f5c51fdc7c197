package io.stanchion.gateway.mqtt;

import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.mqtt.FilterRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One topic filter of a session. Owned by the connection's event loop. */
final class MqttSubscription {
    final Subject pattern;
    int qos;

    /** Null with QoS 0. */
    @Nullable
    ConsumerReader reader;

    /** Routed messages that must not overtake the retained ones; null when those are sent. */
    @Nullable
    List<Runnable> held;

    boolean isRemoved;

    MqttSubscription(Subject pattern) {
        this.pattern = pattern;
    }

    FilterRecord toRecord() {
        FilterRecord.Builder record = FilterRecord.newBuilder()
                .setPattern(UnsafeByteOperations.unsafeWrap(pattern.array()))
                .setQos(qos);
        return (reader == null ? record : record.setConsumer(reader.number).setPosition(reader.position())).build();
    }

    void holdRouted() {
        if (held == null) {
            held = new ArrayList<>();
        }
    }

    void sendHeld() {
        List<Runnable> due = held;
        held = null;
        if (due != null) {
            due.forEach(Runnable::run);
        }
    }
}

package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The subscriptions of a service for one stream: its subjects, and the acks of its consumers. Acks for other streams may belong to a server
 * behind a link. Guarded by the {@link JetStreamService}.
 */
final class StreamInterests {
    private final AccountSubscriptions subscriptions;
    private final StreamPublishHandler capture;
    private final JetStreamAckHandler acks;
    private final List<SubscriptionHandle> consumers;
    private final Map<String, SubscriptionHandle> bySubject = new HashMap<>();

    private volatile String placementCluster = "";

    StreamInterests(
            AccountSubscriptions subscriptions, String name, StreamPublishHandler capture, JetStreamAckHandler acks) {
        this.subscriptions = subscriptions;
        this.capture = capture;
        this.acks = acks;
        // MQTT sessions acknowledge through StreamAccess. The ack of a client could delete a session or its messages.
        this.consumers = InternalStreams.contains(name)
                ? List.of()
                : List.of(
                        subscriptions.subscribe(
                                Subject.of(JetStreamAckHandler.ACKS + name + ".>"),
                                SubscriptionScope.NODE,
                                acks::onAck),
                        subscriptions.subscribe(
                                Subject.of(JetStreamAckHandler.FLOW_CONTROL + name + ".*.*"),
                                SubscriptionScope.NODE,
                                acks::onFlowControl));
    }

    StreamPublishHandler capture() {
        return capture;
    }

    JetStreamAckHandler acks() {
        return acks;
    }

    /** Subscribes before it unsubscribes, so that a subject that both configurations cover is never without its stream. */
    void update(StreamConfig config) {
        placementCluster = config.getPlacement().getCluster();
        capture.configure(config);
        for (String subject : config.getSubjectsList()) {
            bySubject.computeIfAbsent(
                    subject, added -> subscriptions.subscribe(Subject.of(added), SubscriptionScope.STREAM, capture));
        }
        Set<String> removed = new HashSet<>(bySubject.keySet());
        config.getSubjectsList().forEach(removed::remove);
        removed.forEach(
                subject -> Objects.requireNonNull(bySubject.remove(subject)).close());
    }

    /** Thread-safe. */
    String placementCluster() {
        return placementCluster;
    }

    void close() {
        consumers.forEach(SubscriptionHandle::close);
        bySubject.values().forEach(SubscriptionHandle::close);
    }
}

package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ExportFanOutLimiter;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.HubTransit;
import io.stanchion.gateway.core.router.LinkPeer;
import io.stanchion.gateway.core.router.LoopMarker;
import io.stanchion.gateway.core.router.RouterLink;
import io.stanchion.gateway.core.trace.HeaderBlocks;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.proto.Login;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The interest of a leaf link in one imported stream. In the exporting account it appears as a link of the same kind, so the forwarding
 * table applies there, too: a hub with links to three nodes gets each message once. Guarded by the lock of its {@link AccountLink}; any
 * thread sends.
 */
final class ImportedStreamLink implements LinkPeer {
    private final ImportedStream stream;
    private final LinkPeer peer;
    private final RouterLink inExporter;

    /** Several patterns of the link can cover the same part of the import. */
    private final Map<RouterLink.Key, Long> weights = new ShrinkingMap<>();

    ImportedStreamLink(ImportedStream stream, HopKind kind, LinkPeer peer) {
        this.stream = stream;
        this.peer = peer;
        this.inExporter = new RouterLink(stream.exporter(), kind, "", Login.FOREIGN, this);
    }

    /** @param change the difference to the previous weight of this pattern of the importing account */
    void onInterestChanged(Subject pattern, @Nullable Subject queueGroup, int change) {
        Subject exported = change == 0 || LoopMarker.isMarker(pattern) ? null : stream.exportedPattern(pattern);
        if (exported == null) {
            return;
        }
        RouterLink.Key key = new RouterLink.Key(exported, queueGroup, "");
        if (!weights.containsKey(key) && (change < 0 || !stream.admit(peer.receiver(), queueGroup))) {
            return; // not admitted, so the link is closing
        }
        long weight = weights.getOrDefault(key, 0L) + change;
        if (weight == 0) {
            weights.remove(key);
            stream.release(queueGroup);
        } else {
            weights.put(key, weight);
        }
        inExporter.onInterest(exported, queueGroup, "", weight);
    }

    void setTransit(HubTransit transit) {
        inExporter.setTransit(transit);
    }

    void lendTo(Set<String> nodeIds) {
        inExporter.lendTo(nodeIds);
    }

    ImportedStream stream() {
        return stream;
    }

    long interestBytes() {
        return inExporter.interestBytes();
    }

    void close(Executor removals) {
        inExporter.close(removals);
        weights.keySet().forEach(key -> removals.execute(() -> stream.release(key.queueGroup())));
    }

    @Override
    public boolean accepts(Message message) {
        return stream.exports(message) && peer.accepts(stream.imported(message));
    }

    @Override
    public void send(Message message, List<Subject> queueGroups, String spokeCluster) {
        ExportFanOutLimiter.onExported(message, peer.receiver(), Math.max(1, queueGroups.size()));
        Message imported = stream.imported(message);
        Subject copy = MqttLinkSubjects.copyOf(imported);
        if (copy == null || stream.bringsMqttCopyOf(message.subject())) {
            Backpressure.export(() -> peer.send(imported, queueGroups, ""));
            return;
        }
        Message marked = HeaderBlocks.replace(imported, MqttLinkSubjects.headersWithoutCopy(imported));
        try {
            Backpressure.export(() -> peer.send(marked, queueGroups, ""));
        } finally {
            marked.content().release();
        }
    }

    @Override
    public void send(Message message, List<Subject> queueGroups, String spokeCluster, MessageTrace trace) {
        ExportFanOutLimiter.onExported(message, peer.receiver(), Math.max(1, queueGroups.size()));
        Message imported = stream.imported(message);
        MessageTrace inside = stream.follow(trace, imported);
        Backpressure.export(() -> peer.send(imported, queueGroups, "", inside));
    }

    @Override
    public boolean isWritable() {
        return peer.isWritable();
    }

    @Override
    public @Nullable SubscriptionOwner receiver() {
        return peer.receiver();
    }

    @Override
    public boolean hasRoomForResponses() {
        return peer.hasRoomForResponses();
    }

    @Override
    public long roundTripNanos() {
        return peer.roundTripNanos();
    }
}

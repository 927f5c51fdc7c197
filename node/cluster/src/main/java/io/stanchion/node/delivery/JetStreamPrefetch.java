package io.stanchion.node.delivery;

import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.raftsm.delivery.jetstream.Destination;
import io.stanchion.raftsm.delivery.jetstream.JetStreamConsumers;
import io.stanchion.raftsm.delivery.jetstream.JetStreamSink;
import io.stanchion.raftsm.delivery.jetstream.OutgoingMessage;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Fills one buffer of the {@link Prefetcher} for a JetStream consumer. Owned by the thread {@code leader-term}. */
final class JetStreamPrefetch implements JetStreamSink.BufferHandle {
    private final SendLoop loop;
    private final JetStreamDeliveryContext context;
    private final PendingRecalls recalls;
    private final JetStreamMemberState consumer;
    private final Destination to;
    private final Router router;
    private final Subject inbox;
    private final List<String> route;

    /** It changes with the connection to the subscriber or to its node. Frames may have been lost then. */
    private final @Nullable Object path;

    private Prefetcher.@Nullable Buffer buffer;
    private long lastAdded;

    JetStreamPrefetch(
            SendLoop loop,
            JetStreamDeliveryContext context,
            PendingRecalls recalls,
            JetStreamMemberState consumer,
            Destination to) {
        this.loop = loop;
        this.context = context;
        this.recalls = recalls;
        this.consumer = consumer;
        this.to = to;
        router = context.routers().apply(to.account());
        inbox = Subject.ofBytes(to.subject().toByteArray());
        route = JetStreamEncoder.routeOf(router.nodesOf(inbox, null, to.recipient()));
        path = router.destination(inbox, to.recipient());
    }

    /** Must succeed before any other call. */
    boolean tryOpen(Prefetcher prefetcher, JetStreamConsumers consumers) {
        long member = consumer.id();
        String name = consumer.record().getName();
        String key = PrefetchedDeliveries.keyOf(to.account(), consumer.stream(), name);
        var recipient = to.recipient().tracked(member, List.of());
        var target = new Prefetcher.Target(member, to.account(), to.subject().toStringUtf8(), recipient, key, 1);
        buffer = prefetcher.tryOpen(target, (from, deliveredUntil, isEnded) -> {
            if (isEnded) {
                onDelivered(deliveredUntil);
                consumers.onBufferEnded(member, this, deliveredUntil);
                recalls.end(this);
            }
        });
        return buffer != null;
    }

    private Prefetcher.Buffer buffer() {
        return Objects.requireNonNull(buffer);
    }

    @Override
    public long number() {
        return buffer().number();
    }

    @Override
    public List<String> route() {
        return route;
    }

    @Override
    public boolean tryAdd(OutgoingMessage message) {
        if (!buffer().mayAdd()) {
            return false;
        }
        byte[] content = new byte[JetStreamPageFormat.LENGTHS_BYTES + message.size()];
        JetStreamEncoder.encode(message, content, 0);
        buffer().add(message.sequence(), UnsafeByteOperations.unsafeWrap(content));
        lastAdded = message.sequence();
        return true;
    }

    @Override
    public boolean tryRelease(long sequence) {
        if (router.destination(inbox, to.recipient()) != path || router.isOnSeveralNodes(inbox) || !loop.mayDeliver()) {
            return false;
        }
        buffer().send(0, sequence);
        buffer().requireReceived(lastAdded); // a delivery after a gap would settle the missing messages
        onDelivered(sequence);
        return true;
    }

    private void onDelivered(long last) {
        Prefetcher.Held delivered = buffer().removeUpTo(last);
        int bytes = delivered.bytes() - delivered.messages() * JetStreamPageFormat.LENGTHS_BYTES;
        context.traffic().onDelivered(delivered.messages(), bytes);
    }

    @Override
    public void close() {
        if (lastAdded > 0) {
            recalls.add(this, to.account(), consumer.stream());
            buffer().close();
        }
    }
}

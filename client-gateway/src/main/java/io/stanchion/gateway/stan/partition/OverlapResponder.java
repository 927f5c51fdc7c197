package io.stanchion.gateway.stan.partition;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.stan.StanSubjects;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Answers the overlap checks of other servers, including nats-streaming-server. A request changes nothing here, so it cannot stop this partition.
 * Lists are compared on an executor, because the thread of the bus also carries the replies to heartbeats.
 */
public final class OverlapResponder {
    /** Further requests are dropped. Their senders repeat them. */
    private static final int WAITING_BYTES_MAX = 4 << 20;

    private static final int REQUEST_BYTES = 256;

    /** The channels of this server. Called on the executor. */
    public interface Channels {
        /** The channels that the server with this ID must not have. */
        PartitionPatterns defendedAgainst(String serverId);

        /** Whether {@link #onServed} wants to know the channels of this server. */
        boolean isFollowed(String serverId);

        /** A followed server has passed the check with these channels, and serves them. */
        void onServed(PartitionPatterns channels);
    }

    private final MessageBus bus;
    private final Executor executor;
    private final String serverId;
    private final Channels own;
    private final Semaphore waitingBytes = new Semaphore(WAITING_BYTES_MAX);

    private OverlapResponder(MessageBus bus, Executor executor, String serverId, Channels own) {
        this.bus = bus;
        this.executor = executor;
        this.serverId = serverId;
        this.own = own;
    }

    /** Answers until the result is closed. */
    public static SubscriptionHandle start(
            StanSubjects subjects, MessageBus bus, Executor executor, String serverId, Channels own) {
        OverlapResponder responder = new OverlapResponder(bus, executor, serverId, own);
        return bus.subscribe(Subject.of(subjects.partitions()), null, SubscriptionScope.CLUSTER, responder::onRequest);
    }

    private boolean onRequest(Message message) {
        OverlapCheckMessage request = OverlapCheckMessage.parse(message);
        Subject reply = message.reply();
        if (request == null || reply == null || request.serverId().equals(serverId)) {
            return true;
        }
        int bytes = message.content().readableBytes() + reply.length() + REQUEST_BYTES;
        if (waitingBytes.tryAcquire(bytes)) {
            executor.execute(() -> {
                waitingBytes.release(bytes);
                answer(request, reply);
            });
        }
        return true;
    }

    private void answer(OverlapCheckMessage request, Subject reply) {
        List<Subject> patterns = request.patterns();
        if (request.isServed() && own.isFollowed(request.serverId())) {
            own.onServed(PartitionPatterns.of(patterns.stream()));
        }
        ByteString overlapping = patterns.stream()
                .filter(own.defendedAgainst(request.serverId())::overlaps)
                .map(pattern -> ByteString.copyFromUtf8(pattern.toString()))
                .findFirst()
                .orElse(ByteString.EMPTY);
        byte[] answer = new OverlapCheckMessage(serverId, overlapping, false).toByteArray();
        bus.publish(new Message(reply, null, 0, Unpooled.wrappedBuffer(answer)));
    }
}

package io.stanchion.node.calls;

import com.google.protobuf.ByteString;
import io.stanchion.fair.FairQueue;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.NumberedReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The replies to one gateway. Those that collect until the thread of its link runs travel in one frame. Accounts take turns, and a byte
 * counts as a nanosecond. Thread-safe.
 *
 * <p>Queries that read the store wait for {@link #hasRoom}. The leader's thread cannot wait, so a backlog of its replies is limited: first the
 * longer ones become failures, then replies are dropped, and their requests time out. These limits spare an account that has little in the backlog.
 */
final class ReplyOutbox {
    /** A larger reply is sent in parts, so that it neither overflows the queue of the link nor delays other frames. */
    private static final int PART_BYTES = 1 << 20;

    private static final int FRAME_BYTES_MAX = 256 << 10;

    private static final int SPARED_BYTES_MAX = 64 << 10;
    private static final int SHORT_REPLY_BYTES_MAX = 4 << 10;

    /** The objects of a reply. */
    private static final int OVERHEAD_BYTES = 192;

    private static final long RETRY_MILLIS = 5;

    /** A link that is replaced drops its tasks. So a drain that has not finished after this time is scheduled again. */
    private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** More than the queries that wait for room can add. Parts do not count, because one message may be larger. */
    private final long backlogBytesMax;

    private final LeaderCallContext context;
    private final String gateway;

    // Guarded by this.
    private final FairQueue<Queued> replies = new FairQueue<>();
    private final Map<String, Long> bytesByAccount = new HashMap<>();
    private final Set<Long> queries = new HashSet<>();
    private long bytes;
    private long backlogBytes;
    private boolean isScheduled;
    private long scheduledNanos;

    /** Compared by identity, because two parts of a reply may be equal. */
    private static final class Queued {
        final String account;
        final NumberedReply reply;

        Queued(String account, NumberedReply reply) {
            this.account = account;
            this.reply = reply;
        }

        long heapBytes() {
            return (long) OVERHEAD_BYTES + reply.getSerializedSize();
        }
    }

    ReplyOutbox(LeaderCallContext context, String gateway) {
        this.context = context;
        this.gateway = gateway;
        this.backlogBytesMax = context.memory().bytes(MemoryPool.REPLY_OUTBOX) / 2;
    }

    /** Whether more queries of an account at this gateway should be answered now. */
    boolean hasRoom(String account) {
        synchronized (this) {
            if (Math.max(bytes, backlogBytes) > PART_BYTES && !isSpared(account)) {
                return false;
            }
        }
        return context.isWritable(gateway);
    }

    synchronized boolean hasReplyTo(long query) {
        return queries.contains(query);
    }

    void add(LeaderRequest request, NumberedReply reply) {
        long backlog = backlogBytesFor(request.getAccount());
        // The gateway limits its pulls and streaming acks, and waits for their replies without a timeout.
        boolean isDropped =
                backlog > 2 * backlogBytesMax && !request.getConsumer().hasPull() && !request.hasStanAcks();
        boolean isRefused = backlog > backlogBytesMax && reply.getSerializedSize() > SHORT_REPLY_BYTES_MAX;
        if (isDropped || isRefused) {
            context.limitCounters()
                    .record(
                            Limit.LEADER_REPLIES,
                            "dropped a reply to a node that reads too slowly node={} account={}",
                            gateway,
                            request.getAccount());
        }
        if (isDropped) {
            return;
        }
        enqueue(
                request,
                isRefused
                        ? reply.toBuilder()
                                .setReply(LeaderCallForwarder.UNAVAILABLE)
                                .build()
                        : reply);
    }

    private synchronized long backlogBytesFor(String account) {
        return isSpared(account) ? 0 : backlogBytes;
    }

    private boolean isSpared(String account) {
        return bytesByAccount.getOrDefault(account, 0L) <= SPARED_BYTES_MAX;
    }

    private static long backlogBytesOf(NumberedReply reply) {
        return reply.hasPart() || reply.hasLastPart() ? 0 : OVERHEAD_BYTES + reply.getSerializedSize();
    }

    private void enqueue(LeaderRequest request, NumberedReply reply) {
        String account = request.getAccount();
        List<NumberedReply> parts = reply.getSerializedSize() > PART_BYTES ? split(reply) : List.of(reply);
        synchronized (this) {
            if (request.hasRead()) {
                queries.add(reply.getNumber());
            }
            for (NumberedReply part : parts) {
                Queued queued = new Queued(account, part);
                replies.add(account, account, queued);
                bytesByAccount.merge(account, queued.heapBytes(), Long::sum);
                bytes += part.getSerializedSize();
                backlogBytes += backlogBytesOf(part);
            }
            if (isScheduled && context.nanos() - scheduledNanos < LOST_NANOS) {
                return;
            }
            isScheduled = true;
            scheduledNanos = context.nanos();
        }
        schedule(context.nanos());
    }

    private static List<NumberedReply> split(NumberedReply reply) {
        ByteString whole = reply.getReply().toByteString();
        List<NumberedReply> parts = new ArrayList<>();
        for (int from = 0; from < whole.size(); from += PART_BYTES) {
            int to = Math.min(whole.size(), from + PART_BYTES);
            NumberedReply.Builder part = NumberedReply.newBuilder().setNumber(reply.getNumber());
            parts.add((to < whole.size()
                            ? part.setPart(whole.substring(from, to))
                            : part.setLastPart(whole.substring(from, to)))
                    .build());
        }
        return parts;
    }

    /** A gateway sends requests as soon as it sees a connection, which may be a moment before this node does. So replies wait for one. */
    private void schedule(long sinceNanos) {
        synchronized (this) {
            scheduledNanos = context.nanos(); // otherwise each second of waiting would add a timer
        }
        if (context.isWritable(gateway) && context.mesh().execute(gateway, this::drain)) {
            return;
        }
        if (context.nanos() - sinceNanos > PendingCall.WAIT_NANOS
                && context.mesh().connection(gateway) == null) {
            discard(); // with its next connection, the gateway takes its requests back
        } else {
            context.timers().schedule(RETRY_MILLIS, () -> schedule(sinceNanos));
        }
    }

    private synchronized void discard() {
        replies.clear();
        queries.clear();
        bytesByAccount.clear();
        bytes = 0;
        backlogBytes = 0;
        isScheduled = false;
    }

    private void drain() {
        for (LeaderFrame frame = nextFrame(); frame != null; frame = nextFrame()) {
            context.mesh().send(gateway, frame);
            if (!context.isWritable(gateway)) {
                schedule(context.nanos());
                return;
            }
        }
    }

    private synchronized @Nullable LeaderFrame nextFrame() {
        if (replies.isEmpty()) {
            isScheduled = false;
            return null;
        }
        LeaderFrame.Builder frame = LeaderFrame.newBuilder();
        long before = bytes;
        while (!replies.isEmpty() && before - bytes < FRAME_BYTES_MAX) {
            var turn = Objects.requireNonNull(replies.poll());
            Queued next = turn.item();
            turn.end(next.heapBytes());
            bytesByAccount.merge(next.account, -next.heapBytes(), Long::sum);
            bytesByAccount.remove(next.account, 0L);
            NumberedReply reply = next.reply;
            bytes -= reply.getSerializedSize();
            backlogBytes -= backlogBytesOf(reply);
            if (!reply.hasPart()) {
                queries.remove(reply.getNumber());
            }
            frame.addReplies(reply);
        }
        return frame.build();
    }
}

package io.stanchion.node.calls;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.QueryReply;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request of this node's gateway that is not answered yet. Guarded by the lock of its {@link LeaderCallForwarder}. */
final class PendingCall {
    /** Without a sign from a leader. Clients usually wait five seconds, and should learn why they get no result. */
    static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

    static final long KEEP_ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** As long as a write waits for a leader. A lost ack causes a redelivery. */
    private static final long ACKS_WAIT_NANOS = TimeUnit.SECONDS.toNanos(25);

    /** A shorter wait is not subtracted from the lifetime of a pull. */
    private static final long NEGLIGIBLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** This object, its entry in a map, the objects of the request, and the callback. */
    private static final int OVERHEAD_BYTES = 512;

    /** The decoded strings and numbers take more than their encoding. */
    private static final int DECODED_FACTOR = 8;

    private final LeaderRequest request;
    private final Consumer<LeaderReply> onReply;
    private final BooleanSupplier isAwaited;

    /** When the call was made, or a leader has last confirmed that it works on the query. */
    private long sinceNanos;

    private boolean isInProgress;

    /** The parts of a large reply that have arrived. */
    private ByteString parts = ByteString.EMPTY;

    PendingCall(LeaderRequest request, BooleanSupplier isAwaited, Consumer<LeaderReply> onReply, long sinceNanos) {
        this.isAwaited = isAwaited;
        this.request = request;
        this.onReply = onReply;
        this.sinceNanos = sinceNanos;
    }

    ClientMemoryQuota.Owner owner() {
        return ClientMemoryQuota.Owner.of(request.getAccount(), request.getUser(), 0);
    }

    long bytes() {
        return OVERHEAD_BYTES + (long) DECODED_FACTOR * request.getSerializedSize();
    }

    boolean isStan() {
        return request.hasStanAcks();
    }

    boolean isAck() {
        return isStan() || (request.hasConsumer() && !isPull());
    }

    boolean isPull() {
        return request.getConsumer().hasPull();
    }

    boolean needsKeepAlive(long nowNanos) {
        return request.hasRead() && (isInProgress || nowNanos - sinceNanos >= KEEP_ALIVE_NANOS);
    }

    void onInProgress(long nowNanos) {
        sinceNanos = nowNanos;
        isInProgress = true;
    }

    boolean isInProgress() {
        return isInProgress;
    }

    /** Called without the lock. */
    boolean isAwaited() {
        return isAwaited.getAsBoolean();
    }

    /** The request as it is sent now. */
    LeaderRequest begin(long nowNanos) {
        parts = ByteString.EMPTY;
        long waited = nowNanos - sinceNanos;
        long expires = request.getConsumer().getPull().getExpiresNanos();
        if (expires <= 0 || waited < NEGLIGIBLE_NANOS) {
            return request;
        }
        LeaderRequest.Builder shortened = request.toBuilder();
        shortened.getConsumerBuilder().getPullBuilder().setExpiresNanos(Math.max(1, expires - waited));
        return shortened.build();
    }

    /** Returns all parts so far. */
    ByteString addPart(ByteString part) {
        parts = parts.concat(part);
        return parts;
    }

    /** @param isSent a pull that a leader has accepted waits until that leader ends it */
    boolean isOverdue(long nowNanos, boolean isSent) {
        long waited = nowNanos - sinceNanos;
        if (isPull()) {
            long expires = request.getConsumer().getPull().getExpiresNanos();
            return !isSent && waited > (expires > 0 ? Math.min(expires, WAIT_NANOS) : WAIT_NANOS);
        }
        return !isStan() && waited > (request.hasConsumer() ? ACKS_WAIT_NANOS : WAIT_NANOS);
    }

    /** The result of this call if it is overdue. */
    LeaderReply replyWhenOverdue() {
        long expires = request.getConsumer().getPull().getExpiresNanos();
        return expires > 0 && expires <= WAIT_NANOS
                ? LeaderReply.newBuilder()
                        .setFailure(LeaderReply.Failure.EXPIRED)
                        .build()
                : LeaderRpcClient.TIMED_OUT;
    }

    /** The result of this call if its leader changes; null if the call is sent again. */
    @Nullable
    LeaderReply replyAtLeaderChange() {
        if (isPull()) {
            return LeaderReply.newBuilder()
                    .setFailure(LeaderReply.Failure.LEADER_CHANGED)
                    .build();
        }
        return request.getRead().hasStepDown()
                ? LeaderReply.newBuilder()
                        .setRead(QueryReply.getDefaultInstance())
                        .build()
                : null;
    }

    /** Called without the lock. */
    void complete(LeaderReply reply) {
        onReply.accept(reply);
    }
}

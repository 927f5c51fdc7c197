package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.flow.AccountTimeShares;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.wire.IncrementalParser;
import io.stanchion.limit.IsolatedFaults.Unit;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the reading of a client's socket (back-pressure). The input is a {@link ResumableJob}, so it waits for the turn of its account, and
 * for the queues that it fills. The pause lasts until {@link #release} while a password is checked or the first publish waits.
 *
 * <p>While the streaming service is saturated, a request is admitted only within the allowance of its connection, user and account. So light
 * publishers, connects and subscribes need not wait for heavy publishers. Any other request stays in the input buffer of its connection until
 * the saturation ends, where {@link BufferMemoryEvictor} counts it. Owned by the connection's event loop.
 */
final class ReadThrottle {
    private static final long BRIEF_PAUSE_MILLIS = 5;

    /** Per connection, until the saturation ends. Its first request may be larger. */
    private static final int ALLOWANCE_BYTES_MAX = 128 << 10;

    /** The heap that a queued request takes besides its payload. */
    private static final int REQUEST_BYTES = 512;

    private final Connection connection;
    private final Channel socket;
    private final EventLoopContext loopContext;
    private final GatewayContext gateway;
    private final ResumableJob job;

    /** Null if the socket has neither TLS nor WebSocket. */
    private final @Nullable InboundTimeSliceHandler decoding;

    private boolean pausedBriefly;
    private boolean waitingForService;
    private boolean held;
    private boolean hasWaited;

    /** The allowance that {@link #charge} belongs to. */
    private @Nullable ClientMemoryQuota allowance;

    private @Nullable MemoryCharge charge;

    ReadThrottle(Connection connection, Channel socket, EventLoopContext loopContext, GatewayContext gateway) {
        this.connection = connection;
        this.socket = socket;
        this.loopContext = loopContext;
        this.gateway = gateway;
        this.job = new ResumableJob(loopContext.beforeLogin().input(), Backpressure.Policy.CLIENT, this::onTurn);
        job.reportPausesTo(connection::onPaused);
        this.decoding = InboundTimeSliceHandler.takeOver(socket, this::onDecodingChanged);
    }

    void moveTo(AccountTimeShares account) {
        job.moveTo(account.input());
        if (decoding != null) {
            decoding.moveTo(account.decoding());
        }
    }

    /** Any thread: the input that waits to be decoded. */
    long queuedBytes() {
        return decoding == null ? 0 : decoding.queuedBytes();
    }

    private void onDecodingChanged() {
        hasWaited = true;
        apply();
    }

    ResumableJob job() {
        return job;
    }

    /** Whether input that was read waits for the turn of its account, or for a backlog. */
    boolean isWaitingForTurn() {
        return job.isWaiting();
    }

    /** Any thread: like {@link #isWaitingForTurn}, but also for input that is not decoded yet. */
    boolean hasWaitingInput() {
        return job.isWaiting() || (decoding != null && decoding.isWaiting());
    }

    /** Each call of the result tells whether input has waited for its turn since the previous call, or since now. */
    BooleanSupplier watchForWaits() {
        hasWaited = false;
        return () -> {
            boolean result = hasWaited || hasWaitingInput();
            hasWaited = false;
            return result;
        };
    }

    /** Executes as much input as the job may. The parser keeps the rest. */
    <S> void feed(IncrementalParser<S> parser, ByteBuf bytes, S sink) {
        if (job.tryBegin()) {
            try {
                parser.feed(bytes, sink);
            } finally {
                job.end();
            }
        } else {
            parser.pause();
            parser.feed(bytes, sink);
        }
        if (job.isWaiting()) {
            apply();
        }
    }

    private void onTurn() {
        hasWaited = true;
        try {
            connection.parseKeptInput();
            apply();
        } catch (RuntimeException e) {
            // The pipeline has no handlers if the socket is closed already.
            gateway.limitCounters().faults().record(Unit.CONNECTION, "closing a client connection", e);
            job.stopWaiting();
            connection.onSocketClosed(CloseReason.READ_ERROR);
            var unused = socket.close();
        }
    }

    boolean isPaused() {
        return pausedBriefly || waitingForService || held || hasWaitingInput();
    }

    void hold() {
        held = true;
        apply();
    }

    void release() {
        held = false;
        apply();
    }

    void pauseBriefly() {
        if (!pausedBriefly) {
            pausedBriefly = true;
            apply();
            var unused = loopContext.loop().schedule(this::onPauseOver, BRIEF_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Charges a request to the saturated service. Returns false if it exceeds the allowance. */
    boolean tryCharge(int payloadBytes) {
        ClientMemoryQuota present = gateway.allowance();
        if (charge == null || allowance != present) {
            allowance = present;
            charge = new MemoryCharge(present, connection.owner());
        }
        long wanted = charge.bytes() + payloadBytes + REQUEST_BYTES;
        return (charge.bytes() == 0 || wanted <= ALLOWANCE_BYTES_MAX) && charge.tryResize(wanted);
    }

    boolean isWaitingForService() {
        return waitingForService;
    }

    /** A connection that waits already keeps its place in the queue. */
    void waitForService() {
        if (!waitingForService) {
            waitingForService = true;
            loopContext.waitForService(connection);
            apply();
        }
    }

    /** The request that has waited, if any, was admitted, or the connection has ended. */
    void stopWaitingForService() {
        if (waitingForService) {
            waitingForService = false;
            loopContext.stopWaitingForService(connection);
            apply();
        }
    }

    private void onPauseOver() {
        pausedBriefly = false;
        apply();
    }

    private void apply() {
        socket.config().setAutoRead(!isPaused());
    }
}

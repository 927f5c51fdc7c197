package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.wire.LargePayloadCollector;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the large messages of one client or link into {@link ChunkedBuffer}s. The connection is paused until the node has memory for the whole message.
 * Others may wait for that memory, so a client that then sends too slowly is disconnected. Owned by the connection's event loop.
 */
public final class LargeMessageReader implements LargePayloadCollector {
    private final Source connection;
    private final GatewayContext gateway;
    private final EventLoopContext loopContext;

    /** The message that is being read; null between messages. */
    private @Nullable Arrival arrival;

    /** The message that was completed last, until it is released. */
    private @Nullable Arrival completed;

    private boolean isPausedForRelease;

    private static final class Arrival {
        LargeMessageMemory.@Nullable Reservation reservation;

        /** Null until the memory is granted. */
        @Nullable
        ChunkedBuffer buffer;

        @Nullable
        Future<?> deadline;

        byte[] chunk = {};
        int chunkBytes;
        int receivedBytes;
        long grantedNanos;
    }

    /** The connection from which the messages come. */
    public interface Source {
        ClientMemoryQuota.Owner owner();

        /** Stops parsing and reading. Idempotent. */
        void pause();

        void resume();

        /** Whether the message may take longer than that of a client. */
        boolean mayArriveSlowly();

        void failAsStale(String logged);
    }

    public LargeMessageReader(Source connection, GatewayContext gateway, EventLoopContext loopContext) {
        this.connection = connection;
        this.gateway = gateway;
        this.loopContext = loopContext;
    }

    @Override
    public @Nullable ByteBuf collect(ByteBuf in, int operationBytes, int payloadBytes) {
        Arrival present = arrival == null ? begin(payloadBytes) : arrival;
        ChunkedBuffer buffer = present.buffer;
        if (buffer == null) {
            connection.pause();
            return null;
        }
        while (in.isReadable() && present.receivedBytes < operationBytes) {
            if (present.chunkBytes == present.chunk.length) {
                present.chunk = new byte[Math.min(ChunkedBuffer.CHUNK_BYTES, operationBytes - present.receivedBytes)];
                present.chunkBytes = 0;
                buffer.append(present.chunk);
            }
            int count = Math.min(in.readableBytes(), present.chunk.length - present.chunkBytes);
            in.readBytes(present.chunk, present.chunkBytes, count);
            present.chunkBytes += count;
            present.receivedBytes += count;
        }
        if (present.receivedBytes < operationBytes) {
            return null;
        }
        end(present);
        completed = present;
        return buffer;
    }

    private Arrival begin(int payloadBytes) {
        Arrival begun = new Arrival();
        arrival = begun;
        begun.reservation = gateway.largeMessages()
                .reserve(
                        connection.owner(),
                        payloadBytes,
                        granted -> loopContext.tryExecute(() -> onGranted(begun, granted)));
        return begun;
    }

    private void onGranted(Arrival granted, LargeMessageMemory.Reservation reservation) {
        if (granted == arrival) {
            granted.buffer = new ChunkedBuffer(reservation, () -> {
                reservation.release();
                loopContext.tryExecute(() -> onReleased(granted));
            });
            granted.grantedNanos = gateway.nanoTime();
            checkProgress(granted, 0, gateway.limits().transferMillis(0));
            connection.resume();
        }
    }

    /** @param checkedBytes how many bytes had arrived at the previous check */
    private void checkProgress(Arrival watched, int checkedBytes, long delayMillis) {
        watched.deadline = loopContext
                .loop()
                .schedule(() -> onDeadline(watched, checkedBytes), delayMillis, TimeUnit.MILLISECONDS);
    }

    /** The bytes that have arrived since the previous check extend the deadline. */
    private void onDeadline(Arrival watched, int checkedBytes) {
        long earnedMillis = gateway.limits().transferMillis(watched.receivedBytes)
                - gateway.limits().transferMillis(checkedBytes);
        if (earnedMillis > 0) {
            checkProgress(watched, watched.receivedBytes, earnedMillis);
        } else if (connection.mayArriveSlowly()
                && !Objects.requireNonNull(watched.reservation).delaysAnotherAccount()
                && TimeUnit.NANOSECONDS.toMillis(gateway.nanoTime() - watched.grantedNanos)
                        < gateway.limits().linkTransferMillis(watched.receivedBytes)) {
            checkProgress(watched, watched.receivedBytes, gateway.limits().linkCheckMillis());
        } else {
            connection.failAsStale(
                    "a large message arrives too slowly; after write_deadline, a client must send 1 MB per second, and a link 8 KB,"
                            + " or 1 MB while another account waits for memory");
        }
    }

    /**
     * Pauses the connection until all receivers have the message that was just completed. Between nodes, other messages pass a large one, and
     * those of the same publisher must not.
     */
    void pauseUntilDelivered() {
        isPausedForRelease = true;
        connection.pause();
    }

    private void onReleased(Arrival released) {
        if (released == completed) {
            completed = null;
            if (isPausedForRelease) {
                isPausedForRelease = false;
                connection.resume();
            }
        }
    }

    private void end(Arrival ended) {
        arrival = null;
        if (ended.deadline != null) {
            ended.deadline.cancel(false);
        }
    }

    /** Drops an incomplete message. */
    public void close() {
        Arrival incomplete = arrival;
        if (incomplete == null) {
            return;
        }
        end(incomplete);
        if (incomplete.buffer != null) {
            incomplete.buffer.release();
        } else if (incomplete.reservation != null) {
            incomplete.reservation.release();
        }
    }
}

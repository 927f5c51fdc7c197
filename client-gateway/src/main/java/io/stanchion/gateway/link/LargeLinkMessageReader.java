package io.stanchion.gateway.link;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.LargeMessageReader;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.link.LinkInput.Pause;
import io.stanchion.gateway.wire.LargePayloadCollector;
import io.stanchion.limit.Limit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Reads the large messages of one link. Owned by the link's event loop.
 *
 * <p>A client is paused until its subscribers have such a message. A link is not, because all clients behind it would wait for one slow
 * subscriber. It waits only for memory and for the mesh, and for at most half of {@code write_deadline} in each case: the other server closes
 * a link that is not read for that deadline.
 */
final class LargeLinkMessageReader implements LargePayloadCollector, LargeMessageReader.Source {
    private final Link link;
    private final GatewayContext gateway;
    private final LargeMessageReader messages;
    private final long waitMaxMillis;

    /** Null unless a message waits for memory. */
    private @Nullable Future<?> memoryDeadline;

    LargeLinkMessageReader(Link link, GatewayContext gateway, long writeDeadlineMillis) {
        this.link = link;
        this.gateway = gateway;
        this.messages = new LargeMessageReader(this, gateway, link.loopContext());
        this.waitMaxMillis = writeDeadlineMillis / 2;
    }

    @Override
    public @Nullable ByteBuf collect(ByteBuf in, int operationBytes, int payloadBytes) {
        return messages.collect(in, operationBytes, payloadBytes);
    }

    @Override
    public void pause() {
        link.input().pause(Pause.LARGE_MEMORY);
        if (memoryDeadline == null) {
            memoryDeadline = link.schedule(this::skip, waitMaxMillis);
        }
    }

    @Override
    public void resume() {
        cancelDeadline();
        link.input().resume(Pause.LARGE_MEMORY);
    }

    private void skip() {
        gateway.limitCounters()
                .record(
                        Limit.LINK_MESSAGE_SIZE,
                        "{} - skipped a large message that has waited {} ms for memory; find the slow subscriber of large messages, or raise STANCHION_HEAP",
                        link,
                        waitMaxMillis);
        messages.close();
        link.input().oversized.add(1);
        link.input().parser().skipPayload();
        resume();
    }

    /** Pauses the link while the content is on its way to other nodes. In the mesh, the next messages would overtake it. */
    void awaitTransfers(ByteBuf content) {
        CompletableFuture<Void> ended = ChunkedBuffer.transfersOf(content);
        if (ended.isDone()) {
            return;
        }
        link.input().pause(Pause.LARGE_TRANSFER);
        Future<?> deadline = link.schedule(() -> ended.complete(null), waitMaxMillis);
        var unused = ended.thenRun(() -> link.execute(() -> {
            deadline.cancel(false);
            link.input().resume(Pause.LARGE_TRANSFER);
        }));
    }

    @Override
    public ClientMemoryQuota.Owner owner() {
        return link.memory().owner();
    }

    @Override
    public boolean mayArriveSlowly() {
        return link.input().hasReadWithin(2 * waitMaxMillis);
    }

    @Override
    public void failAsStale(String logged) {
        link.fail(logged, "Stale Connection", CloseReason.STALE_CONNECTION);
    }

    void close() {
        cancelDeadline();
        messages.close();
    }

    private void cancelDeadline() {
        if (memoryDeadline != null) {
            memoryDeadline.cancel(false);
            memoryDeadline = null;
        }
    }
}

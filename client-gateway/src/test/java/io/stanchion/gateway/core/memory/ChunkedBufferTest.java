package io.stanchion.gateway.core.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ChunkedBufferTest {
    @Test
    void shouldKnowTheTransfersOfItsSlicesAndOfBuffersThatAreJoinedToIt() {
        AtomicBoolean isReleased = new AtomicBoolean();
        ChunkedBuffer whole = new ChunkedBuffer(() -> isReleased.set(true));
        whole.append("old:payload".getBytes(US_ASCII));
        assertThat(ChunkedBuffer.transfersOf(whole)).isDone();

        ByteBuf joined = ChunkedBuffer.join("new:".getBytes(US_ASCII), whole.slice(4, 7));
        ByteBuf first = ChunkedBuffer.retainForTransfer(whole.slice(4, 7));
        ByteBuf second = ChunkedBuffer.retainForTransfer(joined);
        CompletableFuture<Void> transfers = ChunkedBuffer.transfersOf(whole);
        joined.release();
        whole.release();
        first.release();

        assertThat(second.toString(US_ASCII)).isEqualTo("new:payload");
        assertThat(transfers).isNotDone();
        assertThat(isReleased).isFalse();

        second.release();
        assertThat(transfers).isDone();
        assertThat(isReleased).isTrue();
    }
}

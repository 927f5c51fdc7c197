package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.store.MessageReader;
import org.junit.jupiter.api.Test;

class DeliveryPageTest {
    private static final int LARGE = 1 << 20;

    /** Messages of channel 1 are large, those of all others have ten bytes. */
    private final MessageReader reader = (channel, first, last, sink) -> {
        for (long i = first; i <= last; i++) {
            sink.onMessage(i, 0, ByteString.copyFrom(new byte[channel == 1 ? LARGE : 10]));
        }
    };

    private final DeliveryPage page = new DeliveryPage(reader);

    @Test
    void shouldTakeLittleMemoryForSmallMessagesAfterAPageOfLargeOnes() {
        page.load(ofChannel(1), 1, 8);
        ByteBuf large = page.message(7);
        page.load(ofChannel(2), 1, 1);

        assertThat(page.message(0).array()).hasSizeLessThan(1_000);
        assertThat(large.readableBytes())
                .as("a message that is still on its way")
                .isGreaterThan(LARGE);
    }

    private static Delivery ofChannel(long channel) {
        return new Delivery(channel, "_INBOX.a", channel, "channel" + channel, 1, 8, 0, 0, null, null, null);
    }
}

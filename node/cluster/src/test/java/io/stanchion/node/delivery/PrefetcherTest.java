package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.AckProto;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefetcherTest {
    private static final long BYTES_MAX = 32 << 20;
    private static final ByteString FULL_FRAME =
            ByteString.copyFrom(new byte[Prefetcher.FRAME_BYTES_MAX - Prefetcher.MESSAGE_OVERHEAD_BYTES]);

    private final LeaderFixture leader = new LeaderFixture();
    private final Prefetcher prefetcher = new Prefetcher(LeaderFixture.TERM, leader, BYTES_MAX);
    private final List<Prefetcher.Buffer> opened = new ArrayList<>();
    private final List<String> reports = new ArrayList<>();

    private Prefetcher.Buffer tryOpen(String user) {
        leader.prefetchNode = "b";
        AuthorizedRecipient recipient = new AuthorizedRecipient(new Login(user, false), "orders", "", "ack");
        return prefetcher.tryOpen(
                new Prefetcher.Target(1, "", "inbox", recipient, "ack", 1),
                (buffer, until, isEnded) -> reports.add(until + (isEnded ? " ended" : "")));
    }

    /** Opens full buffers until the user has no room, and returns their bytes. */
    private long takeAll(String user) {
        long bytes = 0;
        for (var next = tryOpen(user); next != null; next = tryOpen(user)) {
            next.add(1, FULL_FRAME);
            next.send(0, 0);
            bytes += next.size();
            opened.add(next);
        }
        return bytes;
    }

    @Test
    void shouldChargeAndFreeEachMessageOnce() {
        Prefetcher.Buffer buffer = tryOpen("alice");
        for (long sequence : new long[] {1, 2, 1, 2, 3}) {
            buffer.add(sequence, FULL_FRAME);
            buffer.send(0, 0);
        }
        buffer.removeUpTo(1);
        assertThat(buffer.size()).isEqualTo(2L * Prefetcher.FRAME_BYTES_MAX);

        buffer.close();
        assertThat(buffer.removeUpTo(3)).isEqualTo(new Prefetcher.Held(2, 2, 2 * FULL_FRAME.size()));
        assertThat(buffer.size()).isZero();
    }

    @Test
    void shouldPassOnReportsUntilTheGatewayHasAnsweredTheClose() {
        Prefetcher.Buffer buffer = tryOpen("alice");
        buffer.send(0, 0);
        AckProto.Builder ack =
                AckProto.newBuilder().setPrefetch(leader.stocked.get(0).getNumber());

        prefetcher.onAck(ack.setDeliveredUntil(1).build());
        buffer.close();
        prefetcher.onAck(ack.setDeliveredUntil(2).build());
        prefetcher.onAck(ack.setDeliveredUntil(3).setPrefetchEnded(true).build());
        prefetcher.onAck(ack.build());

        assertThat(reports).containsExactly("1", "2", "3 ended");
    }

    @Test
    void shouldLeaveRoomForOtherUsers() {
        assertThat(takeAll("alice")).isEqualTo(BYTES_MAX / 2);
        assertThat(takeAll("bob")).isEqualTo(BYTES_MAX / 4);
        assertThat(opened.get(0).mayGrow()).isFalse();

        opened.forEach(Prefetcher.Buffer::close);
        assertThat(takeAll("bob")).isEqualTo(BYTES_MAX / 2);
    }
}

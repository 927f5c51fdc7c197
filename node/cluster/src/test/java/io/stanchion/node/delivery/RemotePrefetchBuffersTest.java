package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.raftsm.delivery.Delivery;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemotePrefetchBuffersTest {
    private final LeaderFixture leader = new LeaderFixture();
    private final RemotePrefetchBuffers buffers = new RemotePrefetchBuffers(LeaderFixture.TERM, leader);
    private final List<RemotePrefetchBuffers.Buffer> opened = new ArrayList<>();

    /** Opens full buffers until the user has no room, and returns their bytes. */
    private long takeAll(String user) {
        leader.prefetchNode = "b";
        Delivery.Prefetch limits = new Delivery.Prefetch("ack", 1, 64);
        AuthorizedRecipient recipient = new AuthorizedRecipient(new Login(user, false), "orders", "", "ack");
        Delivery delivery = new Delivery(1, "inbox", 9, "orders", 1, 1, 0, 0, limits, recipient);
        long bytes = 0;
        for (var next = buffers.tryOpen(delivery, limits); next != null; next = buffers.tryOpen(delivery, limits)) {
            next.resize(RemotePrefetchBuffers.FRAME_BYTES_MAX);
            bytes += next.size();
            opened.add(next);
        }
        return bytes;
    }

    @Test
    void shouldLeaveRoomForOtherUsers() {
        assertThat(takeAll("alice")).isEqualTo(RemotePrefetchBuffers.BYTES_MAX / 2);
        assertThat(takeAll("bob")).isEqualTo(RemotePrefetchBuffers.BYTES_MAX / 4);
        assertThat(opened.get(0).mayGrow()).isFalse();

        opened.forEach(RemotePrefetchBuffers.Buffer::close);
        assertThat(takeAll("bob")).isEqualTo(RemotePrefetchBuffers.BYTES_MAX / 2);
    }
}

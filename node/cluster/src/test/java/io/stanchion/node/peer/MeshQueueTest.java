package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.peer.Interest;
import io.stanchion.proto.peer.RoutedMessage;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class MeshQueueTest {
    private long nanos;
    private final MeshQueue queue = new MeshQueue(1 << 20, () -> nanos);

    @Test
    void shouldHoldDeliveriesBackWhileThePeerIsSilent() {
        nanos += MeshQueue.SILENT_NANOS_MAX;
        assertThat(queue.isWritable()).isTrue();
        nanos++;
        assertThat(queue.isWritable()).isFalse();
        queue.onHeard();
        assertThat(queue.isWritable()).isTrue();
    }

    @Test
    void shouldCountTheRequestsOfAnImporterInItsOwnWindowUntilTheirReceipt() {
        queue.offer(RoutedMessage.newBuilder()
                .setAccount("NEWS")
                .setImporter("SHOP")
                .setContent(ByteString.copyFrom(new byte[100_000]))
                .build());
        queue.nextFrame();
        assertThat(queue.windowsOf("NEWS").plain().isCongested()).isFalse();
        assertThat(queue.windowsOf("NEWS").windowOf(false, "SHOP").isCongested())
                .isTrue();

        queue.onReturned(queue.pollReceipt());
        assertThat(queue.windowsOf("NEWS").windowOf(false, "SHOP").isCongested())
                .isFalse();
    }

    @Test
    void shouldNotPauseAnExporterForTheSubscriptionsOfImporters() {
        queue.add(Interest.newBuilder()
                .setAccount("NEWS")
                .setRestricted(true)
                .setPattern(ByteString.copyFrom(new byte[100_000]))
                .build());

        assertThat(queue.windowsOf("NEWS").plain().isCongested()).isFalse();
    }

    @Test
    void shouldCountQueueGroupsByTheHeapThatTheyTakeAtThePeer() {
        queue.offer(RoutedMessage.newBuilder()
                .setAccount("NEWS")
                .addAllQueueGroups(Collections.nCopies(1_000, ByteString.copyFromUtf8("g"))) // 3 KB on the wire
                .build());

        assertThat(queue.windowsOf("NEWS").plain().isCongested()).isTrue();
    }
}

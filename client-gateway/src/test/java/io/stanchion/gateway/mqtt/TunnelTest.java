package io.stanchion.gateway.mqtt;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.mqtt.PublishedMessage;
import io.stanchion.proto.mqtt.SessionWrite;
import io.stanchion.proto.mqtt.StoreRequest;
import io.stanchion.proto.mqtt.TunnelFrame;
import io.stanchion.testkit.SeededTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Two ends on one router. The test decides which frames arrive, and when a tick passes. */
class TunnelTest {
    private final Router router = new Router();
    private final AtomicLong reservedBytes = new AtomicLong();
    private final Queue<Runnable> timers = new ConcurrentLinkedQueue<>();
    private final End near = new End("near", "far");
    private final End far = new End("far", "near");

    private final class End implements Tunnel.Endpoint {
        final Tunnel tunnel;
        final List<ByteString> packets = Collections.synchronizedList(new ArrayList<>());
        final AtomicLong arrivedBytes = new AtomicLong();
        volatile boolean isReady = true;
        volatile boolean isCutOff;
        volatile String closedFor = "";

        End(String name, String other) {
            tunnel = new Tunnel(
                    router,
                    (delayMillis, task) -> {
                        timers.add(task);
                        return () -> {};
                    },
                    new Tunnel.Address(Subject.of(other), "inbox", 1),
                    this);
            var unused = router.subscribe(Subject.of(name), null, SubscriptionScope.CLUSTER, message -> {
                TunnelFrame frame = requireNonNull(Tunnel.tryParse(message));
                if (!isCutOff) {
                    arrivedBytes.addAndGet(frame.getData().size());
                    tunnel.offer(frame);
                }
                return true;
            });
            tunnel.start();
        }

        void send(ByteString packet) {
            router.executeLater(() -> tunnel.send(packet, Tunnel.Priority.BULK, () -> {}));
        }

        @Override
        public boolean tryReserve(long bytes) {
            reservedBytes.addAndGet(bytes);
            return true;
        }

        @Override
        public void release(long bytes) {
            reservedBytes.addAndGet(-bytes);
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void onPacket(ByteString packet, Runnable release) {
            packets.add(packet);
            release.run();
        }

        @Override
        public void onUnreachable() {}

        @Override
        public void onClosed(String reason) {
            closedFor = reason;
        }
    }

    /** A task that causes a frame is followed by the flush, the receipt, and the same again for the answer. */
    private void settle() {
        for (int i = 0; i < 8; i++) {
            CompletableFuture.runAsync(() -> {}, router::executeLater).join();
        }
    }

    private void tick() {
        for (int due = timers.size(); due > 0; due--) {
            timers.remove().run();
        }
        settle();
    }

    @SeededTest
    void shouldCarryPacketsOfAnySizeInOrderAndReleaseTheirMemory(long seed) {
        Random random = new Random(seed);
        List<ByteString> sent = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            byte[] bytes = new byte[random.nextInt(1 << random.nextInt(21))];
            random.nextBytes(bytes);
            sent.add(ByteString.copyFrom(bytes));
            near.send(sent.get(i));
            far.send(sent.get(i));
        }

        await().until(() -> far.packets.size() + near.packets.size() == 2 * sent.size());

        assertThat(far.packets.equals(sent) && near.packets.equals(sent)).isTrue();
        await().until(() -> reservedBytes.get() == 0);
    }

    @Test
    void shouldStopAtTheWindowUntilTheReceiverIsReady() {
        far.isReady = false;
        near.send(ByteString.copyFrom(new byte[3 * Tunnel.WINDOW_BYTES]));
        for (int i = 0; i < 2 * Tunnel.SILENT_TICKS_MAX; i++) {
            tick();
        }
        assertThat(far.arrivedBytes).hasValue(Tunnel.WINDOW_BYTES);

        far.isReady = true;
        router.executeLater(far.tunnel::resume);

        await().until(() -> far.packets.size() == 1);
    }

    @Test
    void shouldLetAnUrgentPacketPassThoseThatHaveNotBegun() {
        ByteString large = ByteString.copyFrom(new byte[2 * Tunnel.WINDOW_BYTES]);
        far.isReady = false;
        near.send(large);
        near.send(large);
        settle();

        router.executeLater(() -> near.tunnel.send(ByteString.EMPTY, Tunnel.Priority.URGENT, () -> {}));
        far.isReady = true;
        router.executeLater(far.tunnel::resume);

        await().until(() -> far.packets.size() == 3);
        assertThat(far.packets).map(ByteString::size).containsExactly(large.size(), 0, large.size());
    }

    @Test
    void shouldRefuseAPacketWithMillionsOfEmptyElementsButNotOneLargeMessage() throws IOException {
        SessionWrite.Builder many = SessionWrite.newBuilder()
                .addAllMessages(Collections.nCopies(1_000_000, PublishedMessage.getDefaultInstance()));
        StoreRequest large = StoreRequest.newBuilder()
                .setStore(PublishedMessage.newBuilder().setPayload(ByteString.copyFrom(new byte[4 << 20])))
                .build();

        assertThatThrownBy(() -> PacketCost.heapBytes(
                        StoreRequest.newBuilder().setWriteSession(many).build().toByteString(),
                        StoreRequest.getDescriptor()))
                .hasMessageContaining("too many fields");
        assertThat(PacketCost.heapBytes(large.toByteString(), StoreRequest.getDescriptor()))
                .isLessThan(1_000);
    }

    @Test
    void shouldCountTheObjectsOfSmallElements() throws IOException {
        SessionWrite many = SessionWrite.newBuilder()
                .addAllMessages(Collections.nCopies(100_000, PublishedMessage.getDefaultInstance()))
                .build();

        assertThat(PacketCost.heapBytes(many.toByteString(), SessionWrite.getDescriptor()))
                .isGreaterThan(20L * many.getSerializedSize());
    }

    @Test
    void shouldLetOtherWorkRunBetweenTwoPackets() {
        CompletableFuture<Integer> seen = new CompletableFuture<>();
        far.isReady = false;
        for (int i = 0; i < 1_000; i++) {
            near.send(ByteString.EMPTY);
        }
        settle();

        router.executeLater(() -> {
            far.isReady = true;
            router.executeLater(() -> seen.complete(far.packets.size()));
            far.tunnel.resume();
        });

        assertThat(seen.join()).isOne();
        await().until(() -> far.packets.size() == 1_000);
    }

    @Test
    void shouldCloseBothEndsAndPassNothingOnAfterALostFrame() {
        far.isCutOff = true;
        near.send(ByteString.copyFromUtf8("lost"));
        settle();
        far.isCutOff = false;

        near.send(ByteString.copyFromUtf8("later"));
        settle();

        assertThat(far.packets).isEmpty();
        assertThat(near.closedFor).contains("frames were lost");
        assertThat(reservedBytes.get()).isZero();
    }

    @Test
    void shouldNoticeTheLossOfTheLastFrameAtTheNextTick() {
        far.isCutOff = true;
        near.send(ByteString.copyFromUtf8("lost"));
        settle();
        far.isCutOff = false;

        tick();

        assertThat(near.closedFor).contains("frames were lost");
    }

    @Test
    void shouldCloseAfterTenTicksOfSilence() {
        near.isCutOff = true;
        for (int i = 0; i < Tunnel.SILENT_TICKS_MAX; i++) {
            tick();
        }
        assertThat(near.closedFor).isEmpty();

        tick();

        assertThat(near.closedFor).contains("silent for 10 s");
    }

    @Test
    void shouldCloseWhenThePeerIgnoresTheWindow() {
        far.isReady = false;
        ByteString data = ByteString.copyFrom(new byte[Tunnel.WINDOW_BYTES]);

        far.tunnel.offer(TunnelFrame.newBuilder().setData(data).build());
        far.tunnel.offer(
                TunnelFrame.newBuilder().setOffset(data.size()).setData(data).build());
        settle();

        assertThat(far.closedFor).contains("violated the window");
        assertThat(reservedBytes.get()).isZero();
    }
}

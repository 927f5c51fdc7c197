package io.stanchion.gateway.link;

import static io.stanchion.gateway.link.LinkFixture.NO_TIMEOUTS;
import static io.stanchion.gateway.link.LinkFixture.result;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Peer;
import io.stanchion.gateway.net.LeakDetectorExtension;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.Login;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** When a large message stops its link, and for how long. */
@ExtendWith(LeakDetectorExtension.class)
class LargeLinkMessageReaderTest {
    private static final int LARGE_BYTES = ChunkedBuffer.SMALL_BYTES_MAX + 1;
    private static final int ALL_MEMORY_BYTES = (int) MemoryPlan.ofWholeHeap().bytes(MemoryPool.LARGE_FROM_CLIENTS);
    private static final LinkTimeouts PATIENT = new LinkTimeouts(NO_TIMEOUTS.loginMillis(), 0, 0, 10L * TIMEOUT_MILLIS);
    private static final LinkTimeouts IMPATIENT = new LinkTimeouts(NO_TIMEOUTS.loginMillis(), 0, 0, 100);

    /** The content that the receivers have retained. */
    private final BlockingQueue<ByteBuf> held = new LinkedBlockingQueue<>();

    private LinkFixture node;

    /** Keeps each message, as the mesh does while the other node has no memory for it. */
    private final class SlowNode implements Peer {
        @Override
        public String nodeId() {
            return "slow";
        }

        @Override
        public Path path() {
            return null;
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            ByteBuf content = message.content();
            held.add(ChunkedBuffer.isChunked(content) ? ChunkedBuffer.retainForTransfer(content) : content.retain());
        }

        @Override
        public void forward(MessagePage page) {
            throw new AssertionError("a link sends no pages");
        }
    }

    @BeforeEach
    void start() throws IOException {
        node = new LinkFixture(ConnectionLimits.defaults()
                .withPayloadMaxBytes(ALL_MEMORY_BYTES)
                .withWriteDeadlineMillis(PATIENT.writeDeadlineMillis()));
    }

    @AfterEach
    void stop() throws Exception {
        held.forEach(ByteBuf::release);
        node.close();
    }

    private void subscribeSlowly() {
        var unused = node.router.subscribe(
                Subject.of("a"),
                null,
                SubscriptionScope.CLUSTER,
                message -> held.add(message.content().retain()));
    }

    private void subscribeAtSlowNode() {
        node.router.onPeerInterest(new SlowNode(), Subject.of("a"), null, Login.ANONYMOUS, 1);
    }

    private RawPeer sendLargeAndSmall(LinkTimeouts timeouts) throws IOException {
        RawPeer peer = node.logIn(node.listen(timeouts, null), "{}");
        peer.say("LMSG a " + LARGE_BYTES, "x".repeat(LARGE_BYTES), "LMSG a 1", "y");
        return peer;
    }

    @Test
    void shouldKeepReadingWhileASubscriberHoldsALargeMessage() throws IOException {
        subscribeSlowly();

        sendLargeAndSmall(PATIENT).roundTrip();

        assertThat(held).extracting(ByteBuf::readableBytes).containsExactly(LARGE_BYTES, 1);
    }

    @Test
    void shouldLetNoMessageOvertakeALargeOneInTheMesh() throws Exception {
        subscribeAtSlowNode();
        RawPeer peer = sendLargeAndSmall(PATIENT);
        Link link = node.nextAccepted().link;
        ByteBuf large = held.poll(TIMEOUT_MILLIS, MILLISECONDS);

        CompletableFuture<Boolean> isPaused = new CompletableFuture<>();
        link.execute(() -> isPaused.complete(link.input().isHeld()));
        assertThat(result(isPaused)).isTrue();
        assertThat(held).isEmpty();

        large.release();
        peer.roundTrip();
        assertThat(held).extracting(ByteBuf::readableBytes).containsExactly(1);
    }

    @Test
    void shouldWaitForTheMeshOnlyUntilItsDeadline() throws IOException {
        subscribeAtSlowNode();

        sendLargeAndSmall(IMPATIENT).roundTrip();

        assertThat(held).extracting(ByteBuf::readableBytes).containsExactly(LARGE_BYTES, 1);
    }

    @Test
    void shouldSkipAndCountAMessageThatGetsNoMemoryUntilItsDeadline() throws IOException {
        subscribeSlowly();
        node.logIn(node.listen(PATIENT, null), "{}").say("LMSG a " + ALL_MEMORY_BYTES, "only the beginning");
        await().until(() -> node.server.metrics().largeMessages().bytes() > 0);

        sendLargeAndSmall(IMPATIENT).roundTrip();

        assertThat(held).extracting(ByteBuf::readableBytes).containsExactly(1);
        assertThat(node.totals().traffic().inOversized()).isOne();
        assertThat(node.server.metrics().largeMessages().waiting()).isZero();
    }

    @Test
    void shouldCloseASlowLinkWhoseMessageHoldsTheMemoryThatAnotherAccountWaitsFor() throws Exception {
        try (LinkFixture strict = new LinkFixture(node.server.limits().withWriteDeadlineMillis(50));
                RawPeer client = RawPeer.connect(strict.server.port())) {
            RawPeer slow = strict.logIn(strict.listen(PATIENT, null), "{}");
            slow.say("LMSG a " + ALL_MEMORY_BYTES, "only the beginning");
            await().until(() -> strict.server.metrics().largeMessages().bytes() > 0);

            client.say("CONNECT {}", "PUB b " + LARGE_BYTES, "only the beginning");

            assertThat(result(strict.nextAccepted().closed)).isEqualTo(CloseReason.STALE_CONNECTION);
        }
    }
}

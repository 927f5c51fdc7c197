package io.stanchion.gateway.mqtt;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.Login;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.StorePlace;
import io.stanchion.proto.mqtt.StoreRequest;
import io.stanchion.proto.mqtt.StoreRequest.OperationCase;
import io.stanchion.proto.mqtt.StoreResponse;
import io.stanchion.proto.mqtt.TunnelFrame;
import io.stanchion.proto.mqtt.WillRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The other domain is a stub with one session, at the far end of a real tunnel. */
class RemoteStoreTest {
    private static final Timers NEVER = (delayMillis, task) -> () -> {};
    private static final SessionRecord HELD = SessionRecord.newBuilder()
            .setId("id")
            .setConnection("first")
            .setWill(WillRecord.newBuilder()
                    .setSubject(ByteString.copyFromUtf8("gone"))
                    .setQos(1))
            .build();

    private final Router router = new Router();
    private final ClientMemoryQuota memory = new ClientMemoryQuota(64 << 20, () -> 0);
    private final ClientMemoryQuota linkMemory = new ClientMemoryQuota(32 << 20, () -> 0);
    private final RemoteStore store =
            new RemoteStore("A", router, StoreClient.start("A", "hub", router, NEVER, memory), null);
    private final AtomicInteger storedWills = new AtomicInteger();
    private volatile SessionRecord stored = HELD;

    /** The tunnel breaks at the first such request. */
    private volatile OperationCase breaksAt = OperationCase.OPERATION_NOT_SET;

    private volatile boolean breaksAfterwards;
    private volatile Tunnel.Address peer;

    private final class Domain implements Subscriber {
        private final Map<Long, End> ends = new HashMap<>();

        @Override
        public Login login() {
            return MqttLinkSubjects.SENDER.login();
        }

        @Override
        public boolean deliver(Message message) {
            TunnelFrame frame = requireNonNull(Tunnel.tryParse(message));
            peer = new Tunnel.Address(
                    Subject.of(MqttLinkSubjects.TUNNEL_INBOX + frame.getInbox()), frame.getInbox(), frame.getTunnel());
            ends.computeIfAbsent(frame.getTunnel(), first -> new End()).tunnel.offer(frame);
            return true;
        }
    }

    private final class End implements Tunnel.Endpoint {
        final Tunnel tunnel = new Tunnel(router, NEVER, peer, this);

        @Override
        public void onPacket(ByteString packet, Runnable release) throws IOException {
            StoreRequest request = StoreRequest.parseFrom(packet);
            if (request.getOperationCase() == breaksAt) {
                breaksAt = OperationCase.OPERATION_NOT_SET;
                if (breaksAfterwards) {
                    carryOut(request);
                }
                tunnel.close("broken");
            } else if (!request.hasAwaitLeader()) {
                ByteString response =
                        carryOut(request).setId(request.getId()).build().toByteString();
                tunnel.send(response, Tunnel.Priority.BULK, () -> {});
            }
        }

        private StoreResponse.Builder carryOut(StoreRequest request) {
            StoreResponse.Builder response = StoreResponse.newBuilder().setNumber(1);
            switch (request.getOperationCase()) {
                case PREPARE -> response.setPlace(StorePlace.newBuilder().setCluster("hub"));
                case STORE -> storedWills.incrementAndGet();
                case WRITE_SESSION -> stored = request.getWriteSession().getRecord();
                case DELETE_SESSION -> stored = SessionRecord.getDefaultInstance();
                case READ_SESSIONS -> {
                    MessageBatch.Builder page = response.getPageBuilder();
                    if (!stored.getId().isEmpty()) {
                        page.addMessages(StoredMessage.newBuilder()
                                .setSequence(1)
                                .setSubject(ByteString.copyFromUtf8(StoredSession.PREFIX + "device"))
                                .setData(stored.toByteString()));
                    }
                }
                default -> {}
            }
            return response;
        }

        @Override
        public boolean tryReserve(long bytes) {
            return true;
        }

        @Override
        public void release(long bytes) {}

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onUnreachable() {}

        @Override
        public void onClosed(String reason) {}
    }

    @BeforeEach
    void connect() {
        memory.setAside(linkMemory);
        var unused = router.subscribe(MqttLinkSubjects.tunnelTo("hub"), null, SubscriptionScope.NODE, new Domain());
        store.prepare(0).join();
    }

    /** Ends a session as {@link MqttSession#release} does. */
    private void release(SessionRecord record) {
        store.release("device", new MqttStore.Replaced(1, 0, true), record)
                .exceptionallyCompose(failure -> {
                    CompletableFuture<Void> done = store.cleanUp("device", record);
                    var unused = store.prepare(0); // opens the next tunnel
                    return done;
                })
                .join();
    }

    @ParameterizedTest
    @CsvSource({
        "OPERATION_NOT_SET,false,false,1",
        "WRITE_SESSION,true,false,1",
        "WRITE_SESSION,false,false,2",
        "DELETE_SESSION,true,true,1",
        "STORE,false,false,1",
        "STORE,true,true,2"
    })
    void shouldPublishTheWillWhereverTheTunnelBreaks(OperationCase at, boolean afterwards, boolean isClean, int wills) {
        stored = HELD.toBuilder().setClean(isClean).build();
        breaksAt = at;
        breaksAfterwards = afterwards;

        release(stored);

        assertThat(storedWills).hasValue(wills);
        assertThat(stored.hasWill()).isFalse();
    }

    @Test
    void shouldLeaveTheWillToASuccessorThatHasTakenTheSession() {
        stored = HELD.toBuilder().setConnection("second").build();

        release(HELD);

        assertThat(storedWills).hasValue(0);
    }

    @Test
    void shouldCountAnArrivingPacketInTheMemoryForLinks() {
        CompletableFuture<?> unanswered = store.awaitLeader();
        await().until(() -> peer.number() > 2);
        ByteString start = ByteString.copyFrom(new byte[] {0, 1, 0, 0}).concat(ByteString.copyFrom(new byte[3_000]));

        peer.publish(router, TunnelFrame.newBuilder().setData(start));
        await().until(() -> linkMemory.takenBytes() == start.size());
        peer.publish(router, TunnelFrame.newBuilder().setCloseReason("enough"));

        await().until(unanswered::isDone);
        assertThat(linkMemory.takenBytes()).isZero();
    }
}

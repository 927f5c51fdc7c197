package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BeginTermProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test begins when the leader has sent the first frame of a buffer to node b. */
class JetStreamPrefetchTest {
    private static final int MESSAGES = 40;

    private final LeaderFixture leader = new LeaderFixture();
    private final Deliveries deliveries = leader.term.deliveries();
    private final MessageCounters traffic = new MessageCounters();
    private final List<String> confirmed = new ArrayList<>();
    private Store store;
    private MachineState state;
    private SubscriptionHandle subscriber;
    private long index;
    private long received;

    @BeforeEach
    void readQuickly(@TempDir Path directory) throws IOException {
        store = Store.open(directory, StoreSettings.defaults(), Encryption.off(), leader.faults::add);
        state = store.machine();
        leader.prefetchNode = "b";
        deliveries.serveJetStream(new JetStreamDeliveryContext(
                account -> leader.router, store.streams(), (account, advisory) -> {}, traffic));
        subscriber = subscribe();
        apply(CommandProto.newBuilder().setBeginTerm(BeginTermProto.getDefaultInstance()));
        apply(StreamCommand.newBuilder()
                .setCreate(StreamConfig.newBuilder().setName("S").addSubjects("s")));
        ByteString record = StreamRecordCursor.of(ByteString.copyFromUtf8("s"), ByteString.EMPTY, ByteString.EMPTY);
        for (long sequence = 1; sequence <= MESSAGES; sequence++) {
            leader.records.put(sequence, record);
            apply(StreamCommand.newBuilder()
                    .setPublish(PublishProto.newBuilder().setRecords(RunRecordCursor.of(record))));
        }
        CommandProto.Builder put = CommandProto.newBuilder();
        put.getPutConsumerBuilder()
                .setAccount("A")
                .setStream("S")
                .setName("C")
                .getConfigBuilder()
                .setDurableName("C")
                .setDeliverSubject("d")
                .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                .setAckWaitNanos(30_000 * MILLI)
                .setMaxAckPending(1);
        apply(put);
        leader.runUntil(() -> {
            if (!leader.unanswered.isEmpty()) {
                leader.answer();
            } else if (received > 0) {
                ack(received);
            }
            return !leader.stocked.isEmpty();
        });
    }

    @AfterEach
    void close() {
        deliveries.close();
        store.close();
    }

    private SubscriptionHandle subscribe() {
        return leader.router.subscribe(Subject.of("d"), null, SubscriptionScope.CLUSTER, message -> ++received > 0);
    }

    private void apply(StreamCommand.Builder command) {
        apply(CommandProto.newBuilder().setStream(command.setAccount("A").setName("S")));
    }

    private void apply(CommandProto.Builder command) {
        Batch entry = Batch.newBuilder()
                .setGateway("a")
                .setNumber(++index)
                .setTimeNanos(leader.now())
                .addCommands(command)
                .build();
        BatchApplier.Result result = BatchApplier.apply(LeaderFixture.TERM, index, entry, state);
        store.takeRuns(state, entry.getSerializedSize());
        store.applied(state, new LogPosition(LeaderFixture.TERM, index), entry.getSerializedSize());
        leader.term.submit(result.effects());
        leader.run();
    }

    private void ack(long sequence) {
        deliveries.onConsumerRequest(
                "A",
                ConsumerRequest.newBuilder()
                        .setStream("S")
                        .setConsumer("C")
                        .addAcked(sequence)
                        .addAcked(0)
                        .build(),
                reply -> {});
        leader.run();
    }

    private void awaitRecalls(String stream) {
        deliveries.afterRecalls("A", stream, () -> confirmed.add(stream));
        leader.run();
    }

    private void answerRecall() {
        assertThat(leader.stocked).last().matches(PrefetchFrame::getEnd);
        PrefetchFrame first = leader.stocked.get(0);
        StanAcks.Builder answer = StanAcks.newBuilder();
        answer.addAcksBuilder()
                .setAckInbox(first.getAckInbox())
                .setPrefetch(first.getNumber())
                .setDeliveredUntil(first.getDeliverUntil())
                .setPrefetchEnded(true);
        leader.term.acknowledge("b", answer.build(), () -> {});
        leader.run();
    }

    @Test
    void shouldConfirmADeletionWhenTheNodeHasDroppedTheMessage() {
        apply(StreamCommand.newBuilder().setDeleteMessage(received + 2));
        awaitRecalls("S");
        awaitRecalls("OTHER");
        assertThat(confirmed).containsExactly("OTHER");

        answerRecall();

        assertThat(confirmed).containsExactly("OTHER", "S");
    }

    @Test
    void shouldWaitOneSecondForTheBufferOfADeletedConsumerIfItsNodeIsSilent() {
        CommandProto.Builder delete = CommandProto.newBuilder();
        delete.getDeleteConsumerBuilder().setAccount("A").setStream("S").setName("C");
        apply(delete);
        awaitRecalls("S");

        leader.pass(999 * MILLI);
        assertThat(confirmed).isEmpty();
        leader.pass(MILLI);
        assertThat(confirmed).containsExactly("S");
    }

    @Test
    void shouldRecallTheBufferAndDeliverDirectlyWhenTheSubscriberHasReconnected() {
        long direct = received;
        subscriber.close();
        subscriber = subscribe();
        ack(direct + 1);
        assertThat(received).isEqualTo(direct);

        answerRecall();

        assertThat(received).isEqualTo(direct + 1);
    }
}

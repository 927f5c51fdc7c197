package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BeginTermProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.ResetConsumerProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stream has the messages 1 and 3 for the consumer "bad", and 2 and 4 for the consumer "good". Reading message 3 throws. */
class ConsumerIsolationTest {
    private final List<String> received = new ArrayList<>();
    private LeaderFixture leader;
    private Store store;
    private MachineState state;
    private long term = LeaderFixture.TERM;
    private long index;
    private long lastSequence;

    @BeforeEach
    void deliverTheFirstMessages(@TempDir Path directory) throws IOException {
        store = Store.open(directory, StoreSettings.defaults(), Encryption.off(), fault -> {});
        state = store.machine();
        lead(Map.of());
        leader.poisoned.add(3L);
        apply(StreamCommand.newBuilder()
                .setCreate(StreamConfig.newBuilder()
                        .setName("S")
                        .addSubjects("bad")
                        .addSubjects("good")));
        for (String name : List.of("bad", "good")) {
            put(name);
            publish(name);
        }
        commitUntil(() -> received.size() == 2);
        received.clear();
    }

    @AfterEach
    void close() {
        leader.term.deliveries().close();
        store.close();
    }

    private void lead(Map<Long, ByteString> records) {
        leader = new LeaderFixture();
        leader.records.putAll(records);
        leader.term
                .deliveries()
                .serveJetStream(new JetStreamDeliveryContext(
                        account -> leader.router, store.streams(), (account, advisory) -> {}, new MessageCounters()));
        for (String name : List.of("bad", "good")) {
            leader.router.subscribe(
                    Subject.of("to." + name),
                    null,
                    SubscriptionScope.CLUSTER,
                    message -> received.add(name + message.content().toString(StandardCharsets.UTF_8)));
        }
        apply(CommandProto.newBuilder().setBeginTerm(BeginTermProto.getDefaultInstance()));
    }

    private void put(String name) {
        CommandProto.Builder put = CommandProto.newBuilder();
        put.getPutConsumerBuilder()
                .setAccount("A")
                .setStream("S")
                .setName(name)
                .getConfigBuilder()
                .setDurableName(name)
                .setDescription("version " + index)
                .setFilterSubject(name)
                .setDeliverSubject("to." + name)
                .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                .setAckWaitNanos(3_600 * LeaderFixture.SECOND)
                .setMaxAckPending(100);
        apply(put);
    }

    private void publish(String subject) {
        lastSequence++;
        ByteString record = StreamRecordCursor.of(
                ByteString.copyFromUtf8(subject), ByteString.EMPTY, ByteString.copyFromUtf8(" " + lastSequence));
        leader.records.put(lastSequence, record);
        apply(StreamCommand.newBuilder().setPublish(PublishProto.newBuilder().setRecords(RunRecordCursor.of(record))));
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
        store.changing().lock(); // scans read the state on other threads
        try {
            BatchApplier.Result result = BatchApplier.apply(term, index, entry, state);
            store.takeRuns(state, entry.getSerializedSize());
            store.applied(state, new LogPosition(term, index), entry.getSerializedSize());
            leader.term.submit(result.effects());
        } finally {
            store.changing().unlock();
        }
        leader.run();
    }

    private void commitUntil(BooleanSupplier condition) {
        leader.runUntil(() -> {
            leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);
            while (!leader.proposed.isEmpty()) {
                CommandProto command = leader.proposed.remove(0);
                if (command.hasProgress()) {
                    apply(command.toBuilder());
                }
                leader.answer();
            }
            return condition.getAsBoolean();
        });
    }

    private void hitTheFault() {
        publish("bad");
        publish("good");
        commitUntil(() -> received.contains("good 4") && leader.isolated.suspendedConsumers() == 1);
    }

    private QueryReply query(Query.Builder query) {
        List<QueryReply> replies = new ArrayList<>();
        leader.term
                .deliveries()
                .onQuery(
                        "A",
                        () -> true,
                        consumers -> consumers.query("A", query.setStream("S").build(), () -> true, replies::add));
        commitUntil(() -> !replies.isEmpty());
        return replies.get(0);
    }

    @Test
    void shouldServeTheOtherConsumerAndNotTryTheSuspendedOneAgain() {
        hitTheFault();

        put("bad");
        publish("bad");
        publish("good");
        commitUntil(() -> received.contains("good 6"));

        assertThat(received).containsExactly("good 4", "good 6");
        assertThat(leader.isolated.count(Unit.CONSUMER)).isOne();
        assertThat(leader.isolated.warning()).startsWith("consumer bad of A/S is suspended");
    }

    @Test
    void shouldListASuspendedConsumerAndExplainIt() {
        hitTheFault();

        assertThat(query(Query.newBuilder().setConsumers(ListQuery.newBuilder().setLimit(9)))
                        .getConsumersList())
                .extracting(info -> info.getName())
                .containsExactly("bad", "good");
        assertThat(query(Query.newBuilder()
                                .setConsumerInfo(ConsumerQuery.newBuilder().setName("bad")))
                        .getError())
                .isEqualTo(JetStreamError.CONSUMER_SUSPENDED.toProto());
    }

    @Test
    void shouldNotConfirmAnAckThatTheSuspensionHasKeptFromTheLog() {
        List<ConsumerReply> replies = new ArrayList<>();
        ConsumerRequest ack = ConsumerRequest.newBuilder()
                .setStream("S")
                .setConsumer("bad")
                .addAcked(1)
                .addAcked(0)
                .build();
        leader.term.deliveries().onConsumerRequest("A", ack, replies::add);
        leader.run();

        hitTheFault();
        commitUntil(() -> !replies.isEmpty());

        assertThat(replies).singleElement().matches(ConsumerReply::getNoResponders);
    }

    @Test
    void shouldLetTheNextLeaderDeliverTheMessage() {
        hitTheFault();
        LeaderFixture former = leader;

        former.term.deliveries().close();
        term++;
        lead(former.records);

        commitUntil(() -> received.contains("bad 3"));
        assertThat(former.isolated.suspendedConsumers()).isZero();
    }

    @Test
    void shouldContinueAfterAReset() {
        hitTheFault();
        leader.poisoned.remove(3L);

        apply(StreamCommand.newBuilder()
                .setResetConsumer(ResetConsumerProto.newBuilder().setName("bad")));

        commitUntil(() -> received.contains("bad 3"));
        assertThat(received).containsExactly("good 4", "bad 1", "bad 3");
        assertThat(leader.isolated.suspendedConsumers()).isZero();
    }

    @Test
    void shouldEndTheSuspensionWithTheStream() {
        hitTheFault();

        apply(StreamCommand.newBuilder().setDelete(DeleteStreamProto.getDefaultInstance()));

        assertThat(leader.isolated.suspendedConsumers()).isZero();
        assertThat(query(Query.newBuilder().setConsumers(ListQuery.newBuilder().setLimit(9)))
                        .getTotal())
                .isZero();
    }
}

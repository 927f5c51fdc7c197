package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ConsumerConfig.PriorityPolicy;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.MoveConsumerProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.model.JetStreamMembers;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pauses, priority groups, resets, changes of {@code max_deliver}, and acks for an earlier consumer with the same name. */
final class ConsumerControlTest extends JetStreamConsumerFixture {

    /** As {@link #after}, with only the inbox and the sequence or the status code. */
    private List<String> arrived(long millis) {
        return after(millis).stream()
                .map(line -> line.replaceFirst("^(\\S+ \\d+).*", "$1"))
                .toList();
    }

    private List<String> fetch(int messages) {
        pull("a", batch(messages));
        return arrived(0);
    }

    private List<Advisory.Kind> advisories() {
        return leader.advisories.stream().map(Advisory::getKind).toList();
    }

    private void createGroup(PriorityPolicy policy) {
        create(explicit()
                .setAckWaitNanos(60_000 * MILLIS)
                .addPriorityGroups("g")
                .setPriorityPolicy(policy)
                .setPriorityTimeoutNanos(500 * MILLIS));
    }

    private static PullRequest.Builder ofGroup(int messages) {
        return batch(messages).setGroup("g");
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "stream", "reset", "move"})
    void shouldNotSkipAMessageForAnAckOfThePredecessorAfterAnElection(String replaced) {
        create(explicit());
        fetch(5);
        leader.apply(
                switch (replaced) {
                    case "consumer" -> StreamLog.delete("C");
                    case "stream" ->
                        StreamLog.command(StreamCommand.newBuilder().setDelete(DeleteStreamProto.getDefaultInstance()));
                    case "reset" -> StreamLog.reset("C", 1);
                    default ->
                        StreamLog.command(StreamCommand.newBuilder()
                                .setMoveConsumer(MoveConsumerProto.newBuilder().setName("C")));
                });
        log.restart();
        log.nowNanos += TimeUnit.DAYS.toNanos(30);
        create(explicit());
        assertThat(fetch(1)).containsExactly("a 1");

        failOver();
        ack(3);

        assertThat(fetch(5)).containsExactly("a 1", "a 2", "a 3", "a 4", "a 5");
    }

    @Test
    void shouldNotSkipAMessageOfARestoredConsumerForAnAckFromAfterItsBackup() {
        create(explicit());
        StreamImage backup = StreamImage.of(log);
        fetch(5);
        leader.apply(StreamCommands.delete());
        long id = log.apply(backup.begin(0)).reply().getStream().getStreamId();
        backup.steps().forEach(step -> leader.apply(StreamImage.command(step.setStreamId(id))));
        assertThat(fetch(1)).containsExactly("a 1");

        failOver();
        ack(3);

        assertThat(fetch(5)).containsExactly("a 1", "a 2", "a 3", "a 4", "a 5");
    }

    @Test
    void shouldNotSkipAMessageOfANewStreamForAnAckFromItsPredecessor() {
        create(explicit());
        fetch(5);
        leader.apply(StreamLog.delete("C"));
        log.restart();
        leader.apply(StreamCommands.delete());
        createStream(StreamConfig.Retention.LIMITS);
        put(explicit());
        publish("s.a", "s.a", "s.a");
        assertThat(fetch(1)).containsExactly("a 1");

        failOver();
        ack(3);

        assertThat(fetch(3)).containsExactly("a 1", "a 2", "a 3");
    }

    @Test
    void shouldNotSkipAMessageForAnAckOfAPredecessorWithAGeneratedName() {
        create(explicit().clearDurableName());
        fetch(5);
        leader.apply(StreamLog.delete("C"));
        put(explicit());
        fetch(1);

        failOver();
        ack(3);

        assertThat(fetch(3)).containsExactly("a 1", "a 2", "a 3");
    }

    @Test
    void shouldTrustTheAcksOfNewMessagesAfterDeletionsInALongerStream() {
        leader.apply(StreamCommands.create(
                StreamLog.streamConfig().setName("L").setSubjects(0, "l").setFirstSeq(1_000)));
        // These names have the hashes of the stream S and of its consumer C.
        for (String name : List.of("c2204", "c347")) {
            CommandProto.Builder put = StreamLog.put(name, explicit().setDurableName(name)).toBuilder();
            put.getPutConsumerBuilder().setStream("L");
            leader.apply(put.build());
            CommandProto.Builder report = CommandProto.newBuilder();
            report.getProgressBuilder()
                    .setTerm(log.term)
                    .addConsumersBuilder()
                    .setConsumer(JetStreamMembers.of(
                                    log.state(), log.state().streams().get(StreamLog.ACCOUNT, "L"))
                            .get(name)
                            .id())
                    .setLastSent(999)
                    .getJetStreamBuilder()
                    .setConsumerSeq(1);
            leader.apply(report.build());
            CommandProto.Builder delete = StreamLog.delete(name).toBuilder();
            delete.getDeleteConsumerBuilder().setStream("L");
            leader.apply(delete.build());
        }
        create(explicit());
        publish("s.a", "s.a");
        fetch(6);

        failOver();
        ack(6);

        assertThat(fetch(7)).containsExactly("a 1", "a 2", "a 3", "a 4", "a 5", "a 7");
    }

    @Test
    void shouldTrustTheAcksOfMessagesThatAreNewerThanTheDeletion() {
        create(explicit());
        fetch(5);
        leader.apply(StreamLog.delete("C"));
        put(explicit());
        publish("s.a", "s.a");
        fetch(6);

        failOver();
        ack(6);

        assertThat(fetch(7)).containsExactly("a 1", "a 2", "a 3", "a 4", "a 5", "a 7");
    }

    @Test
    void shouldStayPausedAcrossAnUpdateAndAnElection() {
        create(explicit());
        fetch(1);
        leader.apply(StreamLog.pause("C", log.nowNanos + 5_000 * MILLIS));
        put(explicit().setDescription("changed"));
        log.restart();
        failOver();
        pull("a", batch(2));

        assertThat(arrived(4_999)).isEmpty();
        assertThat(leader.info("C").getPauseRemainingNanos()).isEqualTo(MILLIS);
        assertThat(arrived(1)).containsExactly("a 1", "a 2");
        assertThat(advisories()).containsExactly(Advisory.Kind.CONSUMER_RESUMED);
    }

    @Test
    void shouldOverflowOnlyAboveAThreshold() {
        createGroup(PriorityPolicy.PRIORITY_OVERFLOW);
        pull("a", ofGroup(10).setMinPending(4));
        pull("b", ofGroup(1).setMinAckPending(3));
        assertThat(arrived(0)).containsExactly("a 1", "a 2");

        publish("s.a");
        assertThat(arrived(0)).containsExactly("a 3", "b 4");
    }

    @Test
    void shouldServeTheLowestPriorityThatIsReachable() {
        createGroup(PriorityPolicy.PRIORITY_PRIORITIZED);
        leader.absent.add("gone");
        pull("gone", ofGroup(5));
        pull("c", ofGroup(5).setPriority(9));
        pull("a", ofGroup(2).setPriority(1));
        pull("b", ofGroup(2).setPriority(1));

        assertThat(arrived(0)).containsExactly("a 1", "b 2", "a 3", "b 4", "c 5");
    }

    @Test
    void shouldMoveThePinWhenItsClientStopsAsking() {
        createGroup(PriorityPolicy.PRIORITY_PINNED_CLIENT);
        pull("a", ofGroup(2));
        pull("b", ofGroup(1));
        assertThat(arrived(400)).containsExactly("a 1", "a 2");
        String pin = leader.info("C").getPinId();
        pull("a", ofGroup(1).setPinId(pin));
        assertThat(arrived(499)).containsExactly("a 3");
        assertThat(arrived(1)).containsExactly("b 4");

        pull("a", ofGroup(1).setPinId(pin));
        assertThat(arrived(0)).containsExactly("a 423");
        pin = leader.info("C").getPinId();
        failOver();
        pull("b", ofGroup(1).setPinId(pin));
        assertThat(arrived(0)).containsExactly("b 423");
    }

    @Test
    void shouldKeepPullsAndThePinAcrossAReset() {
        createGroup(PriorityPolicy.PRIORITY_PINNED_CLIENT);
        pull("a", ofGroup(7));
        after(0);
        leader.advisories.clear();

        leader.apply(StreamLog.reset("C", 4));

        assertThat(after(0)).containsExactly("a 4 x1 #1 +1", "a 5 x1 #2 +0");
        assertThat(advisories()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"INTEREST, 2", "WORKQUEUE, 4"})
    void shouldKeepWhatAResetSkipsOnlyInAWorkQueue(StreamConfig.Retention retention, long left) {
        createStream(retention);
        put(explicit());
        publish("s.a", "s.a", "s.a", "s.a", "s.a");
        failOver();
        leader.apply(StreamLog.reset("C", 3));
        assertThat(fetch(1)).containsExactly("a 3");
        ack(3);
        commit();

        assertThat(log.content().messages()).isEqualTo(left);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotDeliverADueMessageAfterMaxDeliverWasLowered(boolean hasElection) {
        create(explicit().setMaxDeliver(5));
        fetch(2);
        after(2_000);
        commit();
        put(explicit().setMaxDeliver(1));
        if (hasElection) {
            failOver();
        }

        assertThat(fetch(1)).containsExactly("a 3");
        assertThat(advisories())
                .filteredOn(Advisory.Kind.MAX_DELIVERIES::equals)
                .hasSize(2);
    }

    @Test
    void shouldCountScatteredExhaustedMessagesAsRedelivered() {
        create(explicit().setMaxDeliver(2).setFilterSubject("s.x"));
        for (int i = 0; i < 50; i++) {
            publish("s.x", "s.y");
        }
        fetch(50);
        after(2_000);
        fetch(50);
        after(2_000);
        commit();
        failOver();
        assertThat(leader.info("C").getNumRedelivered()).isEqualTo(50);

        ack(104);
        leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(102)));
        assertThat(leader.info("C").getNumRedelivered()).isEqualTo(48);
    }

    @Test
    void shouldAnnounceWhatIsAppliedBeforeTheNextTermHasBegun() {
        create(explicit());
        leader.advisories.clear();
        log.term++;

        leader.apply(StreamLog.put("early", explicit()));
        leader.apply(StreamLog.pause("early", log.nowNanos + 1));
        leader.apply(StreamLog.pause("early", 0));
        leader.apply(StreamLog.delete("early"));

        assertThat(advisories())
                .containsExactly(
                        Advisory.Kind.CONSUMER_CREATED,
                        Advisory.Kind.CONSUMER_PAUSED,
                        Advisory.Kind.CONSUMER_RESUMED,
                        Advisory.Kind.CONSUMER_DELETED);
    }
}

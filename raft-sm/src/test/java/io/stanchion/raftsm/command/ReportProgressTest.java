package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.MemberProgress;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.RangeCodec;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EndReason;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.SubscriptionOptions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reports of a leader and the last acks of a subscription, in whatever order the log has them. Subscriptions 2 and 3 are a group. */
final class ReportProgressTest {
    private static final long TERM = 3;

    private final MachineState state = new MemoryStore().restore();
    private long index;

    private void apply(Command command) {
        command.apply(new EntryMetadata(TERM, ++index, state.advanceClock(TERM, index)), state);
    }

    @BeforeEach
    void subscribe() {
        apply(new BeginTerm(TERM));
        apply(new OpenSession(SessionRecord.newBuilder().setClientId("me").build(), 0));
        for (String ackInbox : List.of("ack.2", "ack.3")) {
            apply(new Subscribe(
                    "me",
                    "orders",
                    "g",
                    "d",
                    new SubscriptionOptions("in", ackInbox, 9, 30),
                    new StartPosition(4, 0, 0),
                    ""));
        }
        apply(new StartDelivery(2, ""));
        apply(new StartDelivery(3, ""));
        ByteString record = ByteString.copyFromUtf8("\u0001x");
        apply(new ChannelAppend(
                "orders",
                List.of(new ChannelAppend.Publisher(ByteString.EMPTY, "me", 4, false, Login.ANONYMOUS, 0, 0, 0)),
                record.concat(record).concat(record).concat(record)));
    }

    private static ReportProgress report(long term, long lastSent, long subscription, long... pending) {
        PendingMessages left = new PendingMessages();
        for (long sequence : pending) {
            left.add(new PendingMessages.Range(sequence, sequence, 50, 0, TERM));
        }
        return new ReportProgress(
                term,
                List.of(ConsumerProgress.newBuilder()
                        .setConsumer(1)
                        .setLastSent(lastSent)
                        .setReservedSequence(10)
                        .addMembers(MemberProgress.newBuilder()
                                .setSubscription(subscription)
                                .addAllPending(RangeCodec.encode(left.ranges())))
                        .build()),
                0);
    }

    @Test
    void shouldSayThatAMovedGroupWouldHaveContinuedWithItsPrefetchedMessages() {
        ConsumerProgress.Builder prefetched = report(TERM, 4, 2, 1).consumers().get(0).toBuilder()
                .addAllUndelivered(SequenceRanges.of(2, 4).toPairs());
        apply(new ReportProgress(TERM, List.of(prefetched.build()), 0));

        CommandResult moved = new MoveDurable("orders", new ConsumerName("", "d", "g"), 1, 0, 0, 0)
                .apply(new EntryMetadata(TERM, ++index, state.advanceClock(TERM, index)), state);
        assertThat(moved.reply().getMove().getFormerSequence()).isEqualTo(2);
    }

    @Test
    void shouldKeepAReportThatContradictsItselfOutOfTheLog() {
        ConsumerProgress right = report(TERM, 3, 2, 1, 3).consumers().get(0);
        MemberProgress between = report(TERM, 3, 3, 2).consumers().get(0).getMembers(0);

        assertThat(check(right.toBuilder().addMembers(between))).isEmpty();
        assertThat(check(right.toBuilder().setLastSent(2))).isEqualTo("a pending message that was never sent");
        assertThat(check(right.toBuilder()
                        .addMembers(between)
                        .addMembers(between.toBuilder().setSubscription(4))))
                .isEqualTo("a message that is pending at two members");
    }

    @Test
    void shouldKeepPrefetchedMessagesUnsettledUntilTheyAreAcknowledged() {
        ConsumerProgress.Builder prefetched = report(TERM, 4, 2, 1).consumers().get(0).toBuilder()
                .addAllUndelivered(SequenceRanges.of(3, 4).toPairs());
        apply(new ReportProgress(TERM, List.of(prefetched.build()), 0));
        apply(new Ack("ack.2", SequenceRanges.of(3, 3)));

        assertThat(group().isUnsettled(3)).isFalse();
        assertThat(group().isUnsettled(4)).isTrue();
        assertThat(check(prefetched)).isEmpty();
        assertThat(check(prefetched.clone().setLastSent(3))).isNotEmpty();
        assertThat(check(prefetched.clone().setUndelivered(0, 1))).isNotEmpty();
    }

    @Test
    void shouldKeepAReportOutOfTheLogThatListsMessagesWhichItDoesNotCover() {
        ConsumerProgress.Builder report =
                report(TERM, 3, 2, 1, 2, 3).consumers().get(0).toBuilder().setBaseSequence(2);

        assertThat(check(report.clone().addChanged(1).addChanged(1))).isEmpty();
        assertThat(check(report.clone().addChanged(1).addChanged(0)))
                .isEqualTo("a pending message that the report does not cover");
        assertThat(check(report.clone().addChanged(1).addChanged(2))).endsWith("out of order");
        assertThat(check(report.clone().setBaseSequence(4))).endsWith("out of order");
        assertThat(check(report.clone().addChanged(1))).isEqualTo("half a range");
    }

    private static String check(ConsumerProgress.Builder report) {
        return ReportProgress.check(
                ReportProgressProto.newBuilder().addConsumers(report).build());
    }

    private Consumer group() {
        return state.subscription(3).consumer();
    }

    private List<Long> pendingAt(long subscription) {
        return state.subscription(subscription).pending().ranges().stream()
                .map(PendingMessages.Range::first)
                .toList();
    }

    @Test
    void shouldReplaceWhatWasKnownOfTheConsumer() {
        apply(report(TERM, 3, 2, 1, 3));
        assertThat(group().lastSent()).isEqualTo(3);
        assertThat(pendingAt(2)).containsExactly(1L, 3L);

        apply(report(TERM, 4, 3, 4));
        assertThat(pendingAt(2)).isEmpty();
        assertThat(pendingAt(3)).containsExactly(4L);
    }

    @Test
    void shouldIgnoreALeaderOfAnotherTermAndAConsumerThatIsGone() {
        apply(report(TERM - 1, 3, 2, 1));
        assertThat(group().lastSent()).isZero();

        apply(new CloseSubscription("me", "orders", "ack.2", EndReason.UNSUBSCRIBE));
        apply(new CloseSubscription("me", "orders", "ack.3", EndReason.UNSUBSCRIBE));
        apply(report(TERM, 3, 2, 1));
        assertThat(state.consumer(1)).isNull();
    }

    @Test
    void shouldIgnoreAReportFromBeforeAMove() {
        ConsumerName name = new ConsumerName("", "d", "g");
        apply(report(TERM, 4, 2, 3));
        apply(new MoveDurable("orders", name, 0, 3, 2, 0));
        apply(report(TERM, 4, 2, 4));

        Consumer moved = state.channel("orders").consumer(name);
        assertThat(moved.lastSent()).isEqualTo(1);
        assertThat(moved.members())
                .hasSize(2)
                .allMatch(member -> member.pending().isEmpty());
    }

    @Test
    void shouldKeepWhatAMemberHadThatLeftBeforeTheReportCame() {
        apply(new CloseSubscription("me", "orders", "ack.2", EndReason.CLOSE));
        apply(report(TERM, 3, 2, 1, 3));

        assertThat(pendingAt(3)).containsExactly(1L, 3L);
        assertThat(state.subscription(3).pending().ranges()).allMatch(range -> range.term() == 0);
    }

    /** The leader wrote the report, delivered 3 and 4, and 4 was acknowledged: all before the log had the report. */
    @Test
    void shouldNotForgetWhatAnOlderReportCannotKnow() {
        apply(new Ack("ack.2", SequenceRanges.of(4, 4)));
        apply(report(TERM, 2, 3, 2));

        assertThat(group().lastSent()).isEqualTo(4);
        assertThat(group().undelivered()).isEqualTo(SequenceRanges.of(3, 3));
        assertThat(pendingAt(3)).containsExactly(2L);
    }

    /** The reserved sequence bounds how far the leader can have delivered. */
    @Test
    void shouldIgnoreAnAckOfAMessageThatCannotHaveBeenDelivered() {
        apply(report(TERM, 1, 2, 1));
        apply(new ReportProgress(
                TERM,
                List.of(ConsumerProgress.newBuilder()
                        .setConsumer(1)
                        .setLastSent(1)
                        .setReservedSequence(2)
                        .build()),
                0));
        apply(new Ack("ack.2", SequenceRanges.of(4, 4)));

        assertThat(group().lastSent()).isEqualTo(2);
    }

    @Test
    void shouldInferFromAnAckBeforeItsReportThatEarlierMessagesAreUnsettled() {
        apply(new Ack("ack.2", SequenceRanges.of(3, 3)));
        assertThat(group().lastSent()).isEqualTo(3);
        assertThat(group().undelivered()).isEqualTo(SequenceRanges.of(1, 2));

        apply(new Ack("ack.2", SequenceRanges.of(1, Long.MAX_VALUE)));
        assertThat(group().lastSent()).isEqualTo(4);
        assertThat(group().undelivered().size()).isZero();
        apply(new Ack("unknown", SequenceRanges.of(1, 1)));
    }

    /**
     * The ack itself may reach the leader after the subscriber has left, and its messages would be delivered to another
     * member.
     */
    @Test
    void shouldTellTheLeaderOfTheLastAcksBeforeTheSubscriberLeaves() {
        SequenceRanges done = SequenceRanges.of(1, 2);
        CommandResult outcome =
                new Ack("ack.2", done).apply(new EntryMetadata(TERM, ++index, state.advanceClock(TERM, index)), state);

        assertThat(outcome.effects()).containsExactly(new Effect.Acknowledged("ack.2", done));
    }
}

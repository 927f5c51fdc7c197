package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.ReportProgressProto;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.DeliverySink;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.MemberStatus;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.EndReason;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.Subscription;
import io.stanchion.raftsm.model.SubscriptionOptions;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A leader, a replica and its rows, with consumers that leave many messages unacknowledged. The tests count work instead of time. */
@InSuite(Suite.SIMULATION)
final class ScatteredAcksTest {
    private static final int MESSAGES = 400_000;
    private static final int ACK_WAIT_SECS = 30;
    private static final long SECOND = 1_000_000_000L;

    /** A range for each 64 messages. */
    private static final int RANGES = MESSAGES / 64;

    private final MemoryStore store = new MemoryStore();
    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<String> ackInboxes = new ArrayList<>();
    private final BitSet unacknowledged = new BitSet();
    private MachineState state = store.restore();
    private Dispatchers leader;
    private long term;
    private long index;
    private long now = SECOND;
    private int published;
    private boolean isTimerDue;

    private final class Clients implements DeliverySink {
        @Override
        public void deliver(Delivery delivery) {
            deliveries.add(delivery);
        }

        @Override
        public long endPrefetch(long subscription) {
            return 0;
        }

        @Override
        public void cancel(long subscription) {}

        @Override
        public boolean isUnsent(long subscription, long sequence) {
            return false;
        }

        @Override
        public long lastWithSameSendState(long subscription, long sequence) {
            return Long.MAX_VALUE;
        }

        @Override
        public void onAcksIgnored(long messages) {
            assertThat(messages).as("ignored acks").isZero();
        }

        @Override
        public void armTimer(long subscription, long deadlineNanos) {
            isTimerDue |= deadlineNanos <= now;
        }

        @Override
        public void start(long subscription) {}
    }

    ScatteredAcksTest() {
        failOver();
        apply(new OpenSession(SessionRecord.newBuilder().setClientId("me").build(), 0));
    }

    @Test
    void shouldRecordEverySecondAckInTheRows() {
        ackEverySecond("");

        assertStored();
        assertThat(members().get(0).pending().rangeCount()).isEqualTo(RANGES);
    }

    @Test
    void shouldRedeliverInALargeQueueGroupInSeveralTurns() {
        ackEverySecond("workers");
        IntStream.range(1, 512).forEach(i -> subscribe("workers"));
        now += 2 * ACK_WAIT_SECS * SECOND;
        BitSet delivered = new BitSet();

        do {
            isTimerDue = false;
            deliveries.clear();
            leader.expire(members().get(0).id());
            assertThat(deliveries.size()).isLessThanOrEqualTo(2_048);
            deliveries.forEach(delivery -> addTo(delivered, delivery.span()));
        } while (isTimerDue);

        assertThat(delivered).isEqualTo(unacknowledged);
        assertStored();
    }

    @Test
    void shouldRecordScatteredAcksInAnyOrder() {
        subscribe("");
        publish(MESSAGES);
        List<Integer> sequences =
                new ArrayList<>(IntStream.rangeClosed(1, MESSAGES).boxed().toList());
        Collections.shuffle(sequences, new Random(1));

        sequences.subList(0, MESSAGES / 2).forEach(this::ack);

        assertStored();
        assertThat(members().get(0).pending().rangeCount()).isLessThan(2 * RANGES);
    }

    @Test
    void shouldKeepFewRangesOfMessagesThatArriveOneByOne() {
        subscribe("");
        for (int sequence = 1; sequence <= 640; sequence++) {
            publish(1);
            if (sequence % 2 == 0) {
                ack(sequence);
            }
        }

        assertStored();
        assertThat(members().get(0).pending().rangeCount()).isEqualTo(10);
    }

    @Test
    void shouldReportAndWriteOnlyWhatAnAckHasChanged() {
        ackEverySecond("");
        assertStored();

        ack(200_003);
        ReportProgressProto report = report();
        ChangeSet changes = state.drainChanges();

        assertThat(report.getSerializedSize()).isLessThan(100);
        assertThat(changes.rows()).as("header, subscription and block").hasSizeLessThanOrEqualTo(3);
        assertThat(changes.rows().stream().mapToInt(row -> row.value().size()).sum())
                .isLessThan(1_000);
        store.write(changes);
        assertStored();
    }

    @Test
    void shouldRedeliverByTheRangeAfterADeadlineAReconnectAFailoverAndAResume() {
        ackEverySecond("");
        assertStored();
        long subscription = members().get(0).id();

        now += ACK_WAIT_SECS * SECOND;
        assertRedelivers(() -> leader.expire(subscription));
        assertRedelivers(() -> leader.onSubscriberReconnected(subscription, now));
        assertRedelivers(this::failOver);
        close(EndReason.CLOSE);
        assertRedelivers(() -> subscribe(""));
    }

    @Test
    void shouldReassignByTheRangeWhenAMemberLeaves() {
        ackEverySecond("g");
        subscribe("g");
        subscribe("g");

        assertRedelivers(() -> close(EndReason.CLOSE));

        assertThat(members()).allMatch(member -> member.pending().size() == MESSAGES / 4);
    }

    @Test
    void shouldDeleteAllRowsWithTheSubscription() {
        ackEverySecond("");
        assertStored();

        close(EndReason.UNSUBSCRIBE);
        store.write(state.drainChanges());

        assertThat(store.restore().rows()).noneMatch(row -> row.table() == ChangeSet.Table.SUBSCRIPTIONS);
    }

    @Test
    void shouldKeepTheReplicaEqualToTheLeaderWhateverHappensBetweenReports() {
        Seeds.of(10).forEach(seed -> {
            try {
                new ScatteredAcksTest().runRandomHistory(new Random(seed));
            } catch (RuntimeException | AssertionError e) {
                throw Seeds.failure(ScatteredAcksTest.class, seed, e);
            }
        });
    }

    private void runRandomHistory(Random random) {
        String group = random.nextBoolean() ? "g" : "";
        subscribe(group);
        publish(8_000);
        for (int step = 0; step < 40; step++) {
            act(random, group);
            ReportProgressProto inFlight = leader.dirtyConsumers().next();
            act(random, group);
            if (random.nextInt(4) == 0) {
                leader.onReportLost(inFlight);
            } else {
                commit(inFlight);
            }
            if (random.nextInt(4) == 0) {
                assertStored();
            }
        }
        assertStored();
    }

    private void act(Random random, String group) {
        switch (random.nextInt(8)) {
            case 0 -> {
                now += random.nextInt(ACK_WAIT_SECS) * SECOND;
                members().forEach(member -> leader.expire(member.id()));
            }
            case 1 -> {
                if (group.isEmpty() || random.nextBoolean()) {
                    close(EndReason.CLOSE);
                }
                subscribe(group);
            }
            case 2 -> {
                int first = 1 + random.nextInt(8_000);
                int last = Math.min(8_000, first + random.nextInt(100));
                unacknowledged.clear(first, last + 1);
                apply(new Ack(ackInboxes.get(0), SequenceRanges.of(first, last)));
            }
            case 3 -> append(1 + random.nextInt(100));
            default -> random.ints(60, 1, 8_001).forEach(this::ack);
        }
    }

    private void assertRedelivers(Runnable event) {
        deliveries.clear();
        event.run();

        BitSet delivered = new BitSet();
        deliveries.forEach(delivery -> addTo(delivered, delivery.span()));
        assertThat(delivered).isEqualTo(unacknowledged);
        assertThat(deliveries).hasSize(RANGES);
        assertStored();
    }

    /** The log catches up with the leader, and the replica restarts from its rows. */
    private void assertStored() {
        reportAll();
        store.write(state.drainChanges());
        MachineState restarted = store.restore();
        assertThat(restarted.rows()).isEqualTo(state.rows());
        assertThat(restarted.budget().bytes()).isEqualTo(state.budget().bytes());
        state = restarted;

        BitSet stored = new BitSet();
        members().forEach(member -> member.pending().ranges().forEach(range -> addTo(stored, range.span())));
        assertThat(stored).isEqualTo(unacknowledged);
        for (MemberStatus member : leader.statusesAfter(0, 0).get(0).members()) {
            assertThat(state.subscription(member.subscription()).pending().size())
                    .isEqualTo(member.pending());
        }
    }

    private static void addTo(BitSet set, SequenceSpan span) {
        for (long i = span.first(); i <= span.last(); i = span.ceiling(i + 1)) {
            set.set((int) i);
        }
    }

    private List<Subscription> members() {
        return List.copyOf(state.channel("orders").subscriptions());
    }

    private void ackEverySecond(String group) {
        subscribe(group);
        publish(MESSAGES);
        List<Long> pairs = new ArrayList<>();
        for (long sequence = 2; sequence <= MESSAGES; sequence += 2) {
            unacknowledged.clear((int) sequence);
            pairs.addAll(List.of(sequence, 0L));
        }
        leader.acknowledge(ackInboxes.get(0), SequenceRanges.fromPairs(pairs));
    }

    private void ack(int sequence) {
        unacknowledged.clear(sequence);
        leader.acknowledge(ackInboxes.get(0), SequenceRanges.of(sequence, sequence));
    }

    private void subscribe(String group) {
        String ackInbox = "ack." + index;
        SubscriptionOptions options = new SubscriptionOptions("in", ackInbox, Integer.MAX_VALUE, ACK_WAIT_SECS);
        apply(new Subscribe("me", "orders", group, "d", options, new StartPosition(4, 0, 0), ""));
        apply(new StartDelivery(state.subscriptionByAckInbox(ackInbox).id(), ""));
        ackInboxes.add(ackInbox);
    }

    /** Ends the oldest subscription. */
    private void close(EndReason reason) {
        apply(new CloseSubscription("me", "orders", ackInboxes.remove(0), reason));
    }

    private void append(int count) {
        unacknowledged.set(published + 1, published + count + 1);
        published += count;
        ChannelAppend.Publisher publisher =
                new ChannelAppend.Publisher(ByteString.EMPTY, "me", count, false, Login.ANONYMOUS, 0, 0, 0);
        apply(new ChannelAppend("orders", List.of(publisher), ByteString.copyFrom(new byte[count])));
    }

    /** Returns when all messages are delivered. */
    private void publish(int count) {
        append(count);
        reportAll();
    }

    private void reportAll() {
        while (!leader.dirtyConsumers().isEmpty()) {
            report();
        }
    }

    private ReportProgressProto report() {
        ReportProgressProto report = leader.dirtyConsumers().next();
        commit(report);
        return report;
    }

    private void commit(ReportProgressProto report) {
        assertThat(ReportProgress.check(report)).isEmpty();
        apply(new ReportProgress(term, report.getConsumersList(), 0));
        leader.onReported(report);
    }

    private void failOver() {
        leader = new Dispatchers(++term, () -> now, new Clients(), (channel, durable, group) -> 1_000);
        apply(new BeginTerm(term));
    }

    private void apply(Command command) {
        EntryMetadata context = new EntryMetadata(term, ++index, state.advanceClock(term, now));
        for (Effect effect : command.apply(context, state).effects()) {
            if (effect instanceof Effect.TermBegun begun) {
                leader.begin(begun.deliveredUntilNanos(), begun.consumers());
            } else if (effect instanceof Effect.MemberChanged changed) {
                leader.onMember(changed.consumer(), changed.member());
            } else if (effect instanceof Effect.MemberLeft left) {
                leader.onMemberLeft(left.subscription(), left.withItsSession());
            } else if (effect instanceof Effect.Acknowledged last) {
                leader.acknowledge(last.ackInbox(), last.done());
            } else if (effect instanceof Effect.MessagesChanged changed) {
                leader.onMessages(changed.channelId(), changed.firstStored(), changed.lastStored());
            }
        }
    }
}

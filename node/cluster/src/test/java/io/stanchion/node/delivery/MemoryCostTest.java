package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.BeginTermProto;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CreateChannelProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.StartDeliveryProto;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.MemoryBudget;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.RangePage;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares what the replicated state is charged with the heap that it takes on a leader: its model, its deliveries, and one copy as rows. */
@InSuite(Suite.RESOURCES)
final class MemoryCostTest {
    private static final long CHARGE_BYTES = 16 << 20;

    private final LeaderFixture leader = new LeaderFixture();
    private final MemoryMachine machine = new MemoryMachine(leader::now);
    private int names = 10_000_000;

    @ParameterizedTest
    @CsvSource({"22", "256"})
    void shouldChargeSessions(int length) {
        compare(() -> connect(name("n", length), name("n", length)), 2);
    }

    /** The charge includes headers of runs, which only a real store reads ahead. */
    @ParameterizedTest
    @CsvSource({"n, 22", "n, 1024", "\u8ba2, 1024"})
    void shouldChargeChannels(String letter, int length) {
        compare(
                () -> apply(CommandProto.newBuilder()
                        .setCreateChannel(CreateChannelProto.newBuilder().setChannel(name(letter, length)))),
                6);
    }

    /** Each has a message pending, and waits for its inbox to have a listener. */
    @ParameterizedTest
    @CsvSource({"n, 22, false, 0", "n, 22, true, 0", "n, 22, true, 8", "n, 1024, true, 0", "\u8ba2, 1024, true, 1"})
    void shouldChargeDurables(String letter, int length, boolean isGroup, int resumes) {
        publish(1);
        compare(
                () -> {
                    SubscribeProto.Builder durable = subscription()
                            .setDurableName(name(letter, length))
                            .setQueueGroup(isGroup ? name(letter, length) : "");
                    for (int i = 0; i < resumes; i++) {
                        close(subscribe(durable));
                    }
                    subscribe(durable.setInbox(name("i", length)));
                },
                2);
    }

    /** When the first member leaves, the others get its messages one by one. */
    @Test
    void shouldChargePendingRanges() {
        publish(1_000);
        compare(
                () -> {
                    SubscribeProto.Builder group = subscription().setQueueGroup(name("g", 22));
                    String first = subscribe(group);
                    subscribe(group);
                    subscribe(group);
                    close(first);
                    leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);
                    answerLeader();
                },
                2);
    }

    /** Acks near each other are gaps in one range.  All wait for their redelivery. */
    @ParameterizedTest
    @CsvSource({"2", "1024"})
    void shouldChargeScatteredAcks(int spacing) {
        int messages = Math.max(64, spacing) * 1_000;
        publish(messages);
        compare(
                () -> {
                    SubscribeProto.Builder durable = subscription().setDurableName(name("d", 22));
                    String ackInbox = subscribe(durable);
                    answerLeader();
                    AckProto.Builder ack = AckProto.newBuilder().setAckInbox(ackInbox);
                    for (int first = 2; first <= messages; first += spacing) {
                        ack.addRanges(first).addRanges(spacing - 2);
                    }
                    apply(CommandProto.newBuilder().setAck(ack));
                    close(ackInbox);
                    subscribe(durable);
                    answerLeader();
                },
                2);
    }

    /** The copies of a leader: the model, its rows, the dispatcher with its indexes, and the first deliveries of a sparse filter. */
    @Test
    void shouldChargeMessagesWithDeadlinesOfTheirOwn() {
        MemoryBudget budget = new MemoryBudget();
        PendingCharge charge = budget.newPendingCharge(new BudgetOwner("", "ann", 0));
        charge.makeCompact();
        PendingMessages model = PendingMessages.chargedTo(charge);
        PendingMessages dispatcher = new PendingMessages();
        PendingMessages firstDeliveries = new PendingMessages();
        long empty = usedHeapWith(this);
        for (int i = 1; i <= 500_000; i++) {
            long deadline = (1 + i * 7_919L % 6_000) * PendingMessages.DEADLINE_STEP_NANOS;
            Range range = new Range(100L * i, 100L * i, 0, deadline, 1, 2, 0, false);
            model.add(range);
            dispatcher.add(range);
            firstDeliveries.add(new Range(range.first(), range.last(), 0, 0, i));
        }
        assertThat(dispatcher.nextTimer()).isEqualTo(dispatcher.earliestDeadline());
        assertThat(dispatcher.mostRedelivered()).isNotNull();
        List<ByteString> rows =
                model.snapshot().stream().map(RangePage::toByteString).toList();
        long used = usedHeapWith(List.of(this, model, dispatcher, firstDeliveries, rows)) - empty;

        assertThat(budget.bytes()).isBetween(used, 2 * used);
    }

    @Test
    void shouldKeepNothingOfSubscriptionsThatHaveEnded() {
        publish(1);
        connect("alice", "heartbeats");
        Runnable comeAndGo = () -> {
            for (int i = 0; i < 20_000; i++) {
                close(subscribe(subscription().setQueueGroup(name("g", 1024))));
                if (i % 100 == 0) {
                    leader.pass(LeaderFixture.SECOND / 10);
                    answerLeader();
                }
            }
        };
        long empty = usedHeapWith(this);
        comeAndGo.run();
        long first = usedHeapWith(this);
        comeAndGo.run();

        assertThat(first - empty).as("the last ack inboxes").isLessThan(4 << 20);
        assertThat(usedHeapWith(this) - first).isLessThan(1 << 20);
    }

    private void compare(Runnable addOne, int factorMax) {
        connect("alice", "heartbeats");
        addOne.run();
        long chargedBefore = machine.state().budget().bytes();
        long empty = usedHeapWith(this);
        while (machine.state().budget().bytes() < CHARGE_BYTES) {
            addOne.run();
        }
        answerLeader();
        List<ChangeSet.Row> rows = machine.state().rows();
        long used = usedHeapWith(List.of(this, rows)) - empty;

        assertThat(machine.state().budget().bytes() - chargedBefore).isBetween(used, factorMax * used);
    }

    private String name(String letter, int length) {
        return names++ + letter.repeat(length - 8);
    }

    private void connect(String clientId, String heartbeatInbox) {
        apply(CommandProto.newBuilder().setBeginTerm(BeginTermProto.getDefaultInstance()));
        apply(CommandProto.newBuilder()
                .setOpenSession(OpenSessionProto.newBuilder()
                        .setClientId(clientId)
                        .setHeartbeatInbox(heartbeatInbox)
                        .setConnId(ByteString.copyFromUtf8(heartbeatInbox))));
    }

    private void publish(int count) {
        apply(CommandProto.newBuilder()
                .setAppend(AppendProto.newBuilder()
                        .setChannel("orders")
                        .addPublishers(
                                PublisherProto.newBuilder().setAdmin(true).setCount(count))
                        .setRecords(ByteString.copyFrom(new byte[count]))));
    }

    private SubscribeProto.Builder subscription() {
        return SubscribeProto.newBuilder()
                .setClientId("alice")
                .setChannel("orders")
                .setInbox(name("i", 29))
                .setMaxInFlight(Integer.MAX_VALUE)
                .setAckWaitSecs(Integer.MAX_VALUE)
                .setStartPosition(4);
    }

    /** Returns the ack inbox. */
    private String subscribe(SubscribeProto.Builder subscription) {
        String ackInbox = name("a", 70);
        apply(CommandProto.newBuilder().setSubscribe(subscription.setAckInbox(ackInbox)));
        long id = machine.state().subscriptionByAckInbox(ackInbox).id();
        apply(CommandProto.newBuilder()
                .setStartDelivery(StartDeliveryProto.newBuilder().setSubscription(id)));
        return ackInbox;
    }

    private void close(String ackInbox) {
        apply(CommandProto.newBuilder()
                .setCloseSubscription(CloseSubscriptionProto.newBuilder()
                        .setClientId("alice")
                        .setChannel("orders")
                        .setInbox(ackInbox)));
    }

    /** Puts the reports of the leader into the log. */
    private void answerLeader() {
        leader.pass(DeliveryProgressProposer.INTERVAL_NANOS);
        while (!leader.proposed.isEmpty()) {
            apply(leader.proposed.remove(0).toBuilder());
            leader.answer();
        }
    }

    /** Through its bytes, so that it shares no strings with other commands. */
    private void apply(CommandProto.Builder command) {
        try {
            machine.append(
                    "",
                    CommandProto.parseFrom(command.build().toByteArray()),
                    reply -> assertThat(reply.hasRefusal()).isFalse());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
        machine.urgent.clear();
        machine.commit(LeaderFixture.TERM, (term, effects) -> leader.term.submit(effects));
        leader.run();
    }

    /** The current usage would include allocation buffers, which can have megabytes. */
    private static long usedAfterLastCollection() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    /** The serial collector leaves some garbage in place in three of four full collections. */
    static long usedHeapWith(Object kept) {
        try {
            long least = Long.MAX_VALUE;
            for (int i = 0; i < 4; i++) {
                ManagementFactory.getMemoryMXBean().gc();
                least = Math.min(least, usedAfterLastCollection());
            }
            return least;
        } finally {
            Reference.reachabilityFence(kept);
        }
    }
}

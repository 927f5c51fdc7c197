package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static io.stanchion.node.delivery.SimulatedSubscriber.CHANNEL;
import static io.stanchion.node.delivery.SimulatedSubscriber.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.node.delivery.DeadLetterRules.Rule;
import io.stanchion.node.raft.TestPublication;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Random histories of a queue group with a backlog, whose members get their messages through prefetch buffers. */
@InSuite(Suite.SIMULATION)
class GroupPrefetchSimulationTest {
    private static final int STEPS = 3_000;
    private static final int BACKLOG = 400;
    private static final int LONG_ACK_WAIT_SECONDS = 3_600;

    @Test
    void shouldDeliverEveryMessageAndOnlyOnceWithoutTheFlagWhateverHappens() {
        simulate(Seeds.of(20, 110390144790651985L), history -> {
            history.join(history.pick(List.of(1, 2, 3, 5)), history.pick(List.of(1, 3, 30)));
            int omitsOneIn = history.pick(List.of(0, 0, 200));
            history.members.forEach(member -> member.omitsOneIn = omitsOneIn);
            history.run(new SimulatedFaults(history.cluster, history.members, history.random).someKinds(), 600 * MILLI);
            history.members.forEach(member -> member.omitsOneIn = 0);
            history.drain(600 * SECOND);

            assertThat(history.seen.cardinality()).isEqualTo(history.published);
        });
    }

    @Test
    void shouldKeepWindowsAndRepeatNothingWhileMembersChangeTheirSpeed() {
        simulate(Seeds.of(6), history -> {
            history.join(history.pick(List.of(2, 3, 5)), LONG_ACK_WAIT_SECONDS);
            Runnable pause = () ->
                    history.pick(history.members).busyUntil = history.cluster.now + history.random.nextLong(SECOND);
            history.run(List.of(pause), 20 * MILLI);
            history.drain(60 * SECOND);

            assertThat(history.seen.cardinality()).isEqualTo(history.published);
            assertThat(history.flagged).isZero();
            assertThat(history.members).noneMatch(SimulatedSubscriber::hasExceededWindow);
        });
    }

    @Test
    void shouldGiveTheMessagesThatWerePrefetchedForAStuckMemberToTheOthers() {
        simulate(Seeds.of(6), history -> {
            history.join(3, LONG_ACK_WAIT_SECONDS);
            history.run(List.of(), 20 * MILLI);
            history.members.get(0).busyUntil = Long.MAX_VALUE;
            history.drain(60 * SECOND);

            assertThat(history.seen.cardinality()).isEqualTo(history.published);
            assertThat(history.flagged).isZero();
        });
    }

    @Test
    void shouldDeliverNothingNewDuringAPauseAndLoseNothing() {
        simulate(Seeds.of(6), history -> {
            history.join(history.pick(List.of(1, 3)), LONG_ACK_WAIT_SECONDS);
            history.run(List.of(() -> history.setPaused(history.random.nextBoolean())), 20 * MILLI);
            history.setPaused(true);
            history.publish(BACKLOG);
            history.drain(2 * SECOND);
            assertThat(history.seen.length()).isLessThanOrEqualTo(history.published - BACKLOG + 1);

            history.setPaused(false);
            history.drain(60 * SECOND);
            assertThat(history.seen.cardinality()).isEqualTo(history.published);
        });
    }

    @Test
    void shouldKeepTheOrderInAGroupWithOneMember() {
        simulate(Seeds.of(6), history -> {
            history.join(1, LONG_ACK_WAIT_SECONDS);
            SimulatedSubscriber member = history.members.get(0);
            Runnable pause = () -> member.busyUntil = history.cluster.now + history.random.nextLong(SECOND);
            history.run(List.of(pause, member::resubscribe), 20 * MILLI);
            history.drain(60 * SECOND);

            assertThat(history.firstArrivals).hasSize(history.published).isSorted();
        });
    }

    @Test
    void shouldMakeDeadLettersOfRejectedMessagesAndNotOfThosePrefetchedBehindThem() {
        simulate(Seeds.of(6), history -> {
            IntPredicate isRejected = sequence -> sequence % 97 == 0;
            int deliveriesMax = history.pick(List.of(1, 3));
            history.cluster.deadLetterRules = List.of(new Rule(CHANNEL, "", "", deliveriesMax, "dead"));
            history.join(history.pick(List.of(1, 2, 3)), 2);
            history.members.forEach(member -> member.rejects = isRejected);
            history.publish(BACKLOG);
            history.drain(60 * SECOND);
            for (int i = 0; i < 200; i++) {
                history.step(50 * MILLI);
            }

            List<Integer> rejected =
                    IntStream.rangeClosed(1, BACKLOG).filter(isRejected).boxed().toList();
            assertThat(history.seen.cardinality()).isEqualTo(BACKLOG);
            assertThat(history.flagged).isEqualTo(rejected.size() * (deliveriesMax - 1));
            assertThat(history.payloadsOf("dead"))
                    .containsExactlyInAnyOrderElementsOf(
                            rejected.stream().map(sequence -> "m" + sequence).toList());
        });
    }

    private static void simulate(LongStream seeds, Consumer<History> scenario) {
        long prefetchFrames = seeds.map(seed -> {
                    try {
                        History history = new History(seed);
                        scenario.accept(history);
                        return history.cluster.prefetchFrames;
                    } catch (AssertionError | RuntimeException e) {
                        throw Seeds.failure(GroupPrefetchSimulationTest.class, seed, e);
                    }
                })
                .sum();
        assertThat(prefetchFrames).as("frames sent to buffers").isPositive();
    }

    private static final class History {
        final Random random;
        final SimulatedCluster cluster;
        final List<SimulatedSubscriber> members = new ArrayList<>();
        final BitSet seen = new BitSet();
        final List<Integer> firstArrivals = new ArrayList<>();
        private final BitSet seenUnflagged = new BitSet();

        /** Flagged deliveries, except first ones that reach their member after a later message. */
        int flagged;

        int published;

        History(long seed) {
            random = new Random(new Random(seed).nextLong());
            cluster = new SimulatedCluster(random);
            OpenSessionProto.Builder open =
                    OpenSessionProto.newBuilder().setClientId(CLIENT).setHeartbeatInbox("heartbeats");
            cluster.machine.append(
                    CHANNEL, CommandProto.newBuilder().setOpenSession(open).build(), reply -> {});
        }

        /** The first member has a window that allows prefetch. */
        void join(int count, int ackWaitSeconds) {
            for (int i = 0; i < count; i++) {
                int window = pick(i == 0 ? List.of(1, 2, 16) : List.of(1, 1, 1, 2, 4, 16, 20));
                int index = members.size();
                members.add(new SimulatedSubscriber(
                        cluster,
                        random,
                        window,
                        ackWaitSeconds,
                        i + "-",
                        message -> onMessage(members.get(index), message)));
            }
            for (int i = 0; i < 100; i++) {
                step(20 * MILLI); // a leader that finds messages when its term begins flags some of them
            }
        }

        private void onMessage(SimulatedSubscriber member, MsgProto message) {
            int sequence = (int) message.getSequence();
            if (message.getRedelivered()) {
                boolean isRecalled = !seen.get(sequence) && member.hasReceivedLaterThan(sequence);
                flagged += isRecalled ? 0 : 1;
            } else if (seenUnflagged.get(sequence)) {
                throw new AssertionError("message " + sequence + " has come twice without the redelivered flag");
            } else {
                seenUnflagged.set(sequence);
            }
            if (!seen.get(sequence)) {
                seen.set(sequence);
                firstArrivals.add(sequence);
            }
        }

        /** Most steps are so short that the members count as fast. The backlog runs out now and then. */
        void run(List<Runnable> faults, long stepNanosMax) {
            int stepsPerFault = pick(List.of(100, 300, 1_000));
            int stepsPerBurst = pick(List.of(10, 300));
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(stepsPerBurst) == 0 && published - seen.cardinality() < BACKLOG) {
                    publish(random.nextInt(1, BACKLOG));
                }
                if (!faults.isEmpty() && random.nextInt(stepsPerFault) == 0) {
                    pick(faults).run();
                }
                step(random.nextLong(random.nextInt(100) == 0 ? stepNanosMax : MILLI));
            }
        }

        /** Runs until all messages have arrived, or this time has passed. */
        void drain(long nanos) {
            long end = cluster.now + nanos;
            for (int step = 0; seen.cardinality() < published && cluster.now < end; step++) {
                step(step < 10 * STEPS ? MILLI : 50 * MILLI);
            }
        }

        List<String> payloadsOf(String channel) {
            List<String> payloads = new ArrayList<>();
            long id = cluster.machine.state().channel(channel).id();
            cluster.machine.read(id, 1, published, (sequence, timestampNanos, record) -> {
                try {
                    payloads.add(MsgProto.parseFrom(record).getData().toStringUtf8());
                } catch (InvalidProtocolBufferException e) {
                    throw new AssertionError(e);
                }
            });
            return payloads;
        }

        void setPaused(boolean isPaused) {
            CommandProto.Builder command = CommandProto.newBuilder();
            command.getPauseDurableBuilder()
                    .setChannel(CHANNEL)
                    .setDurableName("durable")
                    .setQueueGroup("workers")
                    .setPaused(isPaused);
            cluster.machine.append(CHANNEL, command.build(), reply -> {});
        }

        void publish(int count) {
            for (int i = 0; i < count; i++) {
                cluster.machine.publish(new TestPublication(CHANNEL, CLIENT, "m" + ++published));
            }
        }

        void step(long nanos) {
            cluster.step(nanos);
            members.forEach(SimulatedSubscriber::step);
        }

        <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}

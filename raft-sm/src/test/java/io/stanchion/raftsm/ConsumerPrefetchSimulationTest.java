package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.ForwardedReport;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.testkit.SeededTest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** One subscriber with a window of one. Frames and acks are delayed or stale, acks, reports and gateways get lost, messages are deleted, and leaders change. */
final class ConsumerPrefetchSimulationTest {
    private static final long MILLIS = 1_000_000L;
    private static final int STEPS = 20_000;
    private static final int STEPS_PER_FAULT = 200;
    private static final int BACKLOG = 100;
    private static final String NODE = "b";

    private final Queue<Runnable> toNode = new ArrayDeque<>();
    private final Queue<ConsumerRequest> toLeader = new ArrayDeque<>();
    private final List<ConsumerRequest> uncommitted = new ArrayList<>();
    private final Queue<Long> atClient = new ArrayDeque<>();
    private final List<JetStreamLeader.Sent> passedOn = new ArrayList<>();

    /** The matches that are neither acknowledged nor deleted. */
    private final NavigableSet<Long> owed = new TreeSet<>();

    /** The messages whose deletion a client has seen confirmed. */
    private final Set<Long> deleted = new HashSet<>();

    /** A stale ack settles its message if the message is delivered first. */
    private final Set<Long> staleAcks = new HashSet<>();

    private SplittableRandom random;
    private StreamLog log;
    private JetStreamLeader leader;
    private long ackWaitFactor = 1;
    private long highest;
    private long consumerSequence;
    private int releasedByNode;

    @SeededTest
    void shouldDeliverEachMatchInOrderAndOneAtATime(long seed) {
        simulate(seed, this::injectFault);
    }

    /** An ack deadline hides a stall, because it repeats the message. */
    @SeededTest(regressions = 966430171779773781L)
    void shouldNeverWaitForAnAckDeadlineIfNothingIsLost(long seed) {
        ackWaitFactor = 1_000_000;
        simulate(seed, () -> {
            switch (random.nextInt(5)) {
                case 0 -> elect();
                case 1 -> reject();
                case 2 -> configure();
                case 3 -> log.nowNanos += random.nextInt(100) * MILLIS;
                default -> log.nowNanos += random.nextInt(1_500) * MILLIS;
            }
        });
    }

    private void simulate(long seed, Runnable fault) {
        random = new SplittableRandom(seed);
        log = new StreamLog(random.split());
        elect();
        leader.apply(StreamLog.command(StreamCommand.newBuilder().setCreate(StreamLog.streamConfig())));
        configure();
        for (int i = 0; i < STEPS; i++) {
            if (owed.size() < BACKLOG) {
                publish();
            } else if (random.nextInt(STEPS_PER_FAULT) == 0) {
                fault.run();
            }
            step();
        }
        for (int i = 0; i < STEPS && !(owed.isEmpty() && isQuiet()); i++) {
            step();
        }

        assertThat(owed).isEmpty();
        assertThat(releasedByNode).isGreaterThan(BACKLOG);
    }

    private void step() {
        switch (random.nextInt(6)) {
            case 0 -> runFrames(random.nextInt(64));
            case 1, 2 -> acknowledge();
            case 3 -> passAcksOn(random.nextInt(4));
            case 4 -> {
                leader.runUntilIdle();
                log.nowNanos += isQuiet() ? 100 * MILLIS : MILLIS;
            }
            default -> {
                if (random.nextInt(16) == 0) {
                    leader.beginReport().accept(random.nextInt(8) > 0);
                }
                leader.takeTurn();
            }
        }
    }

    private boolean isQuiet() {
        return toNode.isEmpty() && toLeader.isEmpty() && atClient.isEmpty();
    }

    private void injectFault() {
        long near = highest + random.nextInt(1, 8);
        switch (random.nextInt(12)) {
            case 0 -> elect();
            case 1 -> atClient.clear();
            case 2, 7 -> loseAcks();
            case 3 -> reject();
            case 4 -> delete(StreamCommand.newBuilder().setDeleteMessage(near), near, near);
            case 5 ->
                delete(
                        StreamCommand.newBuilder()
                                .setPurge(PurgeProto.newBuilder().setSequence(near + 1)),
                        0,
                        near);
            case 6 -> configure();
            case 8 -> loseGateway();
            case 9, 10 -> sendStaleAck(near + random.nextInt(64));
            default -> log.nowNanos += random.nextInt(1_500) * MILLIS;
        }
    }

    /** The buffer may deliver messages of which no ack tells the leader. */
    private void loseAcks() {
        leader.answersRecalls = random.nextBoolean();
        acknowledge();
        acknowledge();
        atClient.clear();
        toLeader.clear();
    }

    /** The client keeps its message, and acknowledges it through another node. The gateway may have been the leader. */
    private void loseGateway() {
        runFrames(toNode.size());
        for (int i = random.nextInt(12); i > 0; i--) {
            acknowledge();
        }
        toLeader.clear();
        uncommitted.clear();
        leader.answersRecalls = false;
        if (leader.buffer != null) {
            leader.buffer.clear();
        }
        if (random.nextBoolean()) {
            elect(Map.of());
        }
    }

    /** From a worker of a deleted consumer. Before its first buffer, a leader takes any ack for one of its predecessor's deliveries. */
    private void sendStaleAck(long sequence) {
        if (leader.buffer == null) {
            return;
        }
        ConsumerRequest.Builder request =
                ConsumerRequest.newBuilder().setPrefetch(1).setDeliveredUntil(sequence + 1);
        if (random.nextBoolean()) {
            staleAcks.add(sequence);
            request.addAcked(sequence).addAcked(0);
        } else {
            request.addAcksBuilder()
                    .setStreamSeq(sequence)
                    .setKind(random.nextBoolean() ? ConsumerAck.Kind.NAK : ConsumerAck.Kind.PROGRESS);
        }
        leader.request("C", request, reply -> {});
        runFrames(toNode.size());
    }

    /** The node drops the buffer and the frames of the old leader, repeats its acks, and reports the deliveries that it has passed on. */
    private void elect() {
        elect(Map.of(NODE, JetStreamLeader.reportOf(passedOn, Long.MAX_VALUE)));
    }

    private void elect(Map<String, ForwardedReport> reports) {
        toNode.clear();
        uncommitted.addAll(toLeader);
        toLeader.clear();
        toLeader.addAll(uncommitted);
        uncommitted.clear();
        log.term++;
        leader = new JetStreamLeader(log, this::receive, reports);
        leader.route = List.of(NODE);
        leader.mesh = toNode::add;
    }

    private void configure() {
        leader.apply(StreamLog.put(
                "C",
                JetStreamConsumerFixture.explicit()
                        .setDeliverSubject("d")
                        .setFilterSubject("s.a")
                        .setMaxAckPending(1)
                        .setAckWaitNanos(random.nextInt(500, 2_000) * MILLIS * ackWaitFactor)));
    }

    private void publish() {
        List<String> subjects =
                random.ints(BACKLOG, 0, 8).mapToObj(n -> n == 0 ? "s.b" : "s.a").toList();
        long first = leader.follow(log.publish(subjects)).getStream().getFirstSequence();
        IntStream.range(0, BACKLOG).filter(i -> subjects.get(i).equals("s.a")).forEach(i -> owed.add(first + i));
    }

    /** The reply waits until the leader knows the entry, and its recall has reached the node. */
    private void delete(StreamCommand.Builder command, long first, long last) {
        leader.apply(StreamLog.command(command));
        leader.takeEffects();
        runFrames(toNode.size());
        Set<Long> gone = owed.subSet(first, last + 1);
        deleted.addAll(gone);
        gone.clear();
    }

    private void runFrames(int count) {
        for (int i = 0; i < count && !toNode.isEmpty(); i++) {
            toNode.remove().run();
        }
    }

    private void receive(JetStreamLeader.Sent sent) {
        assertThat(sent.consumerSequence()).as("consumer sequence").isGreaterThan(consumerSequence);
        assertThat(owed.lower(sent.sequence()))
                .as("unacknowledged before %s", sent)
                .isNull();
        assertThat(sent)
                .matches(each -> each.subject().equals("s.a"), "passes the filter")
                .matches(each -> !deleted.contains(each.sequence()), "is not deleted")
                .matches(each -> each.sequence() > highest || each.deliveries() > 1, "is new, or counts as a repeat");
        consumerSequence = sent.consumerSequence();
        highest = Math.max(highest, sent.sequence());
        atClient.add(sent.sequence());
        passedOn.add(sent);
        if (staleAcks.remove(sent.sequence())) {
            owed.remove(sent.sequence());
        }
    }

    private void acknowledge() {
        Long sequence = atClient.poll();
        if (sequence != null) {
            owed.remove(sequence);
            ConsumerRequest.Builder request =
                    ConsumerRequest.newBuilder().addAcked(sequence).addAcked(0);
            boolean isThroughAnotherNode = random.nextInt(STEPS_PER_FAULT) == 0;
            if (!isThroughAnotherNode && leader.buffer != null && leader.buffer.acknowledge(sequence)) {
                releasedByNode++;
                request.setPrefetch(leader.bufferNumber).setDeliveredUntil(leader.buffer.lastDelivered());
            }
            toLeader.add(request.build());
        }
    }

    private void reject() {
        Long sequence = atClient.poll();
        if (sequence != null) {
            toLeader.add(ConsumerRequest.newBuilder()
                    .addAcks(ConsumerAck.newBuilder()
                            .setKind(ConsumerAck.Kind.NAK)
                            .setStreamSeq(sequence))
                    .build());
        }
    }

    private void passAcksOn(int count) {
        for (int i = 0; i < count && !toLeader.isEmpty(); i++) {
            ConsumerRequest request = toLeader.remove();
            uncommitted.add(request);
            leader.request("C", request.toBuilder(), reply -> uncommitted.remove(request));
        }
    }
}

package io.stanchion.raftsm.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.JetStreamLeader;
import io.stanchion.raftsm.JetStreamLeader.Sent;
import io.stanchion.raftsm.RecordedLog;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.model.JetStreamMembers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The run of one seed with order per key. Workers are slow, fail and vanish, reports and acks are lost, leaders die, and memory is short. */
final class KeyOrderSimulation {
    private static final int STEPS = 600;
    private static final long ACK_WAIT_NANOS = 1_000_000_000L;
    private static final String NAME = "C";

    private final SplittableRandom random;
    private final StreamLog log;
    private final Retention retention;
    private final int keys;
    private final List<Sent> atWorkers = new ArrayList<>();
    private final List<ConsumerRequest.Builder> uncommitted = new ArrayList<>();
    private final Map<String, Delivery> lastByKey = new TreeMap<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private final Set<Long> deleted = new HashSet<>();
    private final Set<Sent> rejected = new HashSet<>();
    private JetStreamLeader leader;
    private @Nullable Consumer<Boolean> report;

    private record Delivery(Sent sent, long nanos, long term) {}

    KeyOrderSimulation(long seed) {
        random = new SplittableRandom(seed);
        log = new StreamLog(random.split());
        retention = pick(List.of(Retention.LIMITS, Retention.INTEREST, Retention.WORKQUEUE));
        keys = pick(List.of(1, 4, 30));
        leader = new JetStreamLeader(log, this::receive);
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setCreate(StreamLog.streamConfig().setRetention(retention))));
        leader.apply(StreamLog.put(
                NAME,
                ConsumerConfig.newBuilder()
                        .setDurableName(NAME)
                        .addOrderKey(2)
                        .addAllFilterSubjects(List.of("s.*.x", "s.*.y"))
                        .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                        .setAckWaitNanos(ACK_WAIT_NANOS)
                        .setMaxAckPending(pick(List.of(-1, 1, 3)))
                        .setDeliverSubject(pick(List.of("", "", "push")))));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    RecordedLog run() {
        for (int step = 0; step < STEPS; step++) {
            log.nowNanos += random.nextLong(random.nextInt(20) == 0 ? ACK_WAIT_NANOS : 1_000_000);
            int choice = random.nextInt(100);
            if (choice < 4) {
                publish();
            } else if (choice < 6) {
                failOver();
            } else if (choice < 8) {
                delete();
            } else if (choice < 9) {
                leader.setHandingOver(random.nextBoolean());
            } else if (choice < 20) {
                pull();
            } else if (choice < 35) {
                answer();
            } else if (choice < 60) {
                report();
            } else {
                work();
            }
        }
        leader.setHandingOver(false);
        finish();
        return log.recorded;
    }

    private void work() {
        leader.isCold = random.nextInt(8) == 0;
        for (int i = random.nextInt(16); i > 0; i--) {
            switch (random.nextInt(4)) {
                case 0 -> leader.takeEntry();
                case 1 -> leader.runOtherThread();
                case 2 -> leader.fireTimers();
                default -> leader.takeTurn();
            }
        }
    }

    private void publish() {
        leader.follow(log.publish(IntStream.range(0, random.nextInt(1, 8))
                .mapToObj(i -> "s." + random.nextInt(keys) + pick(List.of(".x", ".y", ".other")))
                .toList()));
    }

    private void delete() {
        if (!log.published.isEmpty()) {
            long sequence = random.nextLong(1, log.published.lastKey() + 1);
            deleted.add(sequence);
            leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(sequence)));
        }
    }

    private void pull() {
        PullRequest.Builder pull = PullRequest.newBuilder()
                .setInbox(ByteString.copyFromUtf8("inbox"))
                .setBatch(pick(List.of(1, 1, 20)))
                .setNoWait(random.nextInt(4) == 0)
                .setExpiresNanos(random.nextLong(ACK_WAIT_NANOS));
        leader.request(NAME, ConsumerRequest.newBuilder().setPull(pull), reply -> {});
    }

    private void answer() {
        if (atWorkers.isEmpty()) {
            return;
        }
        Sent sent = atWorkers.remove(random.nextInt(atWorkers.size()));
        switch (random.nextInt(8)) {
            case 0 -> send(sent, ConsumerAck.Kind.PROGRESS); // and then the worker dies
            case 1, 2 -> {
                rejected.add(sent);
                send(sent, ConsumerAck.Kind.NAK);
            }
            default -> acknowledge(sent);
        }
    }

    private void acknowledge(Sent sent) {
        acknowledged.add(sent.sequence());
        send(ConsumerRequest.newBuilder().addAcked(sent.sequence()).addAcked(0));
    }

    private void send(Sent sent, ConsumerAck.Kind kind) {
        send(ConsumerRequest.newBuilder()
                .addAcks(ConsumerAck.newBuilder()
                        .setKind(kind)
                        .setStreamSeq(sent.sequence())
                        .setDeliveries(sent.deliveries())
                        .setDelayNanos(pick(List.of(0L, ACK_WAIT_NANOS / 2)))));
    }

    private void send(ConsumerRequest.Builder acks) {
        uncommitted.add(acks);
        leader.request(NAME, acks, reply -> uncommitted.removeIf(each -> each == acks));
    }

    private void report() {
        Consumer<Boolean> inFlight = report;
        report = inFlight == null ? leader.beginReport() : null;
        if (inFlight != null) {
            inFlight.accept(random.nextInt(8) > 0);
        }
    }

    private void failOver() {
        List<ConsumerRequest.Builder> kept = random.nextBoolean() ? List.copyOf(uncommitted) : List.of();
        if (report != null && random.nextBoolean()) {
            report.accept(true); // but the gateways do not learn of it
        }
        uncommitted.clear();
        report = null;
        log.term++;
        leader = new JetStreamLeader(log, this::receive);
        leader.limitMemory(pick(List.of(0, 0, 1, 100_000)));
        kept.forEach(this::send);
    }

    private void receive(Sent sent) {
        if (sent.status() != null) {
            return;
        }
        assertThat(matches(sent.subject())).as("%s matches", sent).isTrue();
        atWorkers.add(sent);
        Delivery last = lastByKey.put(keyOf(sent.subject()), new Delivery(sent, log.nowNanos, log.term));
        if (last != null) {
            checkSuccessor(last, sent);
        }
        var stream = requireNonNull(log.state().streams().get(StreamLog.ACCOUNT, StreamLog.STREAM));
        var inLog = requireNonNull(JetStreamMembers.of(log.state(), stream).get(NAME));
        log.published.headMap(sent.sequence()).forEach((earlier, message) -> {
            if (matches(message.subject()) && keyOf(message.subject()).equals(keyOf(sent.subject()))) {
                assertThat(deleted.contains(earlier) || (acknowledged.contains(earlier) && !inLog.needs(earlier)))
                        .as("the log has the ack of %d before %s", earlier, sent)
                        .isTrue();
            }
        });
    }

    private void checkSuccessor(Delivery last, Sent sent) {
        long before = last.sent.sequence();
        assertThat(sent.sequence() > before
                        || (sent.sequence() == before && sent.deliveries() > last.sent.deliveries()))
                .as("%s follows %s", sent, last)
                .isTrue();
        boolean isKeyUnknown = deleted.contains(before) && log.term > 1; // a new leader cannot read it any more
        assertThat(acknowledged.contains(before)
                        || rejected.contains(last.sent)
                        || log.nowNanos >= last.nanos + ACK_WAIT_NANOS
                        || isKeyUnknown)
                .as("%s has ended before %s", last, sent)
                .isTrue();
    }

    private static boolean matches(String subject) {
        return !subject.endsWith(".other");
    }

    private static String keyOf(String subject) {
        return subject.substring(0, subject.lastIndexOf('.'));
    }

    private void finish() {
        if (report != null) {
            report.accept(true);
        }
        ConsumerInfo info = leader.info(NAME);
        for (int rounds = 0; info.getNumPending() + info.getNumAckPending() > 0; rounds++) {
            assertThat(rounds).as("rounds of acks").isLessThan(1_000);
            log.nowNanos += ACK_WAIT_NANOS / 4;
            pull();
            leader.runUntilIdle();
            atWorkers.forEach(this::acknowledge);
            atWorkers.clear();
            leader.beginReport().accept(true);
            info = leader.info(NAME);
        }
        leader.beginReport().accept(true);
        leader.runUntilIdle();
        assertThat(info.getAckFloor().getConsumerSeq())
                .isEqualTo(info.getDelivered().getConsumerSeq());
        log.published.forEach((sequence, message) -> {
            if (matches(message.subject()) && !deleted.contains(sequence)) {
                assertThat(acknowledged).contains(sequence);
                assertThat(log.content().contains(sequence))
                        .as("%d is stored", sequence)
                        .isEqualTo(retention == Retention.LIMITS);
            }
        });
    }
}

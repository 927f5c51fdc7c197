package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.ResendReply;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.model.JetStreamMembers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The run of one seed in which the consumer {@code C} fails, its target is missing or full, originals are deleted, letters are sent back, reports are
 * lost and leaders die. No message is lost or has two letters for one failure, and the other consumer never gets a resent one.
 */
public final class DeadLetterSimulation {
    private static final int STEPS = 300;
    private static final long SECOND = 1_000_000_000L;

    private final SplittableRandom random;
    private final StreamLog log;
    private final DeadLetterStream dead;
    private final Retention retention;
    private final List<JetStreamLeader.Sent> unanswered = new ArrayList<>();

    /** Each message has a subject of its own, with the sequence of its original. */
    private final List<String> subjects = new ArrayList<>();

    /** The subjects that each consumer has acknowledged. */
    private final Map<String, Set<String>> done = new TreeMap<>();

    private JetStreamLeader leader;
    private int resentUntil;
    private int deletedOriginals;

    /** Ends the report or the dead letters that are in flight. */
    private @Nullable Runnable inFlight;

    public DeadLetterSimulation(long seed) {
        random = new SplittableRandom(seed);
        log = new StreamLog(random.split());
        dead = new DeadLetterStream(log);
        retention = List.of(Retention.LIMITS, Retention.INTEREST, Retention.WORKQUEUE)
                .get(random.nextInt(3));
        leader = new JetStreamLeader(log, this::receive);
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setCreate(StreamLog.streamConfig().setRetention(retention))));
        create("C", JetStreamConsumerFixture.explicit().setMaxDeliver(2).setDeadLetterSubject("dead.>"));
        if (retention != Retention.WORKQUEUE) {
            create("other", JetStreamConsumerFixture.explicit());
        }
    }

    private void create(String name, ConsumerConfig.Builder config) {
        if (random.nextInt(3) == 0) {
            config.addOrderKey(random.nextInt(1, 3)); // one key for all messages, or one for each
        }
        leader.apply(StreamLog.put(
                name,
                config.setDurableName(name).setDeliverSubject("to." + name).setMaxAckPending(random.nextInt(2, 20))));
        done.put(name, new HashSet<>());
    }

    public RecordedLog run() {
        for (int step = 0; step < STEPS; step++) {
            log.nowNanos += random.nextLong(random.nextInt(20) == 0 ? 4 * SECOND : SECOND / 100);
            switch (random.nextInt(16)) {
                case 0, 1 -> publish();
                case 2, 3, 4 -> answer(random.nextInt(4));
                case 5, 6, 7, 8, 9 -> propose();
                case 10 -> resend();
                case 11 -> disturb();
                default -> {
                    while (random.nextInt(12) > 0
                            && (leader.takeEntry()
                                    || leader.runOtherThread()
                                    || leader.fireTimers()
                                    || leader.takeTurn())) {}
                }
            }
            checkLetters();
        }
        finish();
        return log.recorded;
    }

    private void publish() {
        String subject = "s." + (log.content().last() + 1);
        subjects.add(subject);
        leader.follow(log.publish(List.of(subject)));
    }

    private void receive(JetStreamLeader.Sent sent) {
        if (sent.status() != null) {
            return;
        } else if (sent.consumer().equals("C")) {
            assertThat(waitingLetters()).as("letters at %s", sent).doesNotContain(sent.subject());
        } else {
            assertThat(sent.subject()).as("%s is no copy", sent).isEqualTo("s." + sent.sequence());
        }
        unanswered.add(sent);
        var stream = log.state().streams().get(StreamLog.ACCOUNT, StreamLog.STREAM);
        var inLog = JetStreamMembers.of(log.state(), stream).get(sent.consumer());
        if (inLog.config().getOrderKeyList().contains(1)) {
            assertThat(inLog.pending().ranges())
                    .as("the other messages with the key of %s", sent)
                    .filteredOn(range -> range.deadlineNanos() != PendingMessages.HELD)
                    .allMatch(range -> range.size() == 1 && range.first() == sent.sequence());
        }
    }

    /** @param kind 0 for an ack */
    private void answer(int kind) {
        if (unanswered.isEmpty()) {
            return;
        }
        JetStreamLeader.Sent sent = unanswered.remove(random.nextInt(unanswered.size()));
        ConsumerRequest.Builder request = ConsumerRequest.newBuilder();
        if (kind == 0 || !sent.consumer().equals("C")) {
            done.get(sent.consumer()).add(sent.subject());
            request.addAcked(sent.sequence()).addAcked(0);
        } else {
            request.addAcksBuilder()
                    .setStreamSeq(sent.sequence())
                    .setKind(kind == 1 ? ConsumerAck.Kind.NAK : ConsumerAck.Kind.TERM);
        }
        leader.request(sent.consumer(), request, reply -> {});
    }

    private void propose() {
        if (inFlight != null) {
            inFlight.run();
            inFlight = null;
        } else if (leader.dispatchers().dirtyConsumers().hasExhausted() && random.nextBoolean()) {
            inFlight = dead.propose(leader);
        } else {
            var report = leader.beginReport();
            inFlight = () -> report.accept(random.nextInt(8) > 0);
        }
    }

    /** Deletes some of the messages whose letters wait. The other consumer may never get them. */
    private void deleteOriginals() {
        for (var letter : dead.letters.subList(resentUntil, dead.letters.size())) {
            if (log.content().contains(letter.sequence()) && random.nextBoolean()) {
                leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(letter.sequence())));
                done.get("other").add("s." + letter.sequence());
                deletedOriginals++;
            }
        }
    }

    private void resend() {
        if (retention == Retention.LIMITS) {
            deleteOriginals();
        }
        ResendReply reply = dead.resend(leader);
        assertThat((long) reply.getResent()).as("%s", reply).isEqualTo(reply.getNext() - 1 - resentUntil);
        resentUntil += reply.getResent();
    }

    private void disturb() {
        if (random.nextInt(3) == 0) {
            inFlight = null;
            log.term++;
            leader = new JetStreamLeader(log, this::receive);
        } else {
            dead.put(
                    leader, DeadLetterStream.config().setMaxMsgs(random.nextBoolean() ? -1 : dead.letters.size() + 1L));
        }
    }

    private List<String> waitingLetters() {
        return IntStream.rangeClosed(resentUntil + 1, dead.letters.size())
                .mapToObj(i -> dead.originalOf(i).subject())
                .toList();
    }

    private void checkLetters() {
        assertThat(waitingLetters()).doesNotHaveDuplicates();
    }

    private void finish() {
        if (inFlight != null) {
            propose();
        }
        dead.put(leader, DeadLetterStream.config());
        unanswered.clear();
        for (int rounds = 0;
                rounds == 0
                        || !waitingLetters().isEmpty()
                        || done.keySet().stream().anyMatch(this::isBehind);
                rounds++) {
            assertThat(rounds).as("rounds").isLessThan(200);
            log.nowNanos += SECOND;
            resend();
            leader.runUntilIdle();
            while (!unanswered.isEmpty()) {
                answer(0);
            }
            leader.beginReport().accept(true);
            dead.propose(leader).run();
        }
        done.forEach((name, acknowledged) -> assertThat(acknowledged).as(name).containsAll(subjects));
        assertThat(log.content().messages())
                .isEqualTo(retention == Retention.LIMITS ? subjects.size() - deletedOriginals : 0);
    }

    private boolean isBehind(String consumer) {
        var info = leader.info(consumer);
        return info.getNumPending() + info.getNumAckPending() > 0;
    }
}

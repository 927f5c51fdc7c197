package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.JetStreamLeader;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.budget.PendingCharge;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new leader, and an exposed channel with three messages. */
final class DeferredTakeOverTest {
    private final StreamLog log = new StreamLog(new SplittableRandom(1));
    private final Script script = new Script();
    private final List<String> received = new ArrayList<>();
    private SimulatedSubscribers subscribers = newSubscribers();
    private JetStreamLeader leader = new JetStreamLeader(log, sent -> {}, subscribers.dispatchers);

    @BeforeEach
    void publish() {
        apply("configure expose=S");
        apply("connect alice");
        apply("publish alice S data=old");
        leader.follow(log.publish(List.of("S", "S")));
    }

    @Test
    void shouldRedeliverToOneSubscriptionInEachTurn() {
        subscribe("a", 1);
        subscribe("b", 1);
        failOver();
        assertThat(received).isEmpty();

        subscribers.runOtherThread();
        assertThat(received).containsExactly("a1");
        subscribers.runOtherThread();
        assertThat(received).containsExactly("a1", "b1");
    }

    @Test
    void shouldRedeliverOnceAndBeforeNewMessagesIfAnAckPrecedesTheTurn() {
        subscribe("a", 2);
        failOver();

        subscribers.dispatchers.acknowledge("a", SequenceRanges.of(1, 1));
        leader.runUntilIdle();
        subscribers.runOtherThread();

        assertThat(received).containsExactly("a2", "a3");
    }

    @Test
    void shouldSkipAMessageThatWasDeletedWhileTheOnlyConsumerWasDeferred() {
        addPushConsumer();
        failOver();
        leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(2)));
        leader.takeEffects();
        assertThat(leader.reaches).isZero();
        leader.runUntilIdle();

        subscribe("a", 3);

        assertThat(received).containsExactly("a1", "a3");
    }

    @Test
    void shouldChargeThePendingMessagesOfADeferredConsumerOnce() {
        addPushConsumer();
        int unused = availableRanges();
        for (int i = 0; i < 10; i++) {
            leader.follow(log.publish(List.of("S")));
            leader.runUntilIdle();
            log.nowNanos += 20_000_000L;
        }
        log.nowNanos += 10_000_000_000L; // no delivery is in flight, so the next leader keeps the ranges
        int available = availableRanges();

        failOver();

        assertThat(availableRanges()).isEqualTo(available).isLessThan(unused);
        leader.runUntilIdle();
        assertThat(availableRanges()).isEqualTo(available);
    }

    private int availableRanges() {
        subscribers.dispatchers.limitMemory(1 << 20);
        PendingCharge charge = subscribers.dispatchers.newPendingCharge(new BudgetOwner(StreamLog.ACCOUNT, "", 0));
        int available = charge.rangesAvailableForDeliveries();
        charge.close();
        return available;
    }

    private void addPushConsumer() {
        leader.apply(StreamLog.put(
                "C",
                ConsumerConfig.newBuilder()
                        .setDurableName("C")
                        .setDeliverSubject("c")
                        .setAckWaitNanos(60_000_000_000L)
                        .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                        .setDeliverPolicy(ConsumerConfig.DeliverPolicy.DELIVER_NEW)));
        assertThat(leader.info("C").getNumPending()).isZero();
    }

    private SimulatedSubscribers newSubscribers() {
        return new SimulatedSubscribers(log, 0, delivery -> received.add(delivery.inbox() + delivery.first()));
    }

    private ReplyProto apply(String line) {
        return leader.apply(Commands.encode(script.read(line)));
    }

    private void subscribe(String name, int window) {
        ReplyProto reply = apply("subscribe alice S durable=%s start=first inbox=%s ack-inbox=%s max-in-flight=%d"
                .formatted(name, name, name, window));
        leader.apply(Commands.encode(new StartDelivery(reply.getSubscribe().getSubscription(), "")));
        leader.runUntilIdle();
    }

    private void failOver() {
        leader.beginReport().accept(true);
        received.clear();
        log.term++;
        subscribers = newSubscribers();
        subscribers.delaysTurns = true;
        leader = new JetStreamLeader(log, sent -> {}, subscribers.dispatchers);
        subscribers.delaysTurns = false;
    }
}

package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.nemesis.model.Guarantee;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.chaos.workload.jetstream.ConsumerPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A consumer sends no message again after it has answered an ack of it, and only one delivery of a message has the count 1.
 *
 * <p>A delivery may be on its way while the ack is answered, so the checker needs a time before which the server cannot have sent it. For a pull,
 * that is the start of the pull. For a push consumer, it is the time at which a message that has arrived earlier was published. Behind a link, push
 * deliveries have no such bound, because a stalled link releases old deliveries late.
 */
final class Redeliveries implements Checker {
    private final String name;
    private final List<ConsumerPlan> consumers;

    /** Leaves out the consumer that is reset. */
    Redeliveries() {
        this(
                "consumer-redeliveries",
                ConsumerPlan.all().stream()
                        .filter(consumer -> !consumer.equals(ConsumerPlan.PINNED))
                        .toList());
    }

    Redeliveries(String name, List<ConsumerPlan> consumers) {
        this.name = name;
        this.consumers = consumers;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        Map<MessageStamp, Long> publishNanos = new HashMap<>();
        if (input.guarantee() != Guarantee.BEHIND_LINK) {
            input.history()
                    .select(Action.STREAM_PUBLISH, Phase.INVOKE)
                    .forEach(publish -> publishNanos.putIfAbsent(Operation.stampOf(publish), publish.nanos()));
        }
        List<Finding> findings = new ArrayList<>();
        consumers.forEach(consumer -> check(consumer, input.history(), publishNanos, findings));
        return findings;
    }

    private void check(
            ConsumerPlan consumer, History history, Map<MessageStamp, Long> publishNanos, List<Finding> findings) {
        Map<Long, Event> answers = new HashMap<>();
        Map<Long, Event> firstDeliveries = new HashMap<>();
        long lastPublishNanos = Long.MIN_VALUE;
        for (Event event :
                history.select(one -> one.party().equals(consumer.name())).toList()) {
            if (event.is(Action.STREAM_ACK, Phase.OK)) {
                answers.putIfAbsent(event.sequence(), event);
            } else if (event.action() == Action.STREAM_DELIVER) {
                lastPublishNanos =
                        Math.max(lastPublishNanos, publishNanos.getOrDefault(Operation.stampOf(event), Long.MIN_VALUE));
                long sentAfterNanos = consumer.isPull() ? event.value() : lastPublishNanos;
                Event answer = answers.get(event.sequence());
                if (answer != null && answer.nanos() < sentAfterNanos) {
                    findings.add(finding("again after its ack was answered", answer, event));
                }
                Event first = event.flagged() ? null : firstDeliveries.putIfAbsent(event.sequence(), event);
                if (first != null) {
                    findings.add(finding("twice with the count 1", first, event));
                }
            }
        }
    }

    private Finding finding(String how, Event earlier, Event delivery) {
        return new Finding(
                name(),
                delivery.party() + " delivered " + delivery.channel() + " " + delivery.sequence() + " " + how,
                List.of(earlier, delivery));
    }
}

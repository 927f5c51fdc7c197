package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.NodeStore.StoredChannel;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A channel has no gap, its timestamps never go back, and it holds exactly what its limits allow. */
public final class ChannelIntegrity implements Checker {
    /** Each message of a run counts with the run's mean size, so a channel can be slightly above or below its limit. */
    private static final long BYTES_SLACK = 8 << 10;

    /** The leader expires messages periodically, and an election may delay that. */
    private static final long AGE_SLACK_MILLIS = 15_000;

    @Override
    public String name() {
        return "channel-shape";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        for (NodeStore store : input.stores()) {
            store.channels().forEach((channel, stored) -> {
                if (BridgePlan.isInViewedStream(channel)) {
                    return; // it has gaps, and the limits of its stream
                }
                String where = "node " + store.node() + ", channel " + channel + ": ";
                checkSequences(where, stored, findings);
                checkLimits(where, channel, stored, input, findings);
            });
        }
        return findings;
    }

    private void checkSequences(String where, StoredChannel stored, List<Finding> findings) {
        long expected = stored.first();
        long timestamp = Long.MIN_VALUE;
        for (StoredMessage message : stored.messages()) {
            if (message.sequence() != expected) {
                findings.add(say(where + "after " + (expected - 1) + " comes " + message.sequence()));
            }
            if (message.timestamp() < timestamp) {
                findings.add(
                        say(where + "the timestamp of " + message.sequence() + " is before that of its predecessor"));
            }
            expected = message.sequence() + 1;
            timestamp = message.timestamp();
        }
        if (expected != stored.last() + 1) {
            findings.add(say(where + "it ends with " + (expected - 1) + " instead of " + stored.last()));
        }
    }

    private void checkLimits(
            String where, String channel, StoredChannel stored, CheckerInput input, List<Finding> findings) {
        Limits limits = input.limits();
        if (stored.count() > limits.messagesMax()) {
            findings.add(say(where + "it holds " + stored.count() + " messages, and may hold " + limits.messagesMax()));
        }
        long bytesMax = limits.bytesMaxOf(channel).orElse(Long.MAX_VALUE);
        if (stored.bytes() - BYTES_SLACK > bytesMax) {
            findings.add(say(where + "it holds " + stored.bytes() + " bytes, and may hold " + bytesMax));
        }
        if (stored.first() > 1
                && !isFull(channel, stored, limits)
                && limits.ageMaxOf(channel).isEmpty()) {
            findings.add(say(where + "messages before " + stored.first() + " are gone though only " + stored.count()
                    + " with " + stored.bytes() + " bytes are stored"));
        }
        limits.ageMaxOf(channel)
                .filter(max ->
                        input.stopTimes().clocksAgree() && !stored.messages().isEmpty())
                .ifPresent(max -> {
                    long age = input.stopTimes().asked()
                            - TimeUnit.NANOSECONDS.toMillis(
                                    stored.messages().get(0).timestamp());
                    if (age - AGE_SLACK_MILLIS - stalledMillis(age - max.toMillis(), input) > max.toMillis()) {
                        findings.add(say(where + "it holds a message of " + age + " ms ago, and may hold those of "
                                + max.toMillis()));
                    }
                });
    }

    /** How much of this time before the stop of the nodes the controller has lost. The clients may have exited by then. */
    private static long stalledMillis(long millis, CheckerInput input) {
        return input.history()
                .select(event -> event.action() != Action.STALL)
                .findFirst()
                .map(any -> any.nanos()
                        + TimeUnit.MILLISECONDS.toNanos(input.stopTimes().asked() - any.wallMillis()))
                .map(stop -> input.stalls()
                        .lostNanos(History.CONTROLLER, stop - TimeUnit.MILLISECONDS.toNanos(millis), stop))
                .map(TimeUnit.NANOSECONDS::toMillis)
                .orElse(0L);
    }

    /** Whether one more message of the usual size would exceed a limit, so that old messages may have been trimmed. */
    static boolean isFull(String channel, StoredChannel stored, Limits limits) {
        return stored.count() >= limits.messagesMax()
                || limits.bytesMaxOf(channel)
                        .filter(max -> stored.bytes() + BYTES_SLACK > max)
                        .isPresent();
    }

    private Finding say(String what) {
        return new Finding(name(), what, List.of());
    }
}

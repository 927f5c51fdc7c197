package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.Publishes.Publish;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.checker.input.TrimmedMessages;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Every acknowledged publish is on the disk of every node. In a trimmed channel, a message may be missing if it may
 * have been stored before the oldest remaining message, unless subscribers have seen all trimmed messages.
 */
public final class LostMessages implements Checker {
    @Override
    public String name() {
        return "lost-messages";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        for (NodeStore store : input.stores()) {
            Set<MessageStamp> present = new HashSet<>();
            store.channels()
                    .values()
                    .forEach(channel -> channel.messages().forEach(message -> {
                        if (message.stamp() != null) {
                            present.add(message.stamp());
                        }
                    }));
            TrimmedMessages trimmed = new TrimmedMessages(input.history(), store);
            Map<String, Long> oldest = new HashMap<>();
            input.publishes()
                    .acknowledged()
                    .filter(publish -> !present.contains(publish.stamp()))
                    .filter(publish ->
                            !trimmed.mayContain(publish.stamp()) || !mayBeTrimmed(publish, store, input, oldest))
                    .forEach(
                            publish -> findings.add(new Finding(name(), describe(publish, store), publish.evidence())));
        }
        return findings;
    }

    /** @param oldest {@link #firstAcknowledged} of each channel, filled on demand: thousands of messages ask for it */
    private static boolean mayBeTrimmed(
            Publish publish, NodeStore store, CheckerInput input, Map<String, Long> oldest) {
        String name = publish.stamp().channel();
        NodeStore.StoredChannel channel = store.channel(name);
        if (channel.first() <= 1
                || (!ChannelIntegrity.isFull(name, channel, input.limits()) && !mayBeTooOld(publish, input))) {
            return false;
        }
        // Otherwise a message that is older is still there.
        return publish.invoked().nanos() <= oldest.computeIfAbsent(name, key -> firstAcknowledged(channel, input));
    }

    /** When the first of the messages that are left was acknowledged. */
    private static long firstAcknowledged(NodeStore.StoredChannel channel, CheckerInput input) {
        long first = Long.MAX_VALUE;
        for (StoredMessage message : channel.messages()) {
            MessageStamp stamp = message.stamp();
            Publish left = stamp == null ? null : input.publishes().of(stamp);
            if (left != null) {
                first = Math.min(first, left.acknowledgedNanos());
            }
        }
        return first;
    }

    private static boolean mayBeTooOld(Publish publish, CheckerInput input) {
        return input.limits()
                .ageMaxOf(publish.stamp().channel())
                .filter(max -> !input.stopTimes().clocksAgree()
                        || publish.invoked().wallMillis() + max.toMillis()
                                <= input.stopTimes().done())
                .isPresent();
    }

    private static String describe(Publish publish, NodeStore store) {
        MessageStamp stamp = publish.stamp();
        NodeStore.StoredChannel channel = store.channel(stamp.channel());
        long younger = channel.messages().stream()
                .map(StoredMessage::stamp)
                .filter(other -> other != null && other.writer() == stamp.writer() && other.counter() > stamp.counter())
                .count();
        return "node " + store.node() + " has lost message " + stamp.writer() + "/" + stamp.counter() + " of channel "
                + stamp.channel() + ", which was acknowledged; it has " + younger + " younger ones of the same writer";
    }
}

package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.Publishes;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.checker.input.TrimmedMessages;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Each publish is stored once at most, however often the cluster had to try. Trimmed messages count if they were delivered. */
public final class DuplicateMessages implements Checker {
    @Override
    public String name() {
        return "duplicate-messages";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        List<Finding> findings = new ArrayList<>();
        for (NodeStore store : input.stores()) {
            Map<MessageStamp, Long> seen = new HashMap<>();
            BiConsumer<Long, MessageStamp> check = (sequence, stamp) -> {
                Long before = seen.putIfAbsent(stamp, sequence);
                if (before != null) {
                    Publishes.Publish publish = input.publishes().of(stamp);
                    findings.add(new Finding(
                            name(),
                            "node " + store.node() + " has stored message " + stamp.writer() + "/" + stamp.counter()
                                    + " of channel " + stamp.channel() + " twice, as " + before + " and " + sequence,
                            publish == null ? List.of() : publish.evidence()));
                }
            };
            TrimmedMessages trimmed = new TrimmedMessages(input.history(), store);
            store.channels().forEach((name, channel) -> {
                trimmed.of(name).forEach(check);
                for (StoredMessage message : channel.messages()) {
                    MessageStamp stamp = message.stamp();
                    if (stamp != null) {
                        check.accept(message.sequence(), stamp);
                    }
                }
            });
        }
        return findings;
    }
}

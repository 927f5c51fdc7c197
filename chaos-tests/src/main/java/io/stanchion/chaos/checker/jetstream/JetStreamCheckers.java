package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.AckPause;
import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import java.util.List;

/** The list of the checkers of the JetStream workload. */
public final class JetStreamCheckers {
    private static final List<Checker> ALL = List.of(
            new StreamContents(),
            new StreamSequences(),
            new Deduplication(),
            new Batches(),
            new SkippedMessages(),
            new Redeliveries(),
            new Pins(),
            new OrderPerKey(),
            new OrderedConsumers(),
            new Watches(),
            new TimedMessages(),
            new MovedMessages(),
            new Linearizability(),
            new NoResponders(),
            new Progress(),
            new AckPause("jetstream-pause", Action.STREAM_PUBLISH, "JetStream publish was acknowledged"),
            new AckPause("jetstream-pause", Action.KV_GET, "get was answered"));

    private JetStreamCheckers() {}

    public static List<Finding> check(CheckerInput input) {
        return ALL.stream().flatMap(checker -> checker.check(input).stream()).toList();
    }
}

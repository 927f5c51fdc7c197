package io.stanchion.chaos.checker.jetstream;

import io.stanchion.chaos.checker.Checker;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gets, puts and compare-and-sets are linearizable. Linearizability is a local property, so each key is checked alone, as a {@link Register}. */
final class Linearizability implements Checker {
    static final String NAME = "kv-linearizability";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        History history = input.history();
        Stream<Operation> watched =
                history.select(Action.KV_WATCH, Phase.INFO).map(event -> Operation.ofWatch(event, history));
        return Stream.concat(Operation.allOf(history, Action.KV_GET, Action.KV_PUT, Action.KV_UPDATE).stream(), watched)
                .collect(Collectors.groupingBy(
                        operation -> operation.invoked().channel(), TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .flatMap(key -> Register.check(key.getKey(), key.getValue()).stream())
                .toList();
    }
}

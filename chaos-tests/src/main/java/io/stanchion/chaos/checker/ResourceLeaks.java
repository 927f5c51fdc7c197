package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's open files and memory do not grow. A sample has the node as its party, its descriptors as counter, its
 * resident bytes as sequence, and the bytes of its data directory as value.
 */
public final class ResourceLeaks implements Checker {
    private static final long DESCRIPTORS_MAX = 600;
    private static final long GROWTH_MAX = 150;
    private static final long RESIDENT_MAX = 1500L << 20;
    private static final long DISK_MAX = 2L << 30;
    private static final long HEAP_MAX = 200L << 20;
    private static final long HEAP_GROWTH_MAX = 96L << 20;

    @Override
    public String name() {
        return "flat-resources";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        Map<String, Event> worst = new LinkedHashMap<>();
        input.history().select(Action.SAMPLE, Phase.INFO).forEach(sample -> {
            checkResource(sample, "descriptors", sample.counter(), DESCRIPTORS_MAX, worst);
            checkResource(sample, "bytes of memory", sample.sequence(), RESIDENT_MAX, worst);
            checkResource(sample, "bytes on disk", sample.value(), DISK_MAX, worst);
        });
        List<Finding> findings = new ArrayList<>();
        findings.addAll(findGrowth(
                input.history().select(Action.SAMPLE, Phase.INFO),
                Event::counter,
                GROWTH_MAX,
                Long.MAX_VALUE,
                "descriptors"));
        // The heap is measured after a full collection: messages that pass through must retain no memory.
        findings.addAll(findGrowth(
                input.history().select(Action.HEAP, Phase.INFO),
                Event::value,
                HEAP_GROWTH_MAX,
                HEAP_MAX,
                "bytes of heap"));
        worst.forEach((what, sample) -> findings.add(new Finding(name(), what, List.of(sample))));
        return findings;
    }

    private static void checkResource(Event sample, String what, long found, long max, Map<String, Event> worst) {
        if (found > max) {
            worst.putIfAbsent("node " + sample.party() + " uses more than " + max + " " + what, sample);
        }
    }

    /** Compares the first sample of each node with its highest one. The last one would miss a leak if a later fault restarts the node. */
    private List<Finding> findGrowth(
            Stream<Event> samples, ToLongFunction<Event> figure, long growthMax, long max, String what) {
        List<Finding> findings = new ArrayList<>();
        samples.filter(sample -> figure.applyAsLong(sample) != Event.NONE)
                .collect(Collectors.groupingBy(Event::party, TreeMap::new, Collectors.toList()))
                .forEach((node, ofNode) -> {
                    Event highest = Collections.max(ofNode, Comparator.comparingLong(figure));
                    long before = figure.applyAsLong(ofNode.get(0));
                    long after = figure.applyAsLong(highest);
                    if (after > max || after - before > growthMax) {
                        findings.add(new Finding(
                                name(),
                                "node " + node + " had " + before + " " + what + " before the first fault and " + after
                                        + " later",
                                List.of(ofNode.get(0), highest)));
                    }
                });
        return findings;
    }
}

package io.stanchion.systemtests.matrix;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The runs of one case on nats-server and on Stanchion. */
record Comparison(Run reference, Run ours) {
    /** Whether one server has shown something that the other may still show. Acks in flight change the state of a consumer. */
    boolean isBehind() {
        return failure().isEmpty()
                && findings()
                        .anyMatch(finding -> finding.type() == Finding.Type.LOST
                                || finding.type() == Finding.Type.EXTRA
                                || finding.observation().kind().equals("consumer"));
    }

    /** One line for each kind of unintended difference, with the labels of its messages. */
    Stream<String> differences() {
        String name = ours.tested + " " + ours.network.layout + " ";
        if (!failure().isEmpty()) {
            return Stream.of(name + failure());
        }
        Map<String, String> labels = new TreeMap<>();
        findings()
                .forEach(finding -> labels.merge(
                        finding.summary(), " " + finding.observation().label(), String::concat));
        return labels.entrySet().stream().map(entry -> name + entry.getKey() + ":" + entry.getValue());
    }

    private String failure() {
        return reference.failure().isEmpty() ? ours.failure() : "nats-server " + reference.failure();
    }

    private Stream<Finding> findings() {
        return Finding.between(reference.observations(), ours.observations()).stream()
                .filter(finding -> !Excuse.covers(ours.tested, finding));
    }
}

package io.stanchion.systemtests.matrix;

import java.util.ArrayList;
import java.util.List;

/**
 * One difference between the records of nats-server and of Stanchion.
 *
 * @param detail empty if it is about the whole observation
 */
record Finding(Type type, Observation observation, String detail) {
    /** From the side of Stanchion. */
    enum Type {
        LOST,
        EXTRA,
        REPEATED,
        LACKS,
        ADDS
    }

    /** Ignores the order of arrival. The order in a stream counts, because its sequences are details. */
    static List<Finding> between(List<Observation> reference, List<Observation> ours) {
        if (reference.equals(ours)) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        List<Observation> rest = new ArrayList<>(ours);
        for (Observation expected : reference) {
            Observation actual =
                    rest.stream().filter(expected::isOfSameMessage).findFirst().orElse(null);
            if (actual == null) {
                findings.add(new Finding(Type.LOST, expected, ""));
            } else {
                rest.remove(actual);
                findings.addAll(detailsOnlyIn(expected, actual, Type.LACKS));
                findings.addAll(detailsOnlyIn(actual, expected, Type.ADDS));
            }
        }
        rest.forEach(
                extra -> findings.add(new Finding(isRepeated(extra, ours) ? Type.REPEATED : Type.EXTRA, extra, "")));
        return findings;
    }

    private static boolean isRepeated(Observation observation, List<Observation> all) {
        return all.stream().filter(observation::isOfSameMessage).count() > 1;
    }

    private static List<Finding> detailsOnlyIn(Observation one, Observation other, Type type) {
        return one.details().stream()
                .filter(detail -> !other.details().contains(detail))
                .map(detail -> new Finding(type, one, detail))
                .toList();
    }

    /** The same text for the same difference in other messages. */
    String summary() {
        return (type + " " + detail.replace(observation.label(), "*")).strip() + " (" + observation.kind() + ")";
    }

    @Override
    public String toString() {
        return summary() + ": " + observation.label();
    }
}

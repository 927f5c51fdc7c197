package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import java.util.Map;

/**
 * Limits how many patterns of a collection can match one subject. Different patterns with their wildcards in the same positions never match the
 * same subject, so they form one layer. {@code dev.1.>} to {@code dev.9999.>} are one layer, and 100 copies of {@code news} are 100 layers. A
 * subject matches at most one pattern in each layer. Not thread-safe.
 */
final class OverlapLimit {
    static final int LAYERS_MAX = 512;

    /** Only for the first copy of a pattern, so that one popular pattern leaves room for others. */
    private static final int SPARE_LAYERS = 64;

    private final Map<Subject, Integer> copies = new ShrinkingMap<>();
    private final Map<Layer, Integer> layerSizes = new ShrinkingMap<>();

    /** @param wildcards one character for each token */
    private record Layer(String wildcards, int copy) {
        static Layer of(Subject pattern, int copy) {
            StringBuilder wildcards = new StringBuilder();
            for (int from = 0; from <= pattern.length(); ) {
                int to = pattern.tokenEnd(from);
                wildcards.append(pattern.isToken('*', from, to) ? '*' : pattern.isToken('>', from, to) ? '>' : '-');
                from = to + 1;
            }
            return new Layer(wildcards.toString(), copy);
        }
    }

    boolean hasRoomFor(Subject pattern) {
        int copy = copies.getOrDefault(pattern, 0) + 1;
        return layerSizes.size() < LAYERS_MAX + (copy == 1 ? SPARE_LAYERS : 0)
                || layerSizes.containsKey(Layer.of(pattern, copy));
    }

    void add(Subject pattern) {
        count(layerSizes, Layer.of(pattern, count(copies, pattern, 1)), 1);
    }

    void remove(Subject pattern) {
        count(layerSizes, Layer.of(pattern, count(copies, pattern, -1) + 1), -1);
    }

    /** Returns the new count, and removes a key whose count is 0. */
    static <K> int count(Map<K, Integer> counts, K key, int change) {
        int after = counts.getOrDefault(key, 0) + change;
        if (after == 0) {
            counts.remove(key);
        } else {
            counts.put(key, after);
        }
        return after;
    }
}

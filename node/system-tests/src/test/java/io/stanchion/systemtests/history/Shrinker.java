package io.stanchion.systemtests.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Shortens a failing history by delta debugging: it removes ever smaller runs of steps, and then single settings and headers. */
final class Shrinker {
    private Shrinker() {}

    static List<Step> shrink(List<Step> history, Predicate<List<Step>> fails) {
        List<Step> shortest = history;
        for (int length = Math.max(1, history.size() / 3); length > 0; length /= 2) {
            // The first step creates the stream, and the last one shows the failure.
            for (int end = shortest.size() - 1; end > 1; end -= length) {
                List<Step> candidate = new ArrayList<>(shortest);
                candidate.subList(Math.max(1, end - length), end).clear();
                shortest = fails.test(candidate) ? candidate : shortest;
            }
        }
        for (int i = 0; i < shortest.size(); i++) {
            for (int part = shortest.get(i).simplifications().size() - 1; part >= 0; part--) {
                List<Step> candidate = new ArrayList<>(shortest);
                candidate.set(i, shortest.get(i).simplifications().get(part));
                shortest = fails.test(candidate) ? candidate : shortest;
            }
        }
        return shortest;
    }
}

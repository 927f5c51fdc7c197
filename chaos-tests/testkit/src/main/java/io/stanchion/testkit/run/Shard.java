package io.stanchion.testkit.run;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One of several parts of the soak, written {@code 2/4}. The parts are disjoint, and together complete. */
public record Shard(int number, int count) {
    public static final Shard WHOLE = new Shard(1, 1);

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,4})/(\\d{1,4})");

    public Shard {
        if (number < 1 || number > count) {
            throw new IllegalArgumentException("there is no shard " + number + "/" + count + "; shards count from 1");
        }
    }

    /** @throws IllegalArgumentException if the text names no shard */
    public static Shard parse(String text) {
        Matcher matcher = FORMAT.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is no shard; write 2/4 for the second of four");
        }
        return new Shard(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)));
    }

    /**
     * Returns the items of this shard. The heaviest remaining item always goes to the shard with the least weight so far. All shards must pass
     * the same list.
     */
    <T> List<T> select(List<T> items, ToIntFunction<T> weight) {
        long[] loads = new long[count];
        List<T> selected = new ArrayList<>();
        for (T item : items.stream()
                .sorted(Comparator.comparingInt(weight).reversed())
                .toList()) {
            int lightest = 0;
            for (int i = 1; i < count; i++) {
                lightest = loads[i] < loads[lightest] ? i : lightest;
            }
            loads[lightest] += weight.applyAsInt(item);
            if (lightest == number - 1) {
                selected.add(item);
            }
        }
        return selected;
    }

    @Override
    public String toString() {
        return number + "/" + count;
    }
}

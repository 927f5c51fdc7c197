package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * Finds the IDs whose subjects may overlap with a pattern. Unlike {@link SubjectFilterIndex}, it can be searched with wildcards, but it is too slow
 * to be searched for each message. Not thread-safe.
 *
 * <p>The key of a pattern consists of its tokens before the first wildcard, each with a dot. If two patterns overlap, one of their keys begins with
 * the other: {@code orders.*.paid} has the key {@code orders.}, and {@code orders.17.>} has {@code orders.17.}.
 */
public final class SortedSubjectIndex {
    /** Bounds the memory for an entry, and the time of a search. */
    private static final int KEY_BYTES_MAX = 64;

    private final NavigableSet<Position> positions = new TreeSet<>();

    /** Ordered by key, and then by ID. */
    public record Position(String key, long id) implements Comparable<Position> {
        /** Precedes all IDs with this key. */
        public static Position before(String key) {
            return new Position(key, Long.MIN_VALUE);
        }

        @Override
        public int compareTo(Position other) {
            int order = key.compareTo(other.key);
            return order != 0 ? order : Long.compare(id, other.id);
        }
    }

    /** The key has one character for each byte. */
    public static String keyOf(ByteString pattern) {
        ByteString start = pattern.substring(0, Math.min(pattern.size(), KEY_BYTES_MAX + 1));
        String text = start.toString(StandardCharsets.ISO_8859_1) + '.';
        int end = 0;
        while (end < text.length() && !text.startsWith("*.", end) && !text.startsWith(">.", end)) {
            end = text.indexOf('.', end) + 1;
        }
        return text.substring(0, Math.min(end, KEY_BYTES_MAX));
    }

    public void add(String key, long id) {
        positions.add(new Position(key, id));
    }

    public void remove(String key, long id) {
        positions.remove(new Position(key, id));
    }

    public boolean isEmpty() {
        return positions.isEmpty();
    }

    /** A view of the positions after {@code from} whose keys begin with the prefix. The key of {@code from} must begin with it, too. */
    public NavigableSet<Position> within(String prefix, Position from) {
        return positions.subSet(from, false, Position.before(prefix + Character.MAX_VALUE), false);
    }

    /** An ID with several keys may be visited several times. */
    public void forEachOverlapping(String key, LongConsumer visitor) {
        for (int end = 0; end < key.length(); end++) {
            if (end == 0 || key.charAt(end - 1) == '.') {
                String shorter = key.substring(0, end);
                positions
                        .subSet(Position.before(shorter), new Position(shorter, Long.MAX_VALUE))
                        .forEach(found -> visitor.accept(found.id));
            }
        }
        within(key, Position.before(key)).forEach(found -> visitor.accept(found.id));
    }
}

package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the values whose {@link SubjectFilter} may match a subject. The caller still compares their filters with the subject. Not thread-safe.
 *
 * <p>The key of a pattern is a hash of its text before the first wildcard. A search for {@code orders.eu} reads the buckets of the empty text, of
 * {@code orders.} and of {@code orders.eu}. So it finds {@code orders.*} and {@code *.us}, but not {@code orders.us}.
 */
public final class SubjectFilterIndex<T> {
    /** Bounds the memory for one filter. Each search finds a filter with more patterns. */
    private static final int PATTERNS_MAX = 4;

    /** Bounds the time of a search. The rest of a text is ignored. */
    private static final int PREFIX_BYTES_MAX = 128;

    private static final long EMPTY_KEY = 0;
    private static final long HASH_FACTOR = 0x9e3779b97f4a7c15L;

    /** No bucket is empty. */
    private final Map<Long, Set<T>> buckets = new HashMap<>(2);

    public void add(SubjectFilter filter, T value) {
        for (Long key : keysOf(filter)) {
            buckets.computeIfAbsent(key, first -> new LinkedHashSet<>(2)).add(value);
        }
    }

    /** @param filter with which the value was added */
    public void remove(SubjectFilter filter, T value) {
        for (Long key : keysOf(filter)) {
            Set<T> bucket = buckets.get(key);
            if (bucket != null && bucket.remove(value) && bucket.isEmpty()) {
                buckets.remove(key);
            }
        }
    }

    /** Whether the result of a search depends on the subject. */
    public boolean isSelective() {
        return buckets.size() > (buckets.containsKey(EMPTY_KEY) ? 1 : 0);
    }

    /** A value may be in several buckets. A bucket is the same object in each search, and the visitor must not change it. */
    public void forEachBucket(ByteString subject, Consumer<Collection<T>> visitor) {
        long key = EMPTY_KEY;
        visit(key, visitor);
        int end = Math.min(subject.size(), PREFIX_BYTES_MAX);
        for (int at = 0; at < end; at++) {
            byte next = subject.byteAt(at);
            key = extend(key, next);
            if (next == '.' || at == end - 1) {
                visit(key, visitor);
            }
        }
    }

    private void visit(long key, Consumer<Collection<T>> visitor) {
        Set<T> bucket = buckets.get(key);
        if (bucket != null) {
            visitor.accept(bucket);
        }
    }

    private static List<Long> keysOf(SubjectFilter filter) {
        return filter.patterns().size() > PATTERNS_MAX
                ? List.of(EMPTY_KEY)
                : filter.patterns().stream().map(SubjectFilterIndex::keyOf).toList();
    }

    private static long keyOf(SubjectFilter.Pattern pattern) {
        long key = EMPTY_KEY;
        for (int at = 0; at < Math.min(pattern.literalBytes(), PREFIX_BYTES_MAX); at++) {
            key = extend(key, pattern.text().byteAt(at));
        }
        return key;
    }

    /** The lowest byte of a key is the length of its text, so no search visits a bucket twice. */
    private static long extend(long key, byte next) {
        long hash = ((key >>> Byte.SIZE) + next) * HASH_FACTOR;
        return (hash & ~0xffL) | ((key & 0xff) + 1);
    }
}

package io.stanchion.proto;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the patterns that overlap with other patterns. They are sorted, so the tokens before the first wildcard select the few that must be
 * compared. Clients choose the patterns, so all searches of one set together have a limited number of steps. Not thread-safe.
 */
public final class PatternSet {
    /** A step looks at one byte. Apply decides by this number, so changing it needs a new feature level. */
    private static final long STEPS_MAX = 32_000_000;

    private static final int LOOKUP_STEPS = 32;

    private final TreeMap<String, ByteString> patterns = new TreeMap<>();
    private long steps;

    public static PatternSet of(List<String> patterns) {
        PatternSet set = new PatternSet();
        patterns.forEach(set::add);
        return set;
    }

    public void add(String pattern) {
        ByteString bytes = ByteString.copyFromUtf8(pattern);
        patterns.put(bytes.toStringUtf8(), bytes); // half of a surrogate pair does not survive the log
    }

    /** Whether the steps are used up. A search that has found nothing proves nothing then. */
    public boolean isExhausted() {
        return steps > STEPS_MAX;
    }

    public boolean overlapsAny(List<String> others) {
        return others.stream().anyMatch(other -> !findOverlap(other).isEmpty());
    }

    /** A pattern of this set that has a subject in common with the other one; empty if none was found. */
    public String findOverlap(String other) {
        steps += other.length();
        return isExhausted() ? "" : search("", ByteString.copyFromUtf8(other).toStringUtf8(), 0);
    }

    /** @param prefix whole tokens with their dots, which overlap with the other pattern up to {@code start} */
    private String search(String prefix, String other, int start) {
        steps += LOOKUP_STEPS + prefix.length();
        String next = patterns.ceilingKey(prefix);
        if (next == null || !next.startsWith(prefix) || isExhausted()) {
            return "";
        }
        int dot = other.indexOf('.', start);
        String token = other.substring(start, dot < 0 ? other.length() : dot);
        steps += token.length();
        if (token.equals("*") || token.equals(">")) {
            return compareAll(prefix, ByteString.copyFromUtf8(other));
        }
        String found = ifPresent(prefix + ">");
        for (String own : List.of(prefix + token, prefix + "*")) {
            if (found.isEmpty()) {
                found = dot < 0 ? ifPresent(own) : search(own + ".", other, dot + 1);
            }
        }
        return found;
    }

    private String ifPresent(String pattern) {
        return patterns.containsKey(pattern) ? pattern : "";
    }

    private String compareAll(String prefix, ByteString other) {
        for (Map.Entry<String, ByteString> own : patterns.tailMap(prefix).entrySet()) {
            if (!own.getKey().startsWith(prefix) || isExhausted()) {
                break;
            } else if (SubjectFilter.overlap(own.getValue(), other)) {
                return own.getKey();
            }
            steps += own.getValue().size() + other.size();
        }
        return "";
    }
}

package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.jetstream.MetadataEntry;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The syntax and the limits of the names, subjects and durations in JetStream requests. They come from JSON, where a client can put anything. */
final class JetStreamFieldRules {
    static final int NAME_BYTES_MAX = 255;
    static final int DESCRIPTION_BYTES_MAX = 4096;
    static final int METADATA_BYTES_MAX = 128 << 10;

    /** About 146 years. A time plus a duration must fit into 64 bits. */
    private static final long DURATION_NANOS_MAX = 1L << 62;

    static final int SUBJECT_BYTES_MAX = 4096;

    /** Checking n subjects with wildcards for overlaps may take n * n comparisons, here and in the state machine. */
    private static final int SUBJECTS_MAX = 1024;

    private static final int ALL_SUBJECTS_BYTES_MAX = 64 << 10;

    /** Limits the time of {@link #isAnyCovered}. */
    private static final long COMPARED_BYTES_MAX = 16_000_000;

    static final String SUBJECTS_LIMIT =
            "maximum allowed is " + SUBJECTS_MAX + " with " + ALL_SUBJECTS_BYTES_MAX + " bytes in total";

    private JetStreamFieldRules() {}

    /** Whether a stream or a consumer may have this name, whatever its length. The name is a token of subjects. */
    static boolean isName(String name) {
        return !name.isEmpty() && name.chars().noneMatch(c -> c <= ' ' || ".*>/\\".indexOf(c) >= 0);
    }

    static boolean hasPathSeparator(String name) {
        return name.contains("/") || name.contains("\\");
    }

    /** A blank or a line end in a subject would corrupt the control lines of other clients. */
    static boolean isPattern(String text) {
        Subject subject = Subject.of(text);
        return subject.length() <= SUBJECT_BYTES_MAX
                && subject.isPattern()
                && subject.tokenCount() <= Subject.PATTERN_TOKENS_MAX
                && text.chars().noneMatch(c -> c <= ' ');
    }

    /** The pattern in a field of a request; empty if the field is absent. */
    static String filterOf(JsonFieldTypeValidator request, String field) throws ApiException {
        String filter = request.text(field);
        ApiException.refuseIf(!filter.isEmpty() && !isPattern(filter), JetStreamError.BAD_REQUEST);
        return filter;
    }

    /** The nearest duration that is neither negative nor too long. */
    static long duration(long nanos) {
        return Math.max(0, Math.min(nanos, DURATION_NANOS_MAX));
    }

    static boolean areTooMany(List<String> patterns) {
        return patterns.size() > SUBJECTS_MAX
                || patterns.stream().mapToLong(JetStreamFieldRules::bytes).sum() > ALL_SUBJECTS_BYTES_MAX;
    }

    /** Two of these patterns that overlap; empty if there are none. */
    static List<String> findOverlap(List<String> patterns) throws ApiException {
        PatternOverlapIndex earlier = new PatternOverlapIndex();
        for (String pattern : patterns) {
            String found = earlier.findOverlap(pattern);
            if (!found.isEmpty()) {
                return List.of(found, pattern);
            }
            earlier.add(pattern);
        }
        ApiException.refuseIf(
                earlier.isExhausted(), JetStreamError.INVALID_CONFIG, "too many subjects with wildcards, use fewer");
        return List.of();
    }

    /** Whether one of these patterns matches all subjects of another. {@code a.*} and {@code *.b} only overlap. */
    static boolean isAnyCovered(List<String> patterns) throws ApiException {
        if (findOverlap(patterns).isEmpty()) {
            return false;
        }
        List<Subject> all = patterns.stream().distinct().map(Subject::of).toList();
        long comparedBytes = 0;
        for (Subject wider :
                all.stream().filter(pattern -> !pattern.isLiteral()).toList()) {
            for (Subject other : all) {
                if (wider.covers(other) && !wider.equals(other)) {
                    return true;
                }
                comparedBytes += wider.length() + other.length();
            }
            ApiException.refuseIf(
                    comparedBytes > COMPARED_BYTES_MAX,
                    JetStreamError.INVALID_CONFIG,
                    "too many overlapping filters with wildcards, use fewer");
        }
        return all.size() < patterns.size();
    }

    static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    static long bytes(List<MetadataEntry> metadata) {
        return metadata.stream()
                .mapToLong(entry -> bytes(entry.getKey()) + bytes(entry.getValue()))
                .sum();
    }
}

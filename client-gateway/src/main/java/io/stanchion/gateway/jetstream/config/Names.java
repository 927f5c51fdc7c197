package io.stanchion.gateway.jetstream.config;

/** The syntax of the names and subjects in JetStream requests. They come from JSON, where a client can put anything. */
public final class Names {
    static final int NAME_BYTES_MAX = 255;
    static final int DESCRIPTION_BYTES_MAX = 4096;
    static final int METADATA_BYTES_MAX = 128 << 10;

    /** Checking n subjects for overlaps takes n * n comparisons, here and in the state machine. */
    static final int SUBJECTS_MAX = 1024;

    /** About 146 years. A time plus a duration must fit into 64 bits. */
    public static final long DURATION_NANOS_MAX = 1L << 62;

    private static final int SUBJECT_BYTES_MAX = 4096;

    private Names() {}

    /** Whether a stream or a consumer may have this name, whatever its length. The name is a token of subjects. */
    static boolean isName(String name) {
        return !name.isEmpty() && name.chars().noneMatch(c -> c <= ' ' || ".*>/\\".indexOf(c) >= 0);
    }

    static boolean hasPathSeparator(String name) {
        return name.contains("/") || name.contains("\\");
    }

    /** A blank or a line end in a subject would corrupt the control lines of other clients. */
    public static boolean isPattern(String text) {
        Subject subject = Subject.of(text);
        return subject.length() <= SUBJECT_BYTES_MAX
                && subject.isPattern()
                && subject.tokenCount() <= Subject.PATTERN_TOKENS_MAX
                && text.chars().noneMatch(c -> c <= ' ');
    }

    /** Two of these patterns that overlap; empty if there are none. */
    static List<Subject> findOverlap(List<String> patterns) {
        List<Subject> subjects = patterns.stream().map(Subject::of).toList();
        for (int i = 0; i < subjects.size(); i++) {
            for (int j = i + 1; j < subjects.size(); j++) {
                if (subjects.get(i).overlaps(subjects.get(j))) {
                    return List.of(subjects.get(i), subjects.get(j));
                }
            }
        }
        return List.of();
    }

    static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    static long bytes(List<MetadataEntry> metadata) {
        return metadata.stream().mapToLong(entry -> bytes(entry.getKey()) + bytes(entry.getValue())).sum();
    }
}

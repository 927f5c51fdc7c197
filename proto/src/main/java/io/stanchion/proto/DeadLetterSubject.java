package io.stanchion.proto;

import java.util.Arrays;
import java.util.regex.Pattern;

/** The subject on which the dead letters of a JetStream consumer are stored. */
public final class DeadLetterSubject {
    public static final String METADATA_KEY = "stanchion.dead_letter";

    /** What {@link #isValid} accepts, for error messages. */
    public static final String SYNTAX =
            "a subject without wildcards, or end with .> for a subject per consumer, like dead.>";

    private static final String REST = ".>";
    private static final int LENGTH_MAX = 255;
    private static final Pattern TOKEN = Pattern.compile("[^\\x00-\\x20*>]+");

    private DeadLetterSubject() {}

    public static boolean isValid(String target) {
        return target.length() <= LENGTH_MAX
                && Arrays.stream(of(target, "stream", "consumer").split("\\.", -1))
                        .allMatch(TOKEN.asMatchPredicate());
    }

    /** A {@code >} at the end of the target stands for the names of the stream and the consumer. */
    public static String of(String target, String stream, String consumer) {
        return target.endsWith(REST) ? target.substring(0, target.length() - 1) + stream + "." + consumer : target;
    }
}

package io.stanchion.node.admin;

import io.stanchion.node.config.syntax.Suggestions;
import io.stanchion.proto.admin.ConsumerInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Numbers, durations and names in sentences for operators. */
public final class HumanFormat {
    private static final Pattern PLAIN = Pattern.compile("[\\w.][\\w./-]*");
    private static final int NEAR_MAX = 3;

    /** Longer names are not searched for: with thousands of names that would take too long. */
    private static final int NEAR_LETTERS_MAX = 100;

    private static final long SECOND = 1_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    private HumanFormat() {}

    /** {@code 0.4 s}, {@code 41 s}, {@code 12 min}, {@code 5 h} or {@code 3 days}. */
    public static String duration(long millis) {
        if (millis < 10 * SECOND) {
            return String.format(Locale.ROOT, millis % SECOND < 100 ? "%.0f s" : "%.1f s", millis / (double) SECOND);
        } else if (millis < 2 * MINUTE) {
            return millis / SECOND + " s";
        } else if (millis < 2 * HOUR) {
            return millis / MINUTE + " min";
        }
        return millis < 2 * DAY ? millis / HOUR + " h" : millis / DAY + " days";
    }

    /** {@code 1 message} or {@code 12 messages}. */
    public static String count(long number, String thing) {
        return number + " " + thing + (number == 1 ? "" : "s");
    }

    /** {@code 1 entry is} or {@code 1,200 entries are}: for irregular plurals, and for sentences that continue with a verb. */
    public static String count(long number, String singular, String plural) {
        return String.format(Locale.ROOT, "%,d %s", number, number == 1 ? singular : plural);
    }

    /** {@code a, b and c}. */
    public static String list(List<String> names) {
        int last = names.size() - 1;
        return last < 1
                ? String.join("", names)
                : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }

    /** Quotes a name as a shell argument. Clients choose names, and an operator may copy the command. */
    public static String argument(String name) {
        return PLAIN.matcher(name).matches() ? name : "'" + name.replace("'", "'\\''") + "'";
    }

    /** Names that may have been meant, the most likely first. */
    public static List<String> near(String word, List<String> known) {
        List<String> near = new ArrayList<>();
        if (word.length() > NEAR_LETTERS_MAX) {
            return near;
        }
        String folded = word.toLowerCase(Locale.ROOT);
        known.stream().filter(name -> name.equalsIgnoreCase(word)).forEach(near::add);
        Suggestions.nearest(word, known).ifPresent(near::add);
        known.stream()
                .filter(name -> {
                    String other = name.toLowerCase(Locale.ROOT);
                    return other.contains(folded) || folded.contains(other);
                })
                .forEach(near::add);
        return near.stream().distinct().limit(NEAR_MAX).toList();
    }

    /** {@code ; did you mean "a" or "b"?}, or another end of a sentence if no name is similar. */
    static String didYouMean(String word, List<String> known, String otherwise) {
        List<String> near = near(word, known);
        return near.isEmpty()
                ? otherwise
                : "; did you mean "
                        + near.stream().map(name -> "\"" + name + "\"").collect(Collectors.joining(" or ")) + "?";
    }

    /** The name by which an operator finds a consumer: its durable name, its queue group, or its client. */
    public static String nameOf(ConsumerInfo consumer) {
        String durable = consumer.getDurableName();
        String group = consumer.getQueueGroup();
        if (durable.isEmpty()) {
            return group.isEmpty() ? consumer.getMembers(0).getClientId() : group;
        }
        return group.isEmpty() ? durable : durable + ":" + group;
    }
}

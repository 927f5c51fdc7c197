package io.stanchion.systemtests.history;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One value that differs between the servers after the last step of a history.
 *
 * @param before all values of the reference before that step
 */
record Mismatch(
        List<Step> history,
        String name,
        Map<String, String> before,
        Map<String, String> reference,
        Map<String, String> ours) {
    static final String ABSENT = "nothing";

    private static final Pattern CONSUMER = Pattern.compile("\\b[A-C]\\b");

    /** A cause comes before its effects. */
    private static final List<String> ORDER =
            List.of("reply", "stream", "delivery", "consumer", "copy", "republished", "advisory");

    /** If a whole message or object differs, its parts are left out. */
    static List<Mismatch> between(
            List<Step> history, Map<String, String> before, Map<String, String> reference, Map<String, String> ours) {
        List<String> names = Stream.concat(reference.keySet().stream(), ours.keySet().stream())
                .filter(name -> !reference.getOrDefault(name, ABSENT).equals(ours.getOrDefault(name, ABSENT)))
                .distinct()
                .sorted()
                .toList();
        return names.stream()
                .filter(name -> names.stream().noneMatch(whole -> name.startsWith(whole + "/")))
                .sorted(Comparator.comparing(name -> ORDER.indexOf(name.split("/", 2)[0])))
                .map(name -> new Mismatch(history, name, before, reference, ours))
                .toList();
    }

    Step step() {
        return history.get(history.size() - 1);
    }

    String expected() {
        return reference.getOrDefault(name, ABSENT);
    }

    String actual() {
        return ours.getOrDefault(name, ABSENT);
    }

    /** Whether the two values match these patterns. */
    boolean has(String expected, String actual) {
        return expected().matches(expected) && actual().matches(actual);
    }

    /** Another value after the same step. It need not differ. */
    Mismatch at(String other) {
        return new Mismatch(history, other, before, reference, ours);
    }

    boolean agreesOn(String other) {
        return at(other).expected().equals(at(other).actual());
    }

    boolean isLower() {
        return number(actual()) < number(expected());
    }

    /** The number at the end of a value; 0 if there is none. */
    static long number(@Nullable String value) {
        return value == null ? 0 : Long.parseLong("0" + value.replaceFirst(".*\\D", ""));
    }

    /** Whether the last step contains this pattern. */
    boolean isAt(String pattern) {
        return Pattern.compile(pattern).matcher(step().toString()).find();
    }

    /** Whether the lines of the history contain this pattern. */
    boolean follows(String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(history.stream().map(Step::toString).collect(Collectors.joining("\n")))
                .find();
    }

    /** The consumer of the value, or else of the step; empty if there is none. */
    String consumer() {
        Matcher consumer = CONSUMER.matcher(name + " " + step().target());
        return consumer.find() ? consumer.group() : "";
    }

    /** A counter of that consumer on the reference. */
    long counter(String key) {
        return number(reference.get("consumer/" + consumer() + "/" + key));
    }

    /** By how much the step has changed a counter of that consumer on the reference. */
    long change(String counter) {
        String key = "consumer/" + consumer() + "/" + counter;
        return number(reference.get(key)) - number(before.get(key));
    }

    boolean hasChanged(String field) {
        String key = "consumer/" + consumer() + "/" + field;
        return !reference.getOrDefault(key, ABSENT).equals(before.getOrDefault(key, ABSENT));
    }

    /** A setting of that consumer on the reference; empty if it is not set. */
    String setting(String key) {
        return reference.getOrDefault("consumer/" + consumer() + "/config/" + key, "");
    }

    /** Whether that consumer may have had more than one filter. */
    boolean hasChangedFilter() {
        String filtered = "(create|update) " + consumer() + " [^\n]*filter_subject";
        return follows(filtered + ".*create " + consumer()) || follows("create " + consumer() + ".*" + filtered);
    }

    boolean isStored(long sequence) {
        return sequence >= number(reference.get("stream/state/first_seq"))
                && sequence <= number(reference.get("stream/state/last_seq"))
                && !reference.getOrDefault("stream/state/deleted", "").matches(".*\\b" + sequence + "\\b.*");
    }

    /** Mismatches with one signature count as one finding. */
    String signature() {
        String values = name.matches("(reply|delivery|advisory).*/\\d+") ? ": " + expected() + " / " + actual() : "";
        String cause = name.matches("audit.*|failure") ? "" : step().kind() + ", ";
        return (cause + name + values).replaceAll("/[A-C]\\b|[/ ]\\d{1,2}\\b", "");
    }

    @Override
    public String toString() {
        return name + ": nats-server has " + expected() + ", Stanchion has " + actual();
    }
}

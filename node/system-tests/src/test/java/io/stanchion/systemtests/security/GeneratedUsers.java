package io.stanchion.systemtests.security;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Users with random permissions, beside the unrestricted user "root". */
final class GeneratedUsers {
    private final Random random;
    private final List<String> publish;
    private final List<String> subscribe;
    private final int allowedMax;

    /**
     * @param publish entries to choose from, as are those of {@code subscribe}
     * @param allowedMax entries in a list of allowed subjects
     */
    GeneratedUsers(long seed, List<String> publish, List<String> subscribe, int allowedMax) {
        this.random = new Random(seed);
        this.publish = publish;
        this.subscribe = subscribe;
        this.allowedMax = allowedMax;
    }

    static String name(int number) {
        return "user" + number;
    }

    /** The block {@code authorization} with so many users. */
    String block(int users) {
        return IntStream.range(0, users)
                .mapToObj(this::user)
                .collect(Collectors.joining(
                        "\n", "authorization { timeout: 60, users: [\n{user: root, password: pw}\n", "\n] }\n"));
    }

    private String user(int number) {
        String responses = List.of("", "", "", ", allow_responses: true", ", allow_responses: {max: 2}")
                .get(random.nextInt(5));
        return "{user: %s, password: pw, permissions: {publish: %s, subscribe: %s%s}}"
                .formatted(name(number), rules(publish), rules(subscribe), responses);
    }

    private String rules(List<String> entries) {
        return "{allow: " + some(entries, allowedMax) + ", deny: " + some(entries, random.nextInt(3)) + "}";
    }

    private String some(List<String> entries, int max) {
        return random.ints(random.nextInt(max + 1), 0, entries.size())
                .mapToObj(index -> '"' + entries.get(index) + '"')
                .toList()
                .toString();
    }
}

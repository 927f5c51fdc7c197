package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which requests to an exported service are measured: a share of all, and those whose headers belong to a sampled distributed trace.
 *
 * @param results the subject of the metrics, in the exporter's account
 * @param percent from 1 to 100, or {@link #HEADERS_ONLY}
 */
public record LatencySampling(Subject results, int percent) {
    public static final int HEADERS_ONLY = 0;
    public static final int ALL = 100;

    /** Larger header blocks are not searched. */
    private static final int HEADERS_MAX_BYTES = 16 << 10;

    private static final String JAEGER = "Uber-Trace-Id";
    private static final String B3 = "B3";
    private static final String B3_SAMPLED = "X-B3-Sampled";
    private static final String B3_TRACE = "X-B3-Traceid";
    private static final String W3C = "Traceparent";
    private static final Set<String> B3_NAMES = Set.of(B3_SAMPLED, B3_TRACE, "X-B3-Spanid", "X-B3-Parentspanid");

    // The lowest bit of the hexadecimal flags in the last field means "sampled".
    private static final Pattern JAEGER_SAMPLED = Pattern.compile("([^:]*+:){3}\\p{XDigit}?[13579bdfBDF]");
    private static final Pattern W3C_SAMPLED = Pattern.compile("([^-]*+-){3}\\p{XDigit}[13579bdfBDF]");
    private static final Pattern B3_DENIED = Pattern.compile("0|([^-]*+-){2}0(-.*)?");

    /** Returns null if the request is not measured. Otherwise the headers that have asked for it, which may be none. */
    @Nullable
    Map<String, List<String>> sample(Message request) {
        if (ThreadLocalRandom.current().nextInt(ALL) < percent) {
            return Map.of();
        }
        if (request.headerBytes() == 0 || request.headerBytes() > HEADERS_MAX_BYTES) {
            return null;
        }
        Map<String, List<String>> headers = new TreeMap<>();
        request.headers()
                .forEach((name, value) -> headers.computeIfAbsent(canonical(name), key -> new ArrayList<>())
                        .add(value));
        Predicate<String> isOfTrace = namesOfSampledTrace(headers);
        if (isOfTrace == null) {
            return null;
        }
        headers.keySet().removeIf(isOfTrace.negate());
        return headers;
    }

    /** The first format that is present decides. */
    private static @Nullable Predicate<String> namesOfSampledTrace(Map<String, List<String>> headers) {
        UnaryOperator<String> first =
                name -> headers.getOrDefault(name, List.of("")).get(0);
        if (headers.containsKey(JAEGER)) {
            return JAEGER_SAMPLED.matcher(first.apply(JAEGER)).matches()
                    ? name -> name.equals(JAEGER) || name.startsWith("Uberctx-")
                    : null;
        } else if (first.apply(B3_SAMPLED).equals("0")) {
            return null;
        } else if (first.apply(B3_SAMPLED).equals("1") || headers.containsKey(B3_TRACE)) {
            return B3_NAMES::contains;
        } else if (headers.containsKey(B3)) {
            return B3_DENIED.matcher(first.apply(B3)).matches() ? null : B3::equals;
        }
        return W3C_SAMPLED.matcher(first.apply(W3C)).matches() ? Set.of(W3C, "Tracestate")::contains : null;
    }

    /** As in HTTP: each word begins with its only capital letter. */
    private static String canonical(String name) {
        char[] letters = name.toLowerCase(Locale.ROOT).toCharArray();
        for (int i = 0; i < letters.length; i++) {
            if (i == 0 || letters[i - 1] == '-') {
                letters[i] = Character.toUpperCase(letters[i]);
            }
        }
        return new String(letters);
    }
}

package io.stanchion.chaos.profile;

import io.stanchion.chaos.cluster.ClusterVariant;
import io.stanchion.chaos.cluster.JvmProfile;
import io.stanchion.chaos.workload.DeliveryPath;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The statistics of a finished round. Written as a line of a table, so that the rounds of several runs can be summed.
 *
 * @param seconds the whole round, start and checks included
 * @param majorityKept whether the fault left a majority all the time
 * @param deliveredByPath deliveries, in the order of {@link DeliveryPath}
 * @param jetStreamRequests those that have succeeded
 * @param pausesMillis for each fault, the longest time without a publish acknowledgement until the cluster had
 *     recovered
 * @param findings the name of the checker, for each finding
 */
record RoundTotals(
        String nemesis,
        long seed,
        ClusterVariant variant,
        long seconds,
        boolean majorityKept,
        long published,
        long acknowledged,
        long unknown,
        long refused,
        List<Long> deliveredByPath,
        long redelivered,
        long jetStreamRequests,
        List<Long> pausesMillis,
        List<String> findings) {
    private static final String NOTHING = "-";

    RoundTotals {
        pausesMillis = List.copyOf(pausesMillis);
        findings = List.copyOf(findings);
    }

    long delivered() {
        return deliveredByPath.stream().mapToLong(Long::longValue).sum();
    }

    @SuppressWarnings("EnumOrdinal") // the list is a column of the table
    long delivered(DeliveryPath path) {
        return deliveredByPath.get(path.ordinal());
    }

    int faultCount() {
        return pausesMillis.size();
    }

    long findingsOf(String checker) {
        return findings.stream().filter(checker::equals).count();
    }

    String toLine() {
        return Stream.of(
                        nemesis,
                        seed,
                        variant.tls(),
                        variant.jvm(),
                        seconds,
                        majorityKept,
                        published,
                        acknowledged,
                        unknown,
                        refused,
                        join(deliveredByPath),
                        redelivered,
                        jetStreamRequests,
                        join(pausesMillis),
                        join(findings))
                .map(String::valueOf)
                .collect(Collectors.joining("\t"));
    }

    static RoundTotals parse(String line) {
        String[] fields = line.split("\t", -1);
        return new RoundTotals(
                fields[0],
                Long.parseLong(fields[1]),
                new ClusterVariant(Boolean.parseBoolean(fields[2]), JvmProfile.valueOf(fields[3])),
                Long.parseLong(fields[4]),
                Boolean.parseBoolean(fields[5]),
                Long.parseLong(fields[6]),
                Long.parseLong(fields[7]),
                Long.parseLong(fields[8]),
                Long.parseLong(fields[9]),
                split(fields[10]).map(Long::parseLong).toList(),
                Long.parseLong(fields[11]),
                Long.parseLong(fields[12]),
                split(fields[13]).map(Long::parseLong).toList(),
                split(fields[14]).toList());
    }

    private static String join(List<?> parts) {
        return parts.isEmpty() ? NOTHING : parts.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static Stream<String> split(String field) {
        return field.equals(NOTHING) ? Stream.empty() : Stream.of(field.split(",", -1));
    }
}

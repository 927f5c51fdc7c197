package io.stanchion.systemtests.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.matrix.Network.Layout;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;

/**
 * Sends the messages of each {@link Producer} through each {@link Sharing} and {@link Hop} to each {@link Receiver}, under each
 * {@link Disturbance}. What arrives and what is stored must be the same as with nats-server.
 */
@InSuite(Suite.REFERENCE)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class MatrixIT {
    @SeededTest
    void shouldDeliverAndStoreAsNatsServerDoesInOneClusterAndOverLeafLinks(long seed) throws IOException {
        compare(seed, "leaf", each -> !each.hop().carriesAllAccounts(), Layout.SINGLE, Layout.CLUSTER, Layout.MIXED);
    }

    @SeededTest
    void shouldDeliverAndStoreAsNatsServerDoesOverGateways(long seed) throws IOException {
        compare(seed, "gateway", each -> each.hop().isGateway(), Layout.SINGLE, Layout.CLUSTER);
    }

    @SeededTest
    void shouldDeliverPlainMessagesOverRoutesToANatsServer(long seed) throws IOException {
        compare(seed, "plain-route", each -> each.hop().isRoute(), Layout.PLAIN_MIXED);
    }

    @SeededTest
    void shouldDeliverPlainMessagesOverGatewaysToANatsServer(long seed) throws IOException {
        compare(seed, "plain-gateway", each -> each.hop().isGateway() && each.isPlain(), Layout.PLAIN_MIXED);
    }

    private static void compare(long seed, String name, Predicate<Case> part, Layout... candidates) throws IOException {
        Random random = new Random(seed);
        List<Disturbance> disturbances = new ArrayList<>(List.of(Disturbance.values()));
        Collections.shuffle(disturbances, random);
        List<Case> cases = System.getProperty("matrix.cases") == null && !candidates[0].isPlain()
                ? Case.select(random, Integer.getInteger("matrix.further", 80))
                : matching("matrix.cases", Case.all());
        cases = cases.stream().filter(part).toList();
        List<Layout> layouts = Stream.of(candidates)
                .filter(matching("matrix.layouts", List.of(Layout.values()))::contains)
                .toList();
        if (cases.isEmpty() || layouts.isEmpty()) {
            return;
        }
        try (Matrix matrix = new Matrix(cases, layouts)) {
            List<Comparison> comparisons = matrix.run(matching("matrix.disturbances", disturbances));
            Path directory = Files.createDirectories(Path.of("target", "matrix", name + "-" + seed));
            Files.write(directory.resolve("records.txt"), records(comparisons));
            List<String> differences = comparisons.stream()
                    .flatMap(Comparison::differences)
                    .sorted()
                    .toList();
            Files.write(directory.resolve("differences.txt"), differences);
            assertThat(differences)
                    .withFailMessage(
                            "%d differences in %d cases, see %s. Select a case with -Dmatrix.cases=NAME.%n%s",
                            differences.size(),
                            cases.size(),
                            directory.toAbsolutePath(),
                            String.join("\n", differences))
                    .isEmpty();
        }
    }

    private static <T> List<T> matching(String property, List<T> all) {
        Pattern pattern = Pattern.compile(System.getProperty(property, ".*"));
        List<T> matching = all.stream()
                .filter(each -> pattern.matcher(each.toString()).matches())
                .toList();
        assertThat(matching)
                .as("what -D%s selects; an example is %s", property, all.get(0))
                .isNotEmpty();
        return matching;
    }

    private static List<String> records(List<Comparison> comparisons) {
        return comparisons.stream()
                .flatMap(each -> Stream.of(each.reference(), each.ours()))
                .distinct()
                .flatMap(run -> run.observations().stream()
                        .map(seen -> "%s %s %s: %s %s"
                                .formatted(run.tested, run.network.layout, seen.kind(), seen.label(), seen.details())))
                .toList();
    }
}

package io.stanchion.systemtests.history;

import io.stanchion.systemtests.fixture.ComparedServer;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The same random JetStream histories on nats-server and on Stanchion. {@code -Dhistories.seconds=N} gives each test fresh seeds for that time. */
@InSuite(Suite.REFERENCE)
class RandomHistoriesIT {
    /** Dynamic tests have no timeout, so a search can take any time. */
    @TestFactory
    DynamicTest shouldBehaveLikeNatsServerOnOneNode() {
        return DynamicTest.dynamicTest("search", () -> search(JetStreamServer.Kind.SINGLE, 80));
    }

    @TestFactory
    DynamicTest shouldBehaveLikeNatsServerThroughAFollower() {
        return DynamicTest.dynamicTest("search", () -> search(JetStreamServer.Kind.FOLLOWER, 40));
    }

    private static void search(JetStreamServer.Kind kind, int count) throws Exception {
        try (ComparedServer reference = ComparedServer.start(JetStreamServer.Kind.REFERENCE, HistorySearch.accounts());
                ComparedServer ours = ComparedServer.start(kind, HistorySearch.accounts());
                HistorySearch search = new HistorySearch(reference, ours)) {
            List<HistorySearch.Finding> findings = search.search(seeds(count));
            String report = search.summary() + "\n\n"
                    + findings.stream().map(Object::toString).collect(Collectors.joining("\n"));
            Files.writeString(Path.of("target", "histories-" + kind.name().toLowerCase(Locale.ROOT) + ".txt"), report);
            if (!findings.isEmpty()) {
                throw Seeds.failure(RandomHistoriesIT.class, findings.get(0).seed(), new AssertionError(report));
            }
        }
    }

    private static LongStream seeds(int count) {
        Long seconds = Long.getLong("histories.seconds");
        if (seconds == null) {
            return Seeds.of(count);
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return LongStream.generate(Seeds::fresh).takeWhile(seed -> System.nanoTime() - deadline < 0);
    }
}

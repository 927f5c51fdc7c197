package io.stanchion.systemtests.history;

import io.stanchion.systemtests.fixture.ComparedServer;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The same random JetStream histories on nats-server and on Stanchion. {@code -Dhistories.seconds=N} gives each test fresh seeds for that time. */
@InSuite(Suite.REFERENCE)
class RandomHistoriesIT {
    private static final Logger log = LoggerFactory.getLogger(RandomHistoriesIT.class);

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
        Path path = Path.of("target", "histories-" + kind.name().toLowerCase(Locale.ROOT) + ".txt");
        try (PrintStream file = new PrintStream(Files.newOutputStream(path), true, StandardCharsets.UTF_8);
                ComparedServer reference =
                        ComparedServer.start(JetStreamServer.Kind.REFERENCE, HistorySearch.accounts());
                ComparedServer ours = ComparedServer.start(kind, HistorySearch.accounts());
                HistorySearch search = new HistorySearch(reference, ours, text -> print(file, text))) {
            List<HistorySearch.Finding> findings = search.search(seeds(count));
            print(file, search.summary() + "\n" + findings.size() + " findings");
            if (!findings.isEmpty()) {
                String report = findings.stream().map(Object::toString).collect(Collectors.joining("\n"));
                throw Seeds.failure(RandomHistoriesIT.class, findings.get(0).seed(), new AssertionError(report));
            }
        }
    }

    private static void print(PrintStream file, String text) {
        file.println(text);
        log.warn("random histories:\n{}", text);
    }

    private static LongStream seeds(int count) {
        Long seconds = Long.getLong("histories.seconds");
        if (seconds == null) {
            return Seeds.of(
                    count, 1553, 7034576373987664527L, 5321260497242897457L, 605063834626765367L, 2134919252545522310L);
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return LongStream.generate(Seeds::fresh).takeWhile(seed -> System.nanoTime() - deadline < 0);
    }
}

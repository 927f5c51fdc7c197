package io.stanchion.systemtests.history;

import io.stanchion.systemtests.fixture.ComparedServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs histories side by side, each in an account of its own, on two long-lived servers. Thread-safe. */
final class HistorySearch implements AutoCloseable {
    private static final int ACCOUNTS = 16;
    private static final Duration SETTLE_TIME = Duration.ofMillis(200);
    /** A mismatch is a finding if a second run shows it for this long. Otherwise, a server was only slow. */
    private static final Duration CONFIRMING_SETTLE_TIME = Duration.ofMillis(1_500);

    private static final Duration SHRINKING_MAX = Duration.ofSeconds(Long.getLong("histories.shrink.seconds", 120));

    private final ComparedServer reference;
    private final ComparedServer ours;
    private final ExecutorService threads = Executors.newFixedThreadPool(ACCOUNTS);
    /** The shortest history of each signature. */
    private final Map<String, Finding> findings = new ConcurrentSkipListMap<>();

    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();

    record Finding(long seed, List<Mismatch> mismatches) {
        List<Step> history() {
            return mismatches.get(0).history();
        }

        @Override
        public String toString() {
            return Stream.concat(
                            history().stream().map(Step::toString),
                            mismatches.stream().limit(5).map(mismatch -> "  -> " + mismatch))
                    .collect(Collectors.joining("\n", "# seed " + seed + "\n", "\n"));
        }
    }

    /** The settings that both servers need. */
    static String accounts() {
        return IntStream.range(0, ACCOUNTS)
                .mapToObj(i -> ComparedServer.account("u" + i, ""))
                .collect(Collectors.joining("", "accounts {\n", "}\n"));
    }

    HistorySearch(ComparedServer reference, ComparedServer ours) {
        this.reference = reference;
        this.ours = ours;
    }

    /** Returns all distinct findings, shrunk. */
    List<Finding> search(LongStream seeds) throws InterruptedException, ExecutionException {
        forEach(seeds.iterator(), this::trySeed);
        long deadline = System.nanoTime() + SHRINKING_MAX.toNanos();
        forEach(
                findings.entrySet().iterator(),
                (user, entry) -> Shrinker.shrink(entry.getValue().history(), history -> {
                    if (System.nanoTime() - deadline > 0) {
                        return false;
                    }
                    Replay.Result result = replay(user, history, SETTLE_TIME);
                    boolean fails = result.signature().equals(entry.getKey());
                    if (fails) {
                        findings.put(
                                entry.getKey(), new Finding(entry.getValue().seed(), result.mismatches()));
                    }
                    return fails;
                }));
        return List.copyOf(findings.values());
    }

    private void trySeed(String user, long seed) {
        List<Step> history = HistoryGenerator.historyOf(seed);
        Replay.Result result = replay(user, history, SETTLE_TIME);
        String signature = result.signature();
        if (!signature.isEmpty() && !findings.containsKey(signature)) {
            result = replay(user, history, CONFIRMING_SETTLE_TIME);
            if (!result.signature().equals(signature)) {
                counts.merge("not reproduced: " + signature, 1, Integer::sum);
            }
        }
        counts.merge("histories", 1, Integer::sum);
        counts.merge("steps", result.steps(), Integer::sum);
        result.excused().forEach(id -> counts.merge("intended: " + id, 1, Integer::sum));
        if (!result.mismatches().isEmpty()) {
            counts.merge("found: " + result.signature(), 1, Integer::sum);
            findings.merge(
                    result.signature(),
                    new Finding(seed, result.mismatches()),
                    (known, found) -> found.history().size() < known.history().size() ? found : known);
        }
    }

    /** How many histories and steps were compared, and how many histories had each result. */
    String summary() {
        return counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining("\n"));
    }

    private Replay.Result replay(String user, List<Step> history, Duration settleTime) {
        try (HistoryClient expected = new HistoryClient(reference.connect(user));
                HistoryClient actual = new HistoryClient(ours.connect(user))) {
            return new Replay(expected, actual, settleTime).run(history);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        } catch (IOException | RuntimeException | AssertionError e) {
            // A server that stops answering must not hide the other findings.
            return new Replay.Result(
                    0, Mismatch.between(history, Map.of(), Map.of(), Map.of("failure", e.toString())), Set.of());
        }
    }

    private <T> void forEach(Iterator<T> items, BiConsumer<String, T> action)
            throws InterruptedException, ExecutionException {
        List<Future<?>> workers = new ArrayList<>();
        for (int i = 0; i < ACCOUNTS; i++) {
            String user = "u" + i;
            workers.add(threads.submit(() -> {
                for (Optional<T> item = next(items); item.isPresent(); item = next(items)) {
                    action.accept(user, item.get());
                }
            }));
        }
        for (Future<?> worker : workers) {
            worker.get();
        }
    }

    private synchronized <T> Optional<T> next(Iterator<T> items) {
        return items.hasNext() ? Optional.of(items.next()) : Optional.empty();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

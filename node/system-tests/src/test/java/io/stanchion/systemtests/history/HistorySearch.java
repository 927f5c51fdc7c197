package io.stanchion.systemtests.history;

import io.stanchion.systemtests.fixture.ComparedServer;
import io.stanchion.systemtests.history.Replay.Pace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs histories side by side, each in an account of its own, on two long-lived servers. Thread-safe. */
final class HistorySearch implements AutoCloseable {
    private static final int ACCOUNTS = 32;
    /** For each finding. The other accounts continue to search meanwhile. */
    private static final Duration SHRINKING_MAX = Duration.ofSeconds(Long.getLong("histories.shrink.seconds", 120));

    private final ComparedServer reference;
    private final ComparedServer ours;
    private final ExecutorService threads = Executors.newFixedThreadPool(ACCOUNTS);
    private final Consumer<String> report;
    private final Set<String> signatures = ConcurrentHashMap.newKeySet();
    private final List<Finding> findings = new CopyOnWriteArrayList<>();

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

    /** @param report gets each finding as soon as it is shrunk, on any thread */
    HistorySearch(ComparedServer reference, ComparedServer ours, Consumer<String> report) {
        this.report = report;
        this.reference = reference;
        this.ours = ours;
    }

    /** Returns all distinct findings, shrunk. */
    List<Finding> search(LongStream seeds) throws InterruptedException, ExecutionException {
        forEach(seeds.iterator(), this::trySeed);
        return List.copyOf(findings);
    }

    /** A mismatch is a finding if the history has one at every pace. Only the first finding of a signature is shrunk. */
    private void trySeed(String user, long seed) {
        List<Step> history = HistoryGenerator.historyOf(seed);
        Replay.Result result = replay(user, history, Pace.FAST);
        for (Pace pace : List.of(Pace.SLOW, Pace.SLOWEST)) {
            String signature = result.signature();
            if (!signature.isEmpty() && (pace == Pace.SLOW || !signatures.contains(signature))) {
                result = replay(user, history, pace);
                if (!result.signature().equals(signature)) {
                    counts.merge("not reproduced: " + signature, 1, Integer::sum);
                }
            }
        }
        counts.merge("histories", 1, Integer::sum);
        counts.merge("steps", result.steps(), Integer::sum);
        result.excused().forEach(id -> counts.merge("intended: " + id, 1, Integer::sum));
        if (result.mismatches().isEmpty()) {
            return;
        }
        counts.merge("found: " + result.signature(), 1, Integer::sum);
        if (signatures.add(result.signature())) {
            Finding finding = new Finding(seed, shrink(user, result).mismatches());
            findings.add(finding);
            report.accept(finding.toString());
        } else {
            report.accept("# seed " + seed + " again: " + result.signature() + "\n");
        }
    }

    /** Returns the whole history if a late server has misled the shrinking. */
    private Replay.Result shrink(String user, Replay.Result found) {
        long deadline = System.nanoTime() + SHRINKING_MAX.toNanos();
        List<Step> shortest = Shrinker.shrink(
                found.mismatches().get(0).history(),
                history -> System.nanoTime() - deadline < 0
                        && replay(user, history, Pace.FAST).signature().equals(found.signature()));
        Replay.Result shrunk = replay(user, shortest, Pace.SLOW);
        return shrunk.signature().equals(found.signature()) ? shrunk : found;
    }

    /** How many histories and steps were compared, and how many histories had each result. */
    String summary() {
        return counts.entrySet().stream()
                .sorted(Comparator.comparing(count -> !count.getKey().contains(":")))
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining("\n"));
    }

    private Replay.Result replay(String user, List<Step> history, Pace pace) {
        Duration replyTimeout = pace.settleTime.plusSeconds(1);
        try (HistoryClient expected = new HistoryClient(reference.connect(user), replyTimeout);
                HistoryClient actual = new HistoryClient(ours.connect(user), replyTimeout)) {
            return new Replay(expected, actual, pace).run(history);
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

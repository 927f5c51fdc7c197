package io.stanchion.systemtests.matrix;

import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.matrix.Network.Layout;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;

/**
 * Runs cases on nats-server and on Stanchion in lockstep, so that all cases share each wait, reload and leader change. Used by one test thread.
 *
 * <p>A step ends when a {@link Marker} has crossed each link, both servers have shown the same, and several round trips through each log have brought
 * nothing new. All three take longer on a busy machine. Only the whole records are compared, so a late message of a stream is no difference.
 */
final class Matrix implements AutoCloseable {
    private static final int THREADS = 32;
    private static final int QUIET_ROUNDS = 6;
    private static final Duration ROUND_INTERVAL = Duration.ofMillis(40);

    /** nats-server serves a pull without interest for two seconds, and checks the interest behind a gateway every second. */
    private static final Duration INTEREST_DELAY = Duration.ofSeconds(2);

    /** How long a step waits for a missing message. */
    private static final Duration MESSAGE_TIMEOUT = Duration.ofSeconds(Long.getLong("matrix.timeout.seconds", 20));

    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final List<Network> networks = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private final List<Comparison> comparisons = new ArrayList<>();

    /** The comparisons in which no message has timed out yet. */
    private final List<Comparison> awaited = new ArrayList<>();

    interface Step {
        void apply(Run run) throws IOException;
    }

    Matrix(List<Case> cases, List<Layout> layouts) {
        List<Run> references = addRuns(layouts.get(0).isPlain() ? Layout.PLAIN_REFERENCE : Layout.REFERENCE, cases);
        for (Layout layout : layouts) {
            for (Run ours : addRuns(layout, cases.stream().filter(layout::runs).toList())) {
                comparisons.add(new Comparison(references.get(cases.indexOf(ours.tested)), ours));
            }
        }
        awaited.addAll(comparisons);
    }

    private List<Run> addRuns(Layout layout, List<Case> cases) {
        if (cases.isEmpty()) {
            return List.of();
        }
        Network network = new Network(layout, cases);
        List<Run> added = cases.stream().map(each -> new Run(each, network)).toList();
        networks.add(network);
        runs.addAll(added);
        return added;
    }

    List<Comparison> run(List<Disturbance> disturbances) {
        change(Network::start);
        step("start", Run::start);
        step("join", Run::join);
        produce("first");
        disturbances.forEach(disturbance -> disturbance.apply(this));
        produce("last");
        attempt(runs, "inspect", Run::inspect);
        settle(Duration.ZERO, Run::inspect);
        return comparisons;
    }

    void produce(String label) {
        step("produce " + label, run -> run.produce(label));
    }

    /** Starts a change, and produces before it is over. The other cases do not produce. */
    void produceDuring(ThrowingConsumer<Network> change, String label, Predicate<Case> cases) {
        inParallel(networks, network -> {
            CompletableFuture<Void> changed = CompletableFuture.runAsync(() -> change.accept(network), threads);
            attempt(
                    runs.stream()
                            .filter(run -> run.network == network && cases.test(run.tested))
                            .toList(),
                    "produce " + label,
                    run -> run.produce(label));
            changed.join();
        });
        settle(Duration.ZERO, run -> {});
    }

    void killLeaders() {
        inParallel(networks, Network::killLeader);
    }

    void step(String name, Step step) {
        attempt(runs, name, step);
        settle(Duration.ZERO, run -> {});
    }

    /** A step whose effect nats-server may notice only by a timer. */
    void changeInterest(String name, Step step) {
        attempt(runs, name, step);
        settle(INTEREST_DELAY, run -> {});
    }

    private void attempt(List<Run> some, String name, Step step) {
        inParallel(some, run -> run.attempt(name, () -> step.apply(run)));
    }

    void change(ThrowingConsumer<Network> change) {
        inParallel(networks, change);
        settle(Duration.ZERO, run -> {});
    }

    /** @param catchUp is repeated for both runs of a comparison while one is behind */
    private void settle(Duration delay, Step catchUp) {
        inParallel(networks, Network::awaitMarkers);
        runs.forEach(run -> run.attempt("send markers", run::sendMarkers));
        long deadline = System.nanoTime() + MESSAGE_TIMEOUT.toNanos();
        AtomicInteger quietRounds = new AtomicInteger();
        await().forever()
                .pollInSameThread()
                .pollDelay(delay)
                .pollInterval(ROUND_INTERVAL)
                .until(() -> {
                    int before = observationCount();
                    inParallel(networks, Network::roundTrip);
                    runs.forEach(run -> run.attempt("receive", run::poll));
                    List<Comparison> behind =
                            awaited.stream().filter(Comparison::isBehind).toList();
                    attempt(
                            behind.stream()
                                    .flatMap(each -> Stream.of(each.reference(), each.ours()))
                                    .distinct()
                                    .toList(),
                            "catch up",
                            catchUp);
                    List<Run> unmarked =
                            runs.stream().filter(Run::awaitsMarkers).toList();
                    quietRounds.set(unmarked.isEmpty() && observationCount() == before ? quietRounds.get() + 1 : 0);
                    if (System.nanoTime() - deadline > 0) {
                        awaited.removeAll(behind);
                        attempt(unmarked, "await markers", run -> {
                            throw new IOException("the link carries no messages");
                        });
                    }
                    return behind.isEmpty() && quietRounds.get() >= QUIET_ROUNDS;
                });
    }

    private int observationCount() {
        return runs.stream().mapToInt(run -> run.observations().size()).sum();
    }

    private <T> void inParallel(List<T> all, ThrowingConsumer<T> action) {
        CompletableFuture.allOf(all.stream()
                        .map(each -> CompletableFuture.runAsync(() -> action.accept(each), threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    @Override
    public void close() {
        try {
            inParallel(runs, Run::disconnect);
            inParallel(networks, Network::close);
        } finally {
            threads.shutdownNow();
        }
    }
}

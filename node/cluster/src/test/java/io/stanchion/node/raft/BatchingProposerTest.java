package io.stanchion.node.raft;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.limit.LimitCounters;
import io.stanchion.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The gateway's end of the log, against a simulated cluster that fails in all possible ways. */
class BatchingProposerTest {
    private static final int SEEDS = 400;
    private static final int THREADS = 3;
    private static final int MESSAGES = 5_000;

    @Test
    void shouldApplyEverythingOnceAndInOrderAndAnswerItOnceWhateverHappens() {
        long[] seeds = Seeds.of(SEEDS).toArray();
        long leaderChanges = 0;
        long repeats = 0;
        long lostEntries = 0;
        long refused = 0;
        long noOps = 0;
        for (long seed : seeds) {
            LogSimulation life = run(seed);
            leaderChanges += life.cluster.leaderChanges;
            repeats += life.cluster.repeats;
            lostEntries += life.cluster.lostEntries;
            refused += life.refused();
            noOps += life.cluster.noOps;
        }
        if (seeds.length == 1) {
            return; // a repeated seed need not cover every case
        }
        assertThat(leaderChanges).as("changes of leaders").isPositive();
        assertThat(repeats).as("batches sent again").isPositive();
        assertThat(lostEntries).as("entries lost with a leader").isPositive();
        assertThat(refused).as("items refused").isPositive();
        assertThat(noOps).as("batches emptied").isPositive();
    }

    /** Here the log has its own thread, and must be woken whenever there is something to do. */
    @Test
    void shouldKeepTheOrderOfEveryThreadThatAppends() throws Exception {
        AppliedLog machine = new AppliedLog();
        AtomicReference<Throwable> fault = new AtomicReference<>();
        ExecutorService leader = Executors.newSingleThreadExecutor();
        BatchSubmitter submitter = new BatchSubmitter() {
            @Override
            public boolean knowsLeader() {
                return true;
            }

            @Override
            public CompletableFuture<Answer> submit(ByteString batch) {
                return CompletableFuture.supplyAsync(() -> new Answer.Applied(machine.apply(1, batch)), leader);
            }
        };
        try (BatchingProposer log = new BatchingProposer(
                "a",
                new TestIncarnation(1),
                BatchSettings.DEFAULTS,
                submitter,
                System::nanoTime,
                (what, cause) -> fault.set(cause),
                new LimitCounters())) {
            log.start();
            CountDownLatch answers = new CountDownLatch(THREADS * MESSAGES);
            log.append(ReplicatedLog.NO_CHANNEL, Commands.openSession("me"), reply -> {});
            List<CompletableFuture<Void>> threads = new ArrayList<>();
            for (int thread = 0; thread < THREADS; thread++) {
                String channel = "orders." + thread;
                threads.add(CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < MESSAGES; i++) {
                        log.publish(new TestPublication(channel, "me", channel + " " + i, answers::countDown));
                    }
                }));
            }
            threads.forEach(CompletableFuture::join);
            assertThat(answers.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("answered")
                    .isTrue();
        } finally {
            leader.shutdown();
        }
        assertThat(fault).hasNullValue();
        assertThat(leader.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        for (int thread = 0; thread < THREADS; thread++) {
            String channel = "orders." + thread;
            assertThat(machine.stored.stream().filter(text -> text.startsWith(channel + " ")))
                    .containsExactlyElementsOf(IntStream.range(0, MESSAGES)
                            .mapToObj(i -> channel + " " + i)
                            .toList());
        }
    }

    private static LogSimulation run(long seed) {
        try {
            LogSimulation life = new LogSimulation(seed);
            life.run();
            return life;
        } catch (AssertionError | RuntimeException e) {
            throw Seeds.failure(BatchingProposerTest.class, seed, e);
        }
    }
}

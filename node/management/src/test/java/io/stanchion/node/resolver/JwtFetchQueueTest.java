package io.stanchion.node.resolver;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JwtFetchQueueTest {
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> fetched = new CopyOnWriteArrayList<>();
    private final Semaphore answers = new Semaphore(0);
    private final LimitCounters limits = new LimitCounters();
    private final JwtFetchQueue queue = new JwtFetchQueue(this::fetch, TIMEOUT, nanos::get, limits);

    private String fetch(String key) {
        fetched.add(key);
        answers.acquireUninterruptibly();
        return "no " + key;
    }

    @AfterEach
    void answerAll() {
        answers.release(1_000);
    }

    private void occupyAllThreads() {
        for (int i = 0; i < JwtFetchQueue.FETCHES_MAX; i++) {
            var unused = queue.tryFetch("busy" + i, "attacker");
        }
        await().until(() -> fetched.size() == JwtFetchQueue.FETCHES_MAX);
        fetched.clear();
    }

    @Test
    void shouldFetchOtherAccountsWhileManyLoginsWaitForOne() {
        for (int i = 0; i < 2 * JwtFetchQueue.FETCHES_MAX; i++) {
            var unused = queue.tryFetch("slow", "client");
        }

        var unused = queue.tryFetch("A", "client");

        await().untilAsserted(() -> assertThat(fetched).containsExactlyInAnyOrder("slow", "A"));
    }

    @Test
    void shouldShareAFetchAndRememberItsResultBriefly() {
        List<CompletableFuture<String>> logins =
                Stream.generate(() -> queue.tryFetch("A", "client")).limit(20).toList();
        answerAll();

        assertThat(logins).allSatisfy(login -> assertThat(login.join()).isEqualTo("no A"));
        assertThat(fetched).containsExactly("A");

        nanos.addAndGet(JwtFetchQueue.RESULT_NANOS);
        queue.tryFetch("A", "client").join();
        assertThat(fetched).containsExactly("A", "A");
    }

    @Test
    void shouldLetAddressesTakeTurns() {
        occupyAllThreads();
        for (int i = 0; i < 100; i++) {
            var unused = queue.tryFetch("guess" + i, "attacker");
        }
        var unused = queue.tryFetch("A", "client");

        answers.release();
        await().until(() -> fetched.size() == 1);
        answers.release();

        await().untilAsserted(() -> assertThat(fetched).containsExactly("A", "guess0"));
    }

    @Test
    void shouldForgetALoginThatNoLongerWaits() {
        occupyAllThreads();
        queue.tryFetch("abandoned", "client").cancel(false);
        var unused = queue.tryFetch("A", "client");

        answers.release();

        await().untilAsserted(() -> assertThat(fetched).containsExactly("A"));
    }

    @Test
    void shouldFailALoginWhoseFetchDoesNotEnd() {
        JwtFetchQueue impatient = new JwtFetchQueue(this::fetch, Duration.ofMillis(1), nanos::get, limits);

        assertThat(impatient.tryFetch("A", "client").join()).contains("has not answered in time");
        await().until(() -> limits.count(Limit.ACCOUNT_FETCH) == 1);
    }
}

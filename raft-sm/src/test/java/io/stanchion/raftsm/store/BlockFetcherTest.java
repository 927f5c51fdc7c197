package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.limits.TierPolicy;
import io.stanchion.raftsm.ratis.CorruptionClassifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each message is an object of its own. */
class BlockFetcherTest {
    private static final int MESSAGES = 20;

    private Tiering cluster;
    private RunStore runs;
    private long channel;

    @BeforeEach
    void offload(@TempDir Path directory) throws Exception {
        cluster = new Tiering(directory, 1, Encryption.off(), new TierPolicy.Local(0, 1));
        for (int i = 0; i < MESSAGES; i++) {
            ByteString record = ByteString.copyFromUtf8("x".repeat(Tiering.OBJECT_BYTES));
            cluster.apply(Tiering.append("orders", List.of(record)).build());
        }
        cluster.offload();
        cluster.leader().flush();
        channel = cluster.leader().state().channel("orders").id();
        runs = cluster.leader().store().runs();
        runs.fetchFrom(cluster.new FaultyStorage());
    }

    @AfterEach
    void close() throws IOException {
        cluster.close();
    }

    @Test
    void shouldStopAtTheFirstMessageThatIsNotCachedAndKnowItsTime() {
        fetch(1);
        List<Long> found = new ArrayList<>();

        NotFetchedException miss = assertThrows(
                NotFetchedException.class,
                () -> runs.read(channel, 1, MESSAGES, (sequence, nanos, record) -> found.add(sequence)));

        assertThat(found).containsExactly(1L);
        assertThat(miss.sequence()).isEqualTo(2);
        assertThat(runs.timestampOf(channel, 9))
                .isEqualTo(runs.runAt(channel, 9).timestampNanos());
        await().untilAsserted(() -> assertThat(runs.fetchStats().blocks()).isEqualTo(1));
    }

    @Test
    void shouldReadAheadAfterTwoConsecutiveBlocks() {
        fetch(1);
        fetch(2);

        await().until(() -> runs.fetchStats().blocks() == 6);
        assertThat(Runs.read(runs, channel, 1, 6)).hasSize(6);
    }

    @Test
    void shouldRepeatADownloadWithWrongBytesAndReportNoCorruption() {
        cluster.returnsWrongBytes = true;
        NotFetchedException miss = missAt(1);

        await().untilAsserted(() -> {
            assertThat(miss.awaitUnlessFailing("", "")).isFalse();
            assertThat(miss).hasMessageContaining("wrong bytes");
        });
        assertThat(CorruptionClassifier.isCorruption(miss)).isFalse();
        cluster.returnsWrongBytes = false;
        await().until(() -> miss.await("", ""));
        await().untilAsserted(() -> assertThat(runs.fetchStats().waitMillis()).isZero());
    }

    @Test
    void shouldServeAnotherAccountAndWakeReadersWhileDownloadsHang() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        AtomicInteger requests = new AtomicInteger();
        AtomicInteger woken = new AtomicInteger();
        cluster.beforeStep = () -> {
            if (requests.incrementAndGet() <= 6) {
                answer.join();
            }
        };
        try {
            for (long sequence = 1; sequence <= 12; sequence++) {
                missAt(sequence).fetch("busy", sequence, woken::incrementAndGet);
            }
            await().until(() -> requests.get() == 6);

            fetch(15);
            await().until(() -> woken.get() == 12);
            assertThat(requests).hasValue(7);
        } finally {
            answer.complete(null);
        }
    }

    private void fetch(long sequence) {
        assertThat(Runs.read(WaitingReader.offline(runs), channel, sequence, sequence))
                .hasSize(1);
    }

    private NotFetchedException missAt(long sequence) {
        return assertThrows(NotFetchedException.class, () -> runs.requireFetched(channel, sequence));
    }
}

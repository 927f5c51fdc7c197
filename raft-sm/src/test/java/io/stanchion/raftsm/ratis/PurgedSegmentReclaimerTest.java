package io.stanchion.raftsm.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PurgedSegmentReclaimerTest {
    @TempDir
    private Path directory;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<Void> mayClose = new CompletableFuture<>();
    private final PurgedSegmentReclaimer purged = new PurgedSegmentReclaimer(thread);

    @BeforeEach
    void start() {
        thread.execute(mayClose::join);
        purged.start(directory);
    }

    @AfterEach
    void stop() {
        mayClose.complete(null);
        purged.close();
    }

    @Test
    void shouldKeepOnlyThePurgedSegmentsOpenAndOnlyForAWhile() throws IOException {
        for (String name : List.of("log_0-9", "log_10-19", "log_20-29", "log_inprogress_30", "raft-meta")) {
            Files.createFile(directory.resolve(name));
        }
        purged.beforePurge(19);
        assertThat(purged.openCount()).isEqualTo(2);

        mayClose.complete(null);
        await().atMost(Timeouts.TIMEOUT).until(() -> purged.openCount() == 0);
    }

    @Test
    void shouldBoundTheOpenFilesAndCloseThemAtTheEnd() throws IOException {
        for (int i = 0; i <= PurgedSegmentReclaimer.OPEN_MAX; i++) {
            Files.createFile(directory.resolve("log_" + i + "-" + i));
        }
        purged.beforePurge(Long.MAX_VALUE);
        assertThat(purged.openCount()).isEqualTo(PurgedSegmentReclaimer.OPEN_MAX);

        purged.close();
        purged.beforePurge(Long.MAX_VALUE);
        assertThat(purged.openCount()).isZero();
    }
}

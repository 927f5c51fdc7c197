package io.stanchion.chaos.cluster;

import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs {@code stanchion prepare} before the first integration test of this module. That takes about 25 s, and halves the CPU time of each start
 * of a node. A suite without tests in this module does not pay for it. Nor does the gate, which starts too few nodes to gain from it.
 * JUnit loads this class as a service.
 */
public final class StartupCacheExtension implements BeforeAllCallback {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final AtomicBoolean PREPARED = new AtomicBoolean();

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        if (Suite.selected().equals(Optional.of(Suite.GATE)) || PREPARED.getAndSet(true)) {
            return;
        }
        try (ChildProcess prepare =
                new ChildProcess(new ProcessBuilder(Installation.launcher().toString(), "prepare"))) {
            prepare.awaitExit(0, LIMIT);
        } catch (AssertionError e) {
            // Some JVMs cannot record a cache, and nodes also start without one.
            context.publishReportEntry("no startup cache", e.toString());
        }
    }
}

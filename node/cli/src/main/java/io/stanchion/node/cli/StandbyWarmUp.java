package io.stanchion.node.cli;

import io.stanchion.embedded.Stanchion;
import io.stanchion.node.cli.logging.MutedThreads;
import io.stanchion.node.storage.MemoryStore;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the JVM of a standby for its takeover. Most of a start is spent loading and linking classes, so the standby runs a private node
 * with a client while it has time. That node has a temporary directory, and a loopback port that needs a random token. It logs nothing,
 * because scripts would take its lines for those of a takeover.
 */
final class StandbyWarmUp {
    private static final Logger log = LoggerFactory.getLogger(StandbyWarmUp.class);
    private static final String CLUSTER = "warm-up";
    private static final int MESSAGES = 100;

    /** The second start recovers the data of the first one, as a takeover does. */
    private static final int STARTS = 2;

    private StandbyWarmUp() {}

    /** Returns at once. A takeover does not wait for the warm-up, and does not depend on it. */
    static void begin() {
        Threads.startDaemon("standby-warm-up", StandbyWarmUp::run);
    }

    private static void run() {
        try (MutedThreads muted = MutedThreads.begin();
                MemoryStore store = MemoryStore.create()) {
            for (int i = 0; i < STARTS; i++) {
                runNode(store.directory().resolve(CLUSTER)); // where commands do not look for a node
            }
        } catch (IOException | InterruptedException | TimeoutException | RuntimeException e) {
            log.warn("STREAM: ft: the standby could not warm up, so a takeover will be slower: {}", e.toString());
            return;
        }
        log.info("STREAM: ft: the standby is warmed up");
    }

    private static void runNode(Path directory) throws IOException, InterruptedException, TimeoutException {
        String token = UUID.randomUUID().toString();
        try (Stanchion node = Stanchion.builder()
                        .config("authorization { token: \"" + token + "\" }")
                        .clusterId(CLUSTER)
                        .dataDirectory(directory)
                        .start();
                StanTrainingClient client = StanTrainingClient.connect(node.clientPort(), token, CLUSTER)) {
            client.work(MESSAGES);
        }
    }
}

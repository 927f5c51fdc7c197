package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.sql.TemporaryCache;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process does not wait until its node is taken apart. What the next start needs has to be there all the same. */
@InSuite(Suite.OPERATIONS)
class ProcessExitIT {

    @TempDir
    private Path directory;

    private final RecordingNodeEvents recordingNodeEvents = new RecordingNodeEvents();

    @Test
    void shouldFlushTheDatabaseBeforeTheProcessMayEnd() throws Exception {
        StanchionNode node = StanchionNode.start(config(), new TemporaryCache(), recordingNodeEvents);
        await().until(() -> node.notReadyReason().isEmpty());

        node.closeForExit();

        try (Store database = Store.open(
                directory,
                StoreSettings.defaults(),
                Encryption.off(),
                failure -> recordingNodeEvents.onFault("database", failure))) {
            assertThat(database.position()).isNotEqualTo(LogPosition.NONE);
        }
        assertThat(recordingNodeEvents.seen()).isEmpty();
    }

    private NodeConfig config() throws Exception {
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION)
                        .load("-a", "127.0.0.1", "-p", "-1", "-cid", "end-of-process", "-dir", directory.toString()))
                .config();
    }
}

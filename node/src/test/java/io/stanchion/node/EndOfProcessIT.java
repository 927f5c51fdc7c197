package io.stanchion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.config.ConfigLoader;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.Program;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process does not wait until its node is taken apart. What the next start needs has to be there all the same. */
class EndOfProcessIT {

    @TempDir
    private Path folder;

    private final Faults faults = new Faults();

    @Test
    void shouldFlushTheDatabaseBeforeTheProcessMayEnd() throws Exception {
        StanchionNode node = StanchionNode.start(config(), faults);
        await().until(() -> node.unfitReason().isEmpty());

        node.end();

        try (Store database = Store.open(
                folder, StoreSettings.defaults(), Encryption.off(), failure -> faults.onFault("database", failure))) {
            assertThat(database.position()).isNotEqualTo(LogPosition.NONE);
        }
        assertThat(faults.seen()).isEmpty();
    }

    private NodeConfig config() throws Exception {
        return ((ConfigLoader.Run) new ConfigLoader(Program.STANCHION)
                        .load("-a", "127.0.0.1", "-p", "-1", "-cid", "end-of-process", "-dir", folder.toString()))
                .config();
    }
}

package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.config.TieredStorageConfig;
import io.stanchion.node.remote.RemoteStorages;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.remote.RemoteStorage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TieredObjectsCheckTest {
    @Test
    void shouldNameAMissingOrTruncatedObject(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), "tiered_storage { url: '" + directory + "' }");
        TieredStorageConfig config = BackupCommand.load(file.toString()).tieredStorage();
        ObjectId id = new ObjectId(1, 2, 3);
        List<Tiers.RecordedObject> objects = List.of(new Tiers.RecordedObject(id, 10, true, 0));
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);

        try (RemoteStorage storage = RemoteStorages.open(config.storage())) {
            assertThatThrownBy(() -> TieredObjectsCheck.run(objects, config, out))
                    .hasMessageContaining(id.key());
            storage.put(id.key(), new byte[9]);
            assertThatThrownBy(() -> TieredObjectsCheck.run(objects, config, out))
                    .hasMessageContaining(id.key());
            storage.put(id.key(), new byte[10]);
            TieredObjectsCheck.run(objects, config, out);
        }

        assertThat(text.toString()).contains("not in the backup", "all these objects are in " + directory);
    }
}

package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.SpaceReclaimer.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

class SpaceReclaimerTest {
    private static final StoreSettings SETTINGS = StoreSettings.defaults();
    private static final long STORED_BYTES = 1L << 30;

    @TempDir
    private Path directory;

    private Database database;
    private StoreWriter writer;
    private SpaceReclaimer reclaimer;
    private long freeBytes;

    @BeforeEach
    void open() throws IOException, RocksDBException {
        database = Database.open(directory, SETTINGS, Encryption.off());
        RunStore runs = new RunStore(database, SETTINGS);
        writer = new StoreWriter(database, runs, new Trimmer(database, runs, 1), LogPosition.NONE, fault -> {});
        reclaimer = new SpaceReclaimer(database, writer, SETTINGS, STORED_BYTES, () -> freeBytes, () -> false);
    }

    @AfterEach
    void close() {
        reclaimer.close();
        writer.close();
        database.close();
    }

    private List<String> tables() {
        return database.tables().stream().map(LiveFileMetaData::fileName).toList();
    }

    @Test
    void shouldHurryTheWriterAfterAPurgeButNotUnderSteadyTrimming() {
        long trimmed = SETTINGS.reclaimBytesMin();
        assertThat(reclaimer.isBehind(new Usage(STORED_BYTES, trimmed, 0))).isFalse();
        assertThat(reclaimer.isBehind(new Usage(STORED_BYTES - trimmed, trimmed, 0)))
                .isTrue();
    }

    @Test
    void shouldRewriteTheMessagesTableOnlyIfTheDiskHasRoomForThat() throws RocksDBException {
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(database.messages(), TableKeys.run(1, 1), new byte[100]);
            database.write(batch);
        }
        database.flush();
        List<String> before = tables();

        freeBytes = database.tableBytes(database.messages());
        reclaimer.onSubmitted(new Usage(STORED_BYTES, STORED_BYTES, 0));
        reclaimer.reclaim();
        assertThat(tables()).containsAll(before);

        freeBytes = STORED_BYTES;
        reclaimer.onSubmitted(new Usage(STORED_BYTES, 2 * STORED_BYTES, 0));
        reclaimer.reclaim();
        assertThat(before).anyMatch(table -> !tables().contains(table));
    }
}

package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

class RangeDeletesTest {
    @ParameterizedTest
    @CsvSource({"1, 1000", "1, 1024", "2, 0"})
    void shouldSeekBackToTheKeyAfterARangeWithoutPassingTheDeletedKeys(
            long channel, long first, @TempDir Path directory) throws RocksDBException {
        NativeLibrary.load();
        byte[] kept = TableKeys.run(channel, first);
        try (RocksDB rocks = RocksDB.open(directory.toString());
                WriteBatch batch = new WriteBatch();
                WriteOptions options = new WriteOptions()) {
            for (long sequence = 1; sequence < 1000; sequence++) {
                batch.put(TableKeys.run(1, sequence), new byte[0]);
            }
            batch.put(kept, new byte[0]);
            RangeDeletes.add(batch, rocks.getDefaultColumnFamily(), TableKeys.channelStart(1), kept);
            rocks.write(options, batch);

            try (RocksIterator rows = rocks.newIterator();
                    PerfContext counters = rocks.getPerfContext()) {
                rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
                counters.reset();
                rows.seekForPrev(kept);
                assertThat(counters.getPrevOnMemtableCount()).isBetween(1L, 3L);
                assertThat(rows.key()).isEqualTo(kept);
                rows.seekToFirst();
                assertThat(rows.key()).isEqualTo(kept);
            }
        }
    }
}

package io.stanchion.raftsm.store;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The heap and the disk space that very many keys and overwrites take. */
@InSuite(Suite.RESOURCES)
class LargeBucketTest extends BucketFixture {
    private static final Logger log = LoggerFactory.getLogger(LargeBucketTest.class);
    private static final long MIB = 1 << 20;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldKeepAMillionKeysOffTheHeapAndNotGrowWithOverwrites() throws IOException {
        int keys = 1_000_000;
        int run = 500;
        try (StoredReplica replica = openBucket(StoreSettings.defaults())) {
            long heapBefore = heapBytes();
            measure(
                    "new keys",
                    keys,
                    replica,
                    () -> IntStream.range(0, keys / run)
                            .forEach(i -> put(replica, IntStream.range(i * run, (i + 1) * run), 100)));
            long filled = diskBytes(directory.toFile());
            measure(
                    "random overwrites",
                    keys / 2,
                    replica,
                    () -> IntStream.range(0, keys / 2 / run)
                            .forEach(i -> put(replica, random.ints(run, 1, keys), 100)));
            assertThat(heapBytes() - heapBefore).isLessThan(120 * MIB);
            long id = replica.id();
            measure(
                    "random gets",
                    20_000,
                    replica,
                    () -> random.ints(20_000, 0, keys)
                            .forEach(key -> assertThat(
                                            replica.reader().last(id, SubjectFilter.of("s.bucket.key" + key)))
                                    .isNotNull()));
            measure(
                    "listed keys",
                    keys,
                    replica,
                    () -> assertThat(replica.reader()
                                    .<long[]>readSnapshot(
                                            id,
                                            content -> StoredReplica.lastPerSubject(
                                                    content, SubjectFilter.of("s.bucket.>"))))
                            .hasSize(keys));

            assertThat(Objects.requireNonNull(replica.reader().info(ACCOUNT, NAME))
                            .getState()
                            .getFirstSeq())
                    .isOne();
            await().atMost(Duration.ofMinutes(1)).until(() -> diskBytes(directory.toFile()) < 2 * filled);
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldGiveBackTheDiskSpaceOfEndlessOverwritesBehindAnOldKey() throws IOException {
        try (StoredReplica replica = openBucket(StoreSettings.defaults())) {
            put(replica, IntStream.of(-1), 10);
            measure(
                    "overwrites of 1 kB",
                    300_000,
                    replica,
                    () -> IntStream.range(0, 3_000).forEach(i -> put(replica, random.ints(100, 0, 10_000), 1_000)));

            await().atMost(Duration.ofMinutes(1)).until(() -> diskBytes(directory.toFile()) < 80 * MIB);
            log.info("{} MB on disk for 10 MB of values", diskBytes(directory.toFile()) / MIB);
        }
    }

    private void measure(String what, int count, StoredReplica replica, Runnable work) throws IOException {
        long begin = System.nanoTime();
        long cpuBegin = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        work.run();
        replica.flush();
        log.info(
                "{}: {}/s, {} ns of this thread each; heap {} MB, disk {} MB",
                what,
                count * 1_000_000_000L / (System.nanoTime() - begin),
                (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpuBegin) / count,
                heapBytes() / MIB,
                diskBytes(directory.toFile()) / MIB);
    }

    private static long heapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** The store may delete files meanwhile. */
    private static long diskBytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(LargeBucketTest::diskBytes).sum();
    }
}

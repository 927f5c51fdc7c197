package io.stanchion.raftsm.store.stream;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.Upload;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import io.stanchion.raftsm.store.codec.CorruptMessageException;
import io.stanchion.testkit.Soak;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class StreamStorageTest {
    private static final Logger log = LoggerFactory.getLogger(StreamStorageTest.class);
    private static final StoreSettings NOTHING_IN_MEMORY = new StoreSettings(0, 64 << 10, 0, 1 << 20, 1 << 20, 50);
    private static final long MIB = 1 << 20;

    @TempDir
    Path directory;

    private final Random random = new Random(1);

    private StoredReplica openBucket(StoreSettings settings) throws IOException {
        StoredReplica replica = new StoredReplica(directory, settings, Encryption.off());
        replica.apply(StreamCommands.create(
                StreamCommands.config().setMaxMsgsPerSubject(1).setDiscard(StreamConfig.Discard.NEW)));
        return replica;
    }

    /** Cannot be compressed much. */
    private String value(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes).substring(0, length);
    }

    private void put(StoredReplica replica, IntStream keys, int valueBytes) {
        List<Message> run = keys.mapToObj(key -> Message.of("s.bucket.key" + key, value(valueBytes)))
                .toList();
        assertThat(replica.apply(StreamCommands.publish(run)).getStream().getExceptionsList())
                .isEmpty();
    }

    private static List<Long> writtenSequences(StoredReplica replica) throws IOException {
        replica.flush();
        List<Long> found = new ArrayList<>();
        replica.store()
                .runs()
                .read(replica.id(), 1, Long.MAX_VALUE, (sequence, timestampNanos, record) -> found.add(sequence));
        return found;
    }

    @Test
    void shouldDeleteAndShrinkTheRunsOfOverwrittenKeysBehindAnOldKey() throws IOException {
        try (StoredReplica replica = openBucket(NOTHING_IN_MEMORY)) {
            put(replica, IntStream.of(-1), 300);
            put(replica, IntStream.range(0, 20), 300);
            replica.flush();
            for (int round = 0; round < 50; round++) {
                put(replica, IntStream.range(1, 20), 300);
            }

            assertThat(writtenSequences(replica)).hasSize(21).startsWith(1L, 2L);
            assertThat(replica.reader().message(replica.id(), 2))
                    .extracting(found -> found.getData().size())
                    .isEqualTo(300);
        }
    }

    @Test
    void shouldTellADeletedMessageFromALostOne() throws IOException {
        try (StoredReplica replica = openBucket(NOTHING_IN_MEMORY)) {
            put(replica, IntStream.of(0, 1, 2, 3), 10);
            put(replica, IntStream.of(0, 2), 10);

            replica.reader().requireDeleted(replica.id(), 1, 1);
            replica.reader().requireDeleted(replica.id(), 3, 3);
            assertThatThrownBy(() -> replica.reader().requireDeleted(replica.id(), 3, 4))
                    .isInstanceOf(CorruptMessageException.class)
                    .hasMessageStartingWith("message 4 ");
        }
    }

    @Test
    void shouldStoreALargeMessageAndDeleteItsChunksWithIt() throws IOException {
        try (StoredReplica replica = openBucket(NOTHING_IN_MEMORY)) {
            put(replica, IntStream.of(0), 1);
            ByteString data = StreamCommands.utf8(value(Upload.CHUNK_BYTES + 7));
            Upload upload = Upload.of(data.size());
            replica.apply(upload.chunk(0, data.substring(0, Upload.CHUNK_BYTES)));
            replica.apply(upload.chunk(Upload.CHUNK_BYTES, data.substring(Upload.CHUNK_BYTES)));
            long before = Store.storedBytes(replica.state());
            Message head = new Message("s.large", "NATS/1.0\r\n\r\n", "", PublishConditions.getDefaultInstance());
            replica.apply(StreamCommands.publish(List.of(head)).toBuilder()
                    .setUpload(upload.toProto())
                    .build());
            replica.flush();
            replica.crashAndRestart(
                    Collections.nCopies((int) replica.store().position().index(), Batch.getDefaultInstance()));

            StoredMessage read =
                    Objects.requireNonNull(replica.reader().last(replica.id(), SubjectFilter.of("s.large")));
            assertThat(read.getData()).isEqualTo(data);
            assertThat(read.getHeaders().toStringUtf8()).isEqualTo(head.headers());
            assertThat(Store.storedBytes(replica.state()) - before).isEqualTo(34 + 7 + 12 + data.size());

            replica.apply(StreamCommands.deleteMessage(read.getSequence()));
            assertThat(replica.state().largeMessages().all()).isEmpty();
        }
    }

    @Test
    void shouldAnswerFromOneMomentOnAReadViewWhileApplyContinues() throws IOException {
        try (StoredReplica replica = openBucket(NOTHING_IN_MEMORY)) {
            put(replica, IntStream.range(0, 300), 10);
            replica.flush();
            put(replica, IntStream.range(250, 400), 10);

            long[] lasts = replica.reader().readSnapshot(replica.id(), content -> {
                CompletableFuture.runAsync(() -> {
                            replica.apply(StreamCommands.purge(PurgeProto.newBuilder()));
                            for (int i = 0; i < 3; i++) {
                                put(replica, IntStream.range(0, 300), 200); // makes the store write
                            }
                        })
                        .join();
                return StoredReplica.lastPerSubject(content, SubjectFilter.of("s.bucket.*"));
            });

            assertThat(lasts)
                    .containsExactly(LongStream.concat(LongStream.rangeClosed(1, 250), LongStream.rangeClosed(301, 450))
                            .toArray());
        }
    }

    @Test
    void shouldAlwaysFindAKeyThatIsBeingOverwritten() throws IOException {
        try (StoredReplica replica = openBucket(NOTHING_IN_MEMORY)) {
            put(replica, IntStream.range(0, 40), 200);
            AtomicBoolean isWriting = new AtomicBoolean(true);
            CompletableFuture<Void> reading = CompletableFuture.runAsync(() -> {
                for (int i = 0; isWriting.get(); i++) {
                    assertThat(replica.reader().last(replica.id(), SubjectFilter.of("s.bucket.key" + i % 40)))
                            .isNotNull();
                }
            });
            try {
                for (int round = 0; round < 300; round++) {
                    put(replica, random.ints(16, 0, 40), 200);
                }
            } finally {
                isWriting.set(false);
                reading.join();
            }
        }
    }

    @Test
    @Soak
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
    @Soak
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
                : Arrays.stream(children)
                        .mapToLong(StreamStorageTest::diskBytes)
                        .sum();
    }
}

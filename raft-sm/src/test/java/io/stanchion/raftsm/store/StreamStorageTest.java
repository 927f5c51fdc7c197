package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.BatchQuery;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.model.WorkBudget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class StreamStorageTest extends BucketFixture {
    private static final StoreSettings NOTHING_IN_MEMORY = new StoreSettings(0, 64 << 10, 0, 1 << 20, 1 << 20, 50);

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
    void shouldFinishLongSearchesForAKeyThatIsOverwrittenDuringEach() throws IOException {
        try (StoredReplica replica = openBucket(NOTHING_IN_MEMORY)) {
            put(replica, IntStream.of(7), 10);
            for (int i = 10; i < 3_000; i += 10) {
                put(replica, IntStream.range(i, i + 10), 10);
            }
            AtomicInteger rows = new AtomicInteger();
            StreamReader reader = replica.reader().until(() -> {
                if (rows.incrementAndGet() % 200 == 0) {
                    put(replica, IntStream.of(7), 10);
                    assertThatCode(replica::flush).doesNotThrowAnyException();
                }
                return rows.get() > 10_000;
            });
            MessageQuery multiLast = MessageQuery.newBuilder()
                    .setBatch(BatchQuery.newBuilder()
                            .addMultiLast("*.*.key7")
                            .setMaxMessages(9)
                            .setMaxBytes(999))
                    .build();

            assertThat(reader.last(replica.id(), SubjectFilter.of("*.*.key7")))
                    .isEqualTo(replica.reader().last(replica.id(), SubjectFilter.of("s.bucket.key7")));
            assertThat(reader.next(replica.id(), SubjectFilter.of("*.*.key7"), 1))
                    .isEqualTo(replica.reader().last(replica.id(), SubjectFilter.of("s.bucket.key7")));
            assertThat(reader.batch(replica.id(), multiLast, 0).getBatch().getMessagesList())
                    .containsExactly(replica.reader().last(replica.id(), SubjectFilter.of("s.bucket.key7")));
        }
    }

    private static StoredMessage cached(StoredReplica replica, String subject) {
        return replica.reader().lastIfCached(StreamCommands.ACCOUNT, StreamCommands.NAME, StreamCommands.utf8(subject));
    }

    @Test
    void shouldFindOnlyTheLatestValueOfAKeyInTheCaches() throws IOException {
        try (StoredReplica replica = openBucket(StoreSettings.defaults())) {
            put(replica, IntStream.of(0, 1, 2), 10);
            put(replica, IntStream.of(0), 10);
            replica.apply(StreamCommands.deleteMessage(2));

            assertThat(cached(replica, "s.bucket.key0"))
                    .isNotNull()
                    .isEqualTo(replica.reader().message(replica.id(), 4));
            assertThat(cached(replica, "s.bucket.key1")).isNull();
            assertThat(cached(replica, "s.bucket.*")).isNull();
        }
    }

    @Test
    void shouldNotReadTheCachesInTheMiddleOfAnEntry() throws IOException {
        try (StoredReplica replica = openBucket(StoreSettings.defaults())) {
            put(replica, IntStream.of(0), 10);
            replica.store().changing().lock();
            try {
                assertThat(cached(replica, "s.bucket.key0")).isNull();
                assertThat(CompletableFuture.supplyAsync(() -> cached(replica, "s.bucket.key0"))
                                .join())
                        .isNull();
            } finally {
                replica.store().changing().unlock();
            }
        }
    }

    @Test
    void shouldLetApplyPassAllWaitingReadersButOne() throws IOException {
        try (StoredReplica replica = openBucket(StoreSettings.defaults())) {
            long id = replica.id();
            Lock changing = replica.store().changing();
            List<String> order = new CopyOnWriteArrayList<>();
            Runnable read = () -> replica.reader().read(id, content -> order.add("read"));
            Runnable apply = () -> holding(changing, () -> replica.reader().read(id, content -> order.add("apply")));
            List<Thread> threads = List.of(new Thread(read), new Thread(read), new Thread(read), new Thread(apply));

            holding(
                    changing,
                    () -> threads.forEach(thread -> {
                        thread.start();
                        await().until(() -> thread.getState() == Thread.State.WAITING);
                    }));

            await().until(() -> threads.stream().noneMatch(Thread::isAlive));
            assertThat(order).containsExactly("read", "apply", "read", "read");
        }
    }

    private static void holding(Lock lock, Runnable task) {
        lock.lock();
        try {
            task.run();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void shouldLeaveAValueOnTheDiskToTheFullRead() throws IOException {
        try (StoredReplica replica = openBucket(NOTHING_IN_MEMORY)) {
            put(replica, IntStream.of(0), 10);
            replica.flush();

            assertThat(cached(replica, "s.bucket.key0")).isNull();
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
            ByteString data = StreamCommands.utf8(value(LargeMessageUpload.CHUNK_BYTES + 7));
            LargeMessageUpload upload = LargeMessageUpload.of(data.size());
            replica.apply(upload.chunk(0, data.substring(0, LargeMessageUpload.CHUNK_BYTES)));
            replica.apply(upload.chunk(LargeMessageUpload.CHUNK_BYTES, data.substring(LargeMessageUpload.CHUNK_BYTES)));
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
    void shouldReadEachSubjectOnceForAThousandFiltersAndStopWhenInterrupted() throws IOException {
        try (StoredReplica replica = openBucket(NOTHING_IN_MEMORY)) {
            put(replica, IntStream.range(0, 300), 10);
            SubjectFilter filter = SubjectFilter.of(
                    IntStream.range(0, 1_000).mapToObj(i -> "*.*.f" + i).toList());
            AtomicInteger steps = new AtomicInteger(); // the patterns, the subjects, and the seeks of a skip scan
            WorkBudget work = WorkBudget.until(() -> steps.incrementAndGet() > 1_000 + 300 + 4);

            assertThat(replica.reader()
                            .<List<Long>>readSnapshot(
                                    replica.id(),
                                    content -> List.copyOf(content.lastPerSubjectUpTo(filter, 300, 1, work)
                                            .keySet())))
                    .isEmpty();
            assertThatThrownBy(() ->
                            replica.reader().readSnapshot(replica.id(), content -> content.count(filter, 2, work)))
                    .isInstanceOf(CancellationException.class);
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
    void shouldStepOverTheTombstonesOfAPurgeOnlyOnce() throws IOException, RocksDBException {
        CommandProto search = StreamCommands.publish(List.of(Message.of("s.keep", "")
                .with(PublishConditions.newBuilder()
                        .setExpectedSubject("s.bucket.*")
                        .setExpectedLastSubjectSequence(7))));
        // The counters belong to the thread, so any database shows them.
        try (StoredReplica replica = openBucket(StoreSettings.defaults());
                RocksDB any = RocksDB.open(directory.resolve("any").toString());
                PerfContext counters = any.getPerfContext()) {
            for (int i = 0; i < 10; i++) {
                replica.apply(StreamCommands.publish(List.of(Message.of("s.keep" + i, ""))));
            }
            put(replica, IntStream.range(0, 1_000), 1);
            replica.flush();
            replica.apply(StreamCommands.purge(PurgeProto.newBuilder().setFilter("s.bucket.*")));
            replica.flush();
            replica.flush();
            any.setPerfLevel(PerfLevel.ENABLE_COUNT);
            counters.reset();

            for (int i = 0; i < 10; i++) {
                replica.apply(search);
            }

            assertThat(counters.getInternalDeleteSkippedCount()).isBetween(1_000L, 1_500L);
        }
    }
}

package io.stanchion.raftsm.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ImportMessagesProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.PurgeChannelProto;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.ratis.CorruptionClassifier;
import io.stanchion.testkit.Timeouts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs that are stored in blob files: how they are read, checked and copied, and when their disk space is freed. */
class LargeRunsTest {
    private static final int FILE_BYTES = 256 << 10;
    private static final int MESSAGE_BYTES = 8 << 10;
    private static final StoreSettings SETTINGS = new StoreSettings(0, 1 << 20, 0, FILE_BYTES, 1 << 20, 10_000);

    @TempDir
    private Path directory;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, List<ByteString>> published = new HashMap<>();
    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private Encryption encryption = Encryption.off();
    private Store store;
    private long index;

    @BeforeEach
    void start() throws IOException {
        open();
        apply(CommandProto.newBuilder()
                .setOpenSession(OpenSessionProto.newBuilder().setClientId("alice"))
                .build());
    }

    @AfterEach
    void stop() {
        store.close();
        assertThat(faults).isEmpty();
    }

    private void open() throws IOException {
        store = Store.open(directory, SETTINGS, encryption, faults::add);
    }

    private void apply(CommandProto... commands) {
        index++;
        Batch batch = Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(1)
                .setNumber(index)
                .setTimeNanos(index)
                .addAllCommands(List.of(commands))
                .build();
        BatchApplier.apply(1, index, batch, store.machine());
        store.applied(store.machine(), new LogPosition(1, index), batch.getSerializedSize());
    }

    private ByteString message(int bytes) {
        byte[] payload = new byte[bytes];
        random.nextBytes(payload);
        return ByteString.copyFrom(payload);
    }

    private void publish(String channel, int messages, int bytes) {
        for (int i = 0; i < messages; i++) {
            ByteString message = message(bytes);
            published.computeIfAbsent(channel, name -> new ArrayList<>()).add(message);
            apply(CommandProto.newBuilder()
                    .setAppend(AppendProto.newBuilder()
                            .setChannel(channel)
                            .addPublishers(PublisherProto.newBuilder()
                                    .setClientId("alice")
                                    .setCount(1))
                            .setRecords(Runs.records(List.of(message))))
                    .build());
        }
    }

    /** Every blob file gets messages of both channels. */
    private void publishFastAndSlow() throws IOException {
        for (int i = 0; i < 12; i++) {
            publish("fast", 7, MESSAGE_BYTES);
            publish("slow", 1, MESSAGE_BYTES);
        }
        store.flush(store.machine());
    }

    private void purge(String channel) {
        apply(CommandProto.newBuilder()
                .setPurgeChannel(PurgeChannelProto.newBuilder().setChannel(channel))
                .build());
    }

    private long idOf(String name) {
        Channel channel = store.machine().channel(name);
        return Objects.requireNonNull(channel).id();
    }

    private List<ByteString> read(String channel) {
        return Runs.read(store.runs(), idOf(channel), 1, Long.MAX_VALUE).stream()
                .map(Runs.Read::record)
                .toList();
    }

    private static List<File> blobFiles(Path database) {
        return List.of(database.toFile().listFiles((parent, name) -> name.endsWith(".blob")));
    }

    private long blobBytes() {
        return blobFiles(directory.resolve("db")).stream()
                .mapToLong(File::length)
                .sum();
    }

    @Test
    void shouldKeepOnlyLargeRunsInBlobFilesAndReadAllInOrder() throws IOException {
        for (int i = 0; i < 20; i++) {
            publish("orders", i % 3, MESSAGE_BYTES);
            publish("orders", 5, 500);
        }
        store.close(store.machine());
        open();

        assertThat(read("orders")).isEqualTo(published.get("orders"));
        assertThat(blobBytes()).isBetween(19L * MESSAGE_BYTES, 20L * MESSAGE_BYTES);
    }

    @Test
    void shouldTrimWithoutReadingABlob() throws IOException {
        publish("orders", 4, MESSAGE_BYTES);
        store.close(store.machine());
        for (File file : blobFiles(directory.resolve("db"))) {
            Damage.FLIPPED_BIT.to(file.toPath());
        }
        open();
        purge("orders");

        assertThat(store.machine().totals().bytes()).isZero();
    }

    @Test
    void shouldFreeTheDiskOfAnIdleNodeThoughASlowChannelSharesEachFile() throws IOException {
        publishFastAndSlow();
        assertThat(blobBytes()).isGreaterThan(96L * MESSAGE_BYTES);
        purge("fast");

        await().atMost(Timeouts.TIMEOUT).until(() -> blobBytes() < 26L * MESSAGE_BYTES);
        assertThat(read("slow")).isEqualTo(published.get("slow"));
    }

    @Test
    void shouldFreeWhatAnEarlierProcessHasTrimmed() throws Exception {
        publish("orders", 40, MESSAGE_BYTES);
        store.flush(store.machine());
        purge("orders");
        store.close(store.machine());
        open();
        store.reclaimSpace();

        assertThat(blobBytes()).isZero();
    }

    /** The runs before a small gap are deleted at the next flush, those before a large one at once. */
    @ParameterizedTest
    @ValueSource(longs = {8, 20_000})
    void shouldKeepOnlyWhatFollowsTheSequencesThatAnImportSkipsWithinOneWrite(long next) throws Exception {
        apply(importOf(1, message(8 * MESSAGE_BYTES)));
        store.flush(store.machine());
        ByteString kept = message(MESSAGE_BYTES);
        CommandProto skip = CommandProto.newBuilder()
                .setImportMessages(
                        ImportMessagesProto.newBuilder().setChannel("orders").setDeletedBefore(next))
                .build();
        apply(importOf(2, message(8 * MESSAGE_BYTES)), skip, importOf(next, kept));

        assertThat(read("orders")).containsExactly(kept);
        store.close(store.machine());
        open();
        store.reclaimSpace();

        assertThat(store.runs().first(idOf("orders"))).isEqualTo(next);
        assertThat(read("orders")).containsExactly(kept);
        assertThat(store.machine().totals().bytes())
                .isEqualTo(Runs.records(List.of(kept)).size());
        assertThat(blobBytes()).isBetween((long) MESSAGE_BYTES, 2L * MESSAGE_BYTES);
        purge("orders");
        assertThat(store.machine().totals().bytes()).isZero();
    }

    private static CommandProto importOf(long sequence, ByteString message) {
        return CommandProto.newBuilder()
                .setImportMessages(ImportMessagesProto.newBuilder()
                        .setChannel("orders")
                        .setFirstSequence(sequence)
                        .addTimestamps(0)
                        .setRecords(Runs.records(List.of(message))))
                .build();
    }

    @Test
    void shouldCopyNoBlobsWhileACheckpointHoldsTheirFiles() throws Exception {
        publishFastAndSlow();
        try (Checkpoint checkpoint = store.newBackupCheckpoint()) {
            purge("fast");
            store.reclaimSpace();
            assertThat(blobFiles(checkpoint.directory()).stream().map(File::getName))
                    .containsAll(blobFiles(directory.resolve("db")).stream()
                            .map(File::getName)
                            .toList());
            OfflineDatabaseReader.readAll(checkpoint.directory(), encryption);
        }
        store.reclaimSpace();
        assertThat(blobBytes()).isLessThan(26L * MESSAGE_BYTES);
    }

    @Test
    void shouldEncryptBlobs() throws Exception {
        store.close();
        Directories.delete(directory.resolve("db"));
        encryption = Encryption.with(DataKey.derive("a passphrase", "orders", Aead.AES, 1));
        index = 0;
        start();
        publish("orders", 1, MESSAGE_BYTES);
        store.flush(store.machine());

        byte[] stored =
                Files.readAllBytes(blobFiles(directory.resolve("db")).get(0).toPath());
        String part = published.get("orders").get(0).substring(100, 132).toString(ISO_8859_1);
        assertThat(new String(stored, ISO_8859_1)).doesNotContain(part);
        assertThat(read("orders")).isEqualTo(published.get("orders"));
        store.scrub(bytes -> {});
    }

    @Test
    void shouldScrubAllBlobsAndFindDamageThatHappensWhileTheDatabaseIsOpen() throws Exception {
        publish("orders", 3, 600_000);
        publish("bills", 3, MESSAGE_BYTES);
        store.flush(store.machine());
        AtomicLong read = new AtomicLong();
        store.scrub(read::addAndGet);
        assertThat(read.get()).isBetween(1_820_000L, 1_900_000L);

        Damage.FLIPPED_BIT.to(
                Collections.max(blobFiles(directory.resolve("db"))).toPath());
        assertThatThrownBy(() -> store.scrub(bytes -> {})).isInstanceOf(CorruptMessageException.class);
    }

    @Test
    void shouldNotOpenWithoutOneOfItsBlobFiles() throws IOException {
        publish("orders", 1, MESSAGE_BYTES);
        store.close(store.machine());
        Path lost = blobFiles(directory.resolve("db")).get(0).toPath();
        Files.delete(lost);

        assertThatThrownBy(this::open).isInstanceOf(CorruptStoreException.class).hasMessageContaining(lost.toString());
    }

    @Test
    void shouldNotOpenWithATruncatedBlobFile() throws IOException {
        publish("orders", 1, MESSAGE_BYTES);
        store.close(store.machine());
        Damage.TRUNCATED.to(blobFiles(directory.resolve("db")).get(0).toPath());

        assertThatThrownBy(this::open).isInstanceOf(CorruptStoreException.class).hasMessageContaining("truncated");
    }

    @Test
    void shouldReportABlobFileThatIsLostWhileTheDatabaseIsOpenAsCorruption() throws IOException {
        publish("orders", 1, MESSAGE_BYTES);
        store.close(store.machine());
        open();
        Files.delete(blobFiles(directory.resolve("db")).get(0).toPath());

        assertThatThrownBy(() -> read("orders")).isInstanceOf(CorruptMessageException.class);
    }

    private enum Damage {
        FLIPPED_BIT,
        TRUNCATED,
        EMPTY,
        ZEROED;

        void to(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            switch (this) {
                case FLIPPED_BIT -> Files.write(file, bytes);
                case TRUNCATED -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
                case EMPTY -> Files.write(file, new byte[0]);
                case ZEROED -> Files.write(file, new byte[bytes.length]);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportADamagedBlobFileAsCorruption(Damage damage) throws IOException {
        publish("orders", 3, MESSAGE_BYTES);
        store.close(store.machine());
        damage.to(blobFiles(directory.resolve("db")).get(0).toPath());

        assertThatThrownBy(() -> OfflineDatabaseReader.readAll(directory.resolve("db"), encryption))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> {
                    open();
                    read("orders");
                })
                .matches(CorruptionClassifier::isCorruption);
    }
}

package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.DecryptionException;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.cipher.Plaintext;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChangeSet.PutRun;
import io.stanchion.raftsm.model.row.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

class EncryptedStoreTest {
    private static final DataKey KEY = DataKey.derive("a passphrase", "orders", Aead.AES, 1);
    private static final Encryption ENCRYPTED = Encryption.with(KEY);
    private static final Encryption OTHER =
            Encryption.with(DataKey.derive("another passphrase", "orders", Aead.AES, 1));
    private static final int ENTRIES = 200;

    @TempDir
    private Path directory;

    private Store open(Encryption encryption) throws IOException {
        StoreSettings nothingInMemory = new StoreSettings(0, 10_000, 0, 1 << 16, 1 << 20, 100);
        return Store.open(directory, nothingInMemory, encryption, fault -> {
            throw new AssertionError(fault);
        });
    }

    private Digest write(Encryption encryption) throws IOException {
        Workload workload = new Workload(1, 0, 300);
        Store store = open(encryption);
        MachineState state = store.machine();
        while (workload.index() < ENTRIES) {
            var batch = workload.next();
            BatchApplier.apply(1, workload.index(), batch, state);
            store.applied(state, new LogPosition(1, workload.index()), batch.getSerializedSize());
        }
        store.close(state);
        return state.digest();
    }

    private static List<ByteString> messages(Store store, long channelId) {
        List<ByteString> found = new ArrayList<>();
        store.runs().read(channelId, 1, Long.MAX_VALUE, (sequence, time, record) -> found.add(record));
        return found;
    }

    private static List<ByteString> expected(String channel) {
        Workload workload = new Workload(1, 0, 300);
        while (workload.index() < ENTRIES) {
            workload.next();
        }
        return workload.published(channel);
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindEverythingAgainWithEitherCipherAfterwards(Aead aead) throws IOException {
        Digest digest = write(ENCRYPTED);
        Store store = open(Encryption.with(KEY.with(aead)));
        MachineState state = store.machine();
        assertThat(state.digest()).isEqualTo(digest);
        for (var channel : state.channels()) {
            assertThat(messages(store, channel.id())).isEqualTo(expected(channel.name()));
        }
        store.close(state);
    }

    @Test
    void shouldCountTheBytesOfARunAsIfItWereNotEncrypted() {
        PutRun run = Runs.of(7, 1, 5, 10);
        for (StorageCodec codec : List.of(new PlainCodec(), new EncryptedCodec(KEY))) {
            ByteBuffer value = ByteBuffer.allocate(codec.length(run));
            codec.write(run, value);
            byte[] bytes = new byte[value.remaining()];
            value.get(bytes);
            assertThat(codec.header(1, bytes, bytes.length).bytes())
                    .isEqualTo(run.records().size());
            assertThat(codec.read(7, 1, bytes)).isEqualTo(run);
        }
    }

    @Test
    void shouldLeaveNoNameInAnyFile() throws IOException {
        write(Encryption.off());
        assertThat(Plaintext.find(directory, "alice", "orders"))
                .as("what is found without it")
                .isNotEmpty();
        Directories.delete(directory.resolve("db"));

        write(ENCRYPTED);
        Store store = open(ENCRYPTED);
        Checkpoint checkpoint = store.newCheckpoint();
        assertThat(Plaintext.find(directory, "alice", "orders", "bills", "mail"))
                .isEmpty();
        checkpoint.close();
        store.close();
    }

    @Test
    void shouldFindAChangedByteInARun() {
        SplittableRandom random = new SplittableRandom(1);
        StorageCodec codec = new EncryptedCodec(KEY);
        PutRun run = Runs.of(7, 1, 5, 10);
        ByteBuffer value = ByteBuffer.allocate(codec.length(run));
        codec.write(run, value);
        for (int i = 0; i < 300; i++) {
            byte[] corrupt = value.array().clone();
            int at = random.nextInt(corrupt.length);
            if (at < Long.BYTES + Integer.BYTES || at >= RunValue.HEADER_LENGTH) { // between them is nothing
                corrupt[at] ^= (byte) (1 << random.nextInt(8));
                assertThatThrownBy(() -> codec.read(7, 1, corrupt)).isInstanceOf(CorruptMessageException.class);
            }
        }
        assertThatThrownBy(() -> codec.read(7, 2, value.array())).isInstanceOf(CorruptMessageException.class);
        assertThatThrownBy(() -> codec.read(8, 1, value.array())).isInstanceOf(CorruptMessageException.class);
    }

    @Test
    void shouldRefuseRowsThatWereChangedOrMovedToAnotherKey() throws Exception {
        write(ENCRYPTED);
        ChangeSet.Row session = new ChangeSet.Row(
                ChangeSet.Table.SESSIONS, ByteString.copyFromUtf8("alice"), ByteString.copyFromUtf8("not a record"));
        StorageCodec codec = new EncryptedCodec(KEY);
        byte[] key = codec.key(session.table(), session.key());
        byte[] elsewhere = codec.key(session.table(), ByteString.copyFromUtf8("bob"));
        byte[] value = codec.value(session.table(), elsewhere, session.key(), session.value());

        overwrite(session.table(), key, value);
        assertThatThrownBy(() -> open(ENCRYPTED))
                .isInstanceOf(DecryptionException.class)
                .hasMessage("a row of SESSIONS is corrupt, or not where it belongs");
    }

    private void overwrite(ChangeSet.Table table, byte[] key, byte[] value) throws IOException, RocksDBException {
        Database database = Database.open(directory.resolve("db"), StoreSettings.defaults(), ENCRYPTED);
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(database.family(table), key, value);
            database.write(batch);
            database.flush();
        } finally {
            database.close();
        }
    }

    @Test
    void shouldRefuseAnotherKeyAndNoKeyAndLeaveTheDataAsItIs() throws IOException {
        Digest digest = write(ENCRYPTED);
        assertThatThrownBy(() -> open(OTHER))
                .isInstanceOf(DecryptionException.class)
                .hasMessageContaining("is encrypted with another key than this node's");
        assertThatThrownBy(() -> open(Encryption.off()))
                .isInstanceOf(DecryptionException.class)
                .hasMessageContaining("is encrypted: encryption key required");
        Store store = open(ENCRYPTED);
        assertThat(store.machine().digest()).isEqualTo(digest);
        store.close();
    }

    @Test
    void shouldNotEncryptADatabaseThatIsNot() throws IOException {
        write(Encryption.off());
        assertThatThrownBy(() -> open(ENCRYPTED))
                .isInstanceOf(DecryptionException.class)
                .hasMessageContaining("is not encrypted, but this node encrypts");
    }

    @Test
    void shouldNotAcceptACheckpointOfAnotherKey() throws IOException {
        write(OTHER);
        CheckpointStaging area =
                new CheckpointStaging(directory.resolve("none"), directory.resolve("install"), ENCRYPTED);
        Directories.delete(area.newIncoming());
        Files.move(directory.resolve("db"), directory.resolve("install").resolve("incoming"));
        assertThatThrownBy(() -> area.accept(new LogPosition(1, ENTRIES), 1))
                .isInstanceOf(DecryptionException.class)
                .hasMessageContaining("is encrypted with another key than this node's");
    }
}

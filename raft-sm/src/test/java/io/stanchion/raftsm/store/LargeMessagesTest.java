package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConfigureProto;
import io.stanchion.proto.command.DeleteChannelProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.row.ChunkedData;
import io.stanchion.raftsm.model.row.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeMessagesTest {
    private static final ByteString FIRST = data(1, (1 << 20) + 1);
    private static final ByteString SECOND = data(2, 5 * LargeMessageUpload.CHUNK_BYTES);

    @TempDir
    private Path directory;

    private Encryption encryption = Encryption.off();
    private Store store;
    private long index;
    private long nanos = 1;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                directory, new StoreSettings(4000, 10_000, 1000, 1 << 20, 1 << 20, 100), encryption, fault -> {
                    throw new AssertionError(fault);
                });
    }

    @AfterEach
    void close() throws IOException {
        store.close(store.machine());
    }

    @Test
    void shouldStoreInterleavedUploadsInTheOrderInWhichTheyEnd() throws IOException {
        List<CommandProto> first = upload(1, "orders", FIRST);
        List<CommandProto> second = upload(2, "orders", SECOND);
        for (int i = 0; i < first.size(); i++) {
            apply(second.get(i));
            apply(first.get(i));
            restart();
        }

        assertThat(stored("orders")).containsExactly(SECOND, FIRST);
        assertThat(store.machine().totals().bytes()).isBetween(size(FIRST, SECOND), size(FIRST, SECOND) + 64);
    }

    @Test
    void shouldRefuseAMessageOfWhichAChunkIsMissing() throws IOException {
        for (int missing : List.of(0, 2, 4)) {
            List<CommandProto> commands = upload(missing, "orders", FIRST);
            commands.remove(missing);

            assertThat(applyAll(commands).getRefusal().getCode()).isEqualTo(Refusal.Code.OVERLOADED);
            assertThat(dataIds()).isEmpty();
            assertThat(store.machine().channel("orders")).isNull();
        }
    }

    @Test
    void shouldDeleteTheChunksOfAMessageThatALimitDeletes() throws IOException {
        configure(SettingsProto.newBuilder().setMaxBytes(2 << 20));
        applyAll(upload(1, "orders", FIRST));
        long firstId = dataIds().get(0);
        applyAll(upload(2, "orders", SECOND));
        restart();

        assertThat(stored("orders")).containsExactly(SECOND);
        assertThat(store.machine().totals().bytes()).isBetween(size(SECOND), size(SECOND) + 32);
        assertThat(chunksOnDisk(firstId)).isEmpty();
    }

    @Test
    void shouldKeepSharedChunksUntilTheLastMessageIsDeleted() throws IOException {
        applyAll(upload(1, "orders", FIRST));
        long id = dataIds().get(0);
        apply(append("dead", new LargeMessageReference(id, FIRST.size(), ByteString.EMPTY).toRun())
                .build());
        delete("orders");
        restart();
        assertThat(stored("dead")).containsExactly(FIRST);
        assertThat(chunksOnDisk(id)).hasSize(5);

        delete("dead");
        assertThat(store.machine().budget().bytes()).isZero();
        restart();
        assertThat(chunksOnDisk(id)).isEmpty();
    }

    @Test
    void shouldDeleteAnAbandonedUploadWhenAnotherBegins() throws IOException {
        apply(upload(1, "orders", FIRST).get(0));
        long abandoned = dataIds().get(0);
        nanos += 301_000_000_000L;
        applyAll(upload(2, "orders", SECOND));

        assertThat(dataIds()).hasSize(1).doesNotContain(abandoned);
    }

    @Test
    void shouldRefuseALargeMessageBeyondTheMemoryBudget() throws IOException {
        applyAll(upload(1, "orders", FIRST));
        configure(SettingsProto.newBuilder().setMaxMemoryBytes(1));

        assertThat(applyAll(upload(2, "orders", SECOND)).getRefusal().getCode()).isEqualTo(Refusal.Code.MEMORY_LIMIT);
        assertThat(dataIds()).hasSize(1);
    }

    @Test
    void shouldStoreAnUploadedBatchOnlyAtItsCommitInSpiteOfARestart() throws IOException {
        assertBatchIsStoredAtItsCommit();
    }

    @Test
    void shouldStoreAnUploadedBatchWhoseChunksAreEncrypted(@TempDir Path empty) throws IOException {
        close();
        directory = empty;
        encryption = Encryption.with(DataKey.derive("a passphrase", "orders", Aead.AES, 1));
        open();

        assertBatchIsStoredAtItsCommit();
    }

    private void assertBatchIsStoredAtItsCommit() throws IOException {
        apply(StreamCommands.create(StreamCommands.config().setAllowAtomic(true)));
        List<ByteString> messages = List.of(data(3, 10), FIRST, SECOND, data(4, 300_000), data(5, 1));
        List<CommandProto> commands = uploadBatch(recordsOf(messages));
        applyAll(commands.subList(0, 4));
        restart();
        applyAll(commands.subList(4, 8));
        assertThat(storedInStream()).isEmpty();

        apply(commands.subList(8, commands.size()).toArray(CommandProto[]::new));
        restart();

        assertThat(storedInStream()).isEqualTo(messages);
        assertThat(dataIds()).hasSize(2);
        apply(StreamCommands.deleteMessage(2));
        assertThat(dataIds()).hasSize(1);
    }

    @Test
    void shouldKeepNothingOfAnUploadedBatchThatIsIncompleteMalformedOrRefused() throws IOException {
        apply(StreamCommands.create(StreamCommands.config().setAllowAtomic(true).setMaxMsgSize(FIRST.size())));
        List<CommandProto> incomplete = uploadBatch(recordsOf(List.of(FIRST)));
        incomplete.remove(2);

        assertThat(applyAll(incomplete).getRefusal().getCode()).isEqualTo(Refusal.Code.OVERLOADED);
        assertThat(applyAll(uploadBatch(FIRST)).getRefusal().getCode()).isEqualTo(Refusal.Code.INVALID_COMMAND);
        assertThat(applyAll(uploadBatch(recordsOf(List.of(FIRST, SECOND))))
                        .getStream()
                        .getError())
                .isEqualTo(JetStreamError.MESSAGE_TOO_LARGE.toProto());
        restart();
        assertThat(storedInStream()).isEmpty();
        assertThat(dataIds()).isEmpty();
    }

    @Test
    void shouldDeleteTheChunksOfAMessageThatItsOwnBatchDisplaces() throws IOException {
        apply(StreamCommands.create(StreamCommands.config().setAllowAtomic(true).setMaxMsgsPerSubject(1)));
        applyAll(uploadBatch(recordsOf(List.of(FIRST, data(3, 10), SECOND))));
        restart();

        assertThat(storedInStream()).containsExactly(SECOND);
        assertThat(dataIds()).hasSize(1);
    }

    private static ByteString recordsOf(List<ByteString> messages) {
        return ByteString.copyFrom(messages.stream()
                .map(data ->
                        RunRecordCursor.of(StreamRecordCursor.of(StreamCommands.utf8("s.a"), ByteString.EMPTY, data)))
                .toList());
    }

    private static List<CommandProto> uploadBatch(ByteString records) {
        List<CommandProto> commands = upload(1, "", records);
        CommandProto.Builder commit = commands.remove(commands.size() - 1).toBuilder();
        commit.getStreamBuilder()
                .setAccount(StreamCommands.ACCOUNT)
                .setName(StreamCommands.NAME)
                .getPublishBuilder()
                .setAtomic(true);
        commands.add(commit.build());
        return commands;
    }

    private List<ByteString> storedInStream() {
        long id = store.streams()
                .find(StreamCommands.ACCOUNT, StreamCommands.NAME)
                .id();
        return Runs.read(store.runs(), id, 1, Long.MAX_VALUE).stream()
                .map(read -> StreamRecordCursor.parse(read.record()).data())
                .toList();
    }

    private static ByteString data(long seed, int bytes) {
        byte[] data = new byte[bytes];
        new Random(seed).nextBytes(data);
        return ByteString.copyFrom(data);
    }

    private static long size(ByteString... data) {
        return ByteString.copyFrom(List.of(data)).size();
    }

    private static List<CommandProto> upload(long number, String channel, ByteString data) {
        LargeMessageUpload upload = new LargeMessageUpload(number, data.size());
        List<CommandProto> commands = new ArrayList<>();
        for (int offset = 0; offset < data.size(); offset += LargeMessageUpload.CHUNK_BYTES) {
            commands.add(upload.chunk(offset, data.substring(offset, offset + upload.chunkBytes(offset))));
        }
        commands.add(append(channel, RunRecordCursor.of(ByteString.EMPTY))
                .setUpload(upload.toProto())
                .build());
        return commands;
    }

    private static CommandProto.Builder append(String channel, ByteString records) {
        return CommandProto.newBuilder()
                .setAppend(AppendProto.newBuilder()
                        .setChannel(channel)
                        .addPublishers(
                                PublisherProto.newBuilder().setAdmin(true).setCount(1))
                        .setRecords(records));
    }

    private void configure(SettingsProto.Builder settings) throws IOException {
        apply(CommandProto.newBuilder()
                .setConfigure(ConfigureProto.newBuilder().setSettings(settings))
                .build());
    }

    private void delete(String channel) throws IOException {
        apply(CommandProto.newBuilder()
                .setDeleteChannel(DeleteChannelProto.newBuilder().setChannel(channel))
                .build());
    }

    /** Returns the last reply. */
    private ReplyProto applyAll(List<CommandProto> commands) throws IOException {
        ReplyProto last = null;
        for (CommandProto command : commands) {
            last = apply(command);
        }
        return last;
    }

    private ReplyProto apply(CommandProto... commands) throws IOException {
        Batch batch = Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(1)
                .setNumber(++index)
                .addAllCommands(List.of(commands))
                .setTimeNanos(nanos)
                .build();
        assertThat(BatchApplier.check(batch)).isEmpty();
        ByteString reply = BatchApplier.apply(1, index, batch, store.machine()).reply();
        store.applied(store.machine(), new LogPosition(1, index), batch.getSerializedSize());
        return BatchReply.parseFrom(reply).getReplies(0);
    }

    private void restart() throws IOException {
        Digest digest = store.machine().digest();
        long charged = store.machine().budget().bytes();
        close();
        open();
        assertThat(store.machine().digest()).isEqualTo(digest);
        assertThat(store.machine().budget().bytes()).isEqualTo(charged);
    }

    private List<Long> dataIds() {
        return store.machine().largeMessages().all().stream()
                .map(ChunkedData::id)
                .toList();
    }

    private List<ByteString> stored(String channel) throws IOException {
        List<ByteString> data = new ArrayList<>();
        for (Runs.Read read :
                Runs.read(store.runs(), store.machine().channel(channel).id(), 1, Long.MAX_VALUE)) {
            data.add(MsgProto.parseFrom(read.record()).getData());
        }
        return data;
    }

    /** Asks the database, whatever the state machine knows. */
    private List<Long> chunksOnDisk(long id) throws IOException {
        close();
        List<Long> numbers = new ArrayList<>();
        try (Database database = Database.openReadOnly(directory.resolve("db"), Encryption.off());
                RunCursor cursor = database.cursor(id, 0)) {
            for (boolean more = cursor.seek(1); more; more = cursor.next()) {
                numbers.add(cursor.run().first());
            }
        }
        open();
        return numbers;
    }
}

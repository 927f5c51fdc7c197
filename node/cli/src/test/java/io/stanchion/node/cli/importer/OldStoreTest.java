package io.stanchion.node.cli.importer;

import static io.stanchion.node.cli.importer.StoreWriter.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.filestore.SubStateDelete;
import io.stanchion.proto.filestore.SubStateUpdate;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The stores in {@code old-stores} were written by nats-streaming-server 0.25.6. */
class OldStoreTest {
    private static final Path SAMPLES = Path.of("src", "test", "resources", "old-stores");
    private static final ReadOptions STRICT = new ReadOptions("", false);
    private static final ReadOptions SKIPPING = new ReadOptions("", true);

    @TempDir
    private Path root;

    private final List<String> notes = new ArrayList<>();

    private List<String> read(Path directory, String channel, ReadOptions options) throws IOException {
        List<String> read = new ArrayList<>();
        try (OldChannelMessages messages = OldStore.open(directory).messages(channel, options, notes::add)) {
            for (StoredMessage next = messages.next(); next != null; next = messages.next()) {
                read.add(next.sequence() + " " + new String(next.data(), UTF_8));
            }
        }
        return read;
    }

    @Test
    void shouldReadWhatTheOldServerHasWritten() throws Exception {
        OldStore store = OldStore.open(SAMPLES.resolve("plain"));

        assertThat(store.clusterId()).isEqualTo("moved");
        assertThat(store.isOfCluster()).isFalse();
        assertThat(store.channels()).containsExactly("bills.eu", "orders");
        // Its limits had deleted the first file.
        assertThat(read(SAMPLES.resolve("plain"), "orders", STRICT))
                .hasSize(8)
                .startsWith("5 order 5")
                .endsWith("12 order 12");
        assertThat(store.durables("orders", 12, STRICT, notes::add))
                .extracting(StoredDurable::name)
                .containsExactly("durable keeper of client alice", "durable queue group shared:workers");
        assertThat(notes).isEmpty();
        assertThat(store.durables("bills.eu", 2, STRICT, notes::add)).isEmpty();
        assertThat(notes).singleElement().asString().startsWith("1 subscription is not durable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"aes", "chacha"})
    void shouldDecryptWithTheKeyOfTheOldServer(String cipher) throws Exception {
        Path encrypted = SAMPLES.resolve(cipher);

        assertThat(OldStore.open(encrypted).looksEncrypted()).isTrue();
        assertThat(read(encrypted, "bills.eu", new ReadOptions("old secret", false)))
                .containsExactly("1 bill 1", "2 ");
        // A wrong key must not pass for corruption, which can be skipped.
        assertThatThrownBy(() -> read(encrypted, "bills.eu", new ReadOptions("other", true)))
                .hasMessageContaining("is it the key of the old server?");
    }

    @Test
    void shouldLeaveOutAMessageThatWasNeverWrittenCompletely() throws Exception {
        StoreWriter.File file = new StoreWriter(root).file("orders/msgs.1.dat").untyped(message(1));
        int end = file.length();
        file.bytes((byte) 40, (byte) 0, (byte) 0, (byte) 0, (byte) 1, (byte) 2, (byte) 3, (byte) 4, (byte) 5);

        assertThat(read(root, "orders", STRICT)).containsExactly("1 order 1");
        assertThat(notes).singleElement().asString().contains("msgs.1.dat, offset " + end, "the last 9 bytes");
    }

    @Test
    void shouldStopAtSpaceThatWasReservedAndNeverWritten() throws Exception {
        new StoreWriter(root).file("orders/msgs.1.dat").untyped(message(1)).bytes(new byte[100]);

        assertThat(read(root, "orders", STRICT)).containsExactly("1 order 1");
        assertThat(notes).isEmpty();
    }

    @Test
    void shouldNameTheFileAndTheOffsetOfACorruptMessage() throws Exception {
        StoreWriter.File file = new StoreWriter(root).file("orders/msgs.1.dat").untyped(message(1));
        int corrupt = file.length();
        file.untyped(message(2)).untyped(message(3));
        Path path = root.resolve("orders/msgs.1.dat");
        byte[] bytes = Files.readAllBytes(path);
        bytes[corrupt + 20] ^= 1;
        Files.write(path, bytes);

        assertThatThrownBy(() -> read(root, "orders", STRICT))
                .isInstanceOf(CorruptFileException.class)
                .hasMessageContaining("msgs.1.dat, offset " + corrupt + ": the record does not match its checksum");
        assertThat(read(root, "orders", SKIPPING)).containsExactly("1 order 1", "2 ", "3 order 3");
    }

    @Test
    void shouldNoticeThatAFileHasLostMessagesThatItsIndexKnows() throws Exception {
        StoreWriter writer = new StoreWriter(root);
        writer.file("orders/msgs.1.dat").untyped(message(1));
        writer.file("orders/msgs.1.idx").indexed(1).indexed(2);
        writer.file("orders/msgs.2.dat").untyped(message(3));

        assertThatThrownBy(() -> read(root, "orders", STRICT))
                .hasMessageContaining("behind message 1; its index goes to message 2");
        assertThat(read(root, "orders", SKIPPING)).containsExactly("1 order 1", "2 ", "3 order 3");
    }

    /** A length of 200 reaches behind message 3, one of 2^24 behind the end of the file, and zeros look like the end. */
    @ParameterizedTest
    @ValueSource(strings = {"c8000000", "00000001", "0000000000000000", "ffffffff"})
    void shouldGoOnAtTheNextMessageWhereverACorruptOneEnds(String header) throws Exception {
        StoreWriter.File file = new StoreWriter(root).file("orders/msgs.1.dat").untyped(message(1));
        int corrupt = file.length();
        file.untyped(message(2)).untyped(message(3)).untyped(message(4)).bytes(new byte[300]);
        Path path = root.resolve("orders/msgs.1.dat");
        byte[] bytes = Files.readAllBytes(path);
        byte[] wrong = HexFormat.of().parseHex(header);
        System.arraycopy(wrong, 0, bytes, corrupt, wrong.length);
        Files.write(path, bytes);

        assertThatThrownBy(() -> read(root, "orders", STRICT)).hasMessageContaining("msgs.1.dat, offset " + corrupt);
        assertThat(read(root, "orders", SKIPPING)).containsExactly("1 order 1", "2 ", "3 order 3", "4 order 4");
    }

    @Test
    void shouldReadOnBehindACorruptVersion() throws Exception {
        new StoreWriter(root).file("orders/msgs.1.dat").untyped(message(1));
        Path path = root.resolve("orders/msgs.1.dat");
        byte[] bytes = Files.readAllBytes(path);
        bytes[0] = 2;
        Files.write(path, bytes);

        assertThatThrownBy(() -> read(root, "orders", STRICT)).hasMessageContaining("or of an unknown version");
        assertThat(read(root, "orders", SKIPPING)).containsExactly("1 order 1");
    }

    @Test
    void shouldNotLeaveSequencesToNewMessagesThatTheOldServerHasUsed() throws Exception {
        StoreWriter writer = new StoreWriter(root);
        writer.file("orders/msgs.1.dat").untyped(message(1));
        writer.file("orders/msgs.1.idx").indexed(1).indexed(2).indexed(3);
        writer.file("bills/msgs.1.dat").bytes();
        writer.file("bills/msgs.1.idx").indexed(7);

        assertThat(read(root, "orders", SKIPPING)).containsExactly("1 order 1", "2 ", "3 ");
        assertThat(read(root, "bills", SKIPPING)).containsExactly("7 ");
    }

    @Test
    void shouldNoticeThatAFileIsMissing() throws Exception {
        StoreWriter writer = new StoreWriter(root);
        writer.file("orders/msgs.1.dat").untyped(message(1));
        writer.file("orders/msgs.3.dat").untyped(message(3));

        assertThatThrownBy(() -> read(root, "orders", STRICT)).hasMessageContaining("message 2 is missing");
        assertThat(read(root, "orders", SKIPPING)).containsExactly("1 order 1", "2 ", "3 order 3");
    }

    @Test
    void shouldRefuseToFillAGapOfBillionsOfMessages() throws Exception {
        new StoreWriter(root).file("orders/msgs.1.dat").untyped(message(1)).untyped(message(2_000_000_000));

        assertThatThrownBy(() -> read(root, "orders", SKIPPING)).hasMessageContaining("too many to replace");
    }

    @Test
    void shouldNoticeThatADurableWasSentMessagesBehindTheLastOne() throws Exception {
        StoreWriter writer = new StoreWriter(root);
        writer.file("orders/msgs.1.dat").untyped(message(1));
        writer.file("orders/subs.dat").typed(1, durable(1, "d")).typed(5, update(1, 2));

        assertThatThrownBy(() -> read(root, "orders", STRICT)).hasMessageContaining("has used the sequences up to 2");
        assertThat(read(root, "orders", SKIPPING)).containsExactly("1 order 1", "2 ");
    }

    /** Each of these messages counts 62 bytes at the old server. */
    @ParameterizedTest
    @CsvSource({
        "-max_msgs=2, 4",
        "-max_bytes=186, 3",
        "-max_bytes=185, 4",
        "-max_bytes=1, 5",
        "-max_age=1h, 6",
        "-max_msgs=0, 1"
    })
    void shouldLeaveOutWhatTheOldLimitsHaveDeleted(String limit, long first) throws Exception {
        StoreWriter.File file = new StoreWriter(root).file("orders/msgs.1.dat");
        for (int i = 1; i <= 5; i++) {
            file.untyped(message(i));
        }
        OldStore store = OldStore.open(root);
        store.limit(new ConfigLoader(ProgramName.STANCHION).loadStoreLimits(null, List.of(limit)));

        OldMessageRange kept = store.contents("orders", STRICT).kept();
        assertThat(List.of(kept.first(), kept.last())).containsExactly(first, 5L);
    }

    @Test
    void shouldTakeTheOldLimitsFromAFileThatStanchionWouldRefuse() throws Exception {
        Path file = Files.writeString(root.resolve("old.conf"), """
                streaming {
                  ft_group: ft, partitioning: true
                  store_limits { max_msgs: 5, channels { "a.>" { max_msgs: 4, max_age: "1s" }, "a.b" { max_msgs: 0 } } }
                }
                """);
        ConfigLoader loader = new ConfigLoader(ProgramName.STANCHION);
        var limits = loader.loadStoreLimits(file.toString(), List.of("-max_bytes=9"));

        assertThat(Retention.of(limits, "b")).isEqualTo(new Retention(5, 9, 0));
        assertThat(Retention.of(limits, "a.a")).isEqualTo(new Retention(4, 9, 1_000_000_000));
        assertThat(Retention.of(limits, "a.b")).isEqualTo(new Retention(0, 9, 1_000_000_000));
        for (String wrong : List.of(
                "max_msgs: $UNDEFINED_LIMIT",
                "max_msgs: many",
                "channels { a { max_age: $UNDEFINED_LIMIT } }",
                "include gone.conf")) {
            Files.writeString(file, "streaming { store_limits {\n" + wrong + "\n} }");
            assertThatThrownBy(() -> loader.loadStoreLimits(file.toString(), List.of()))
                    .as(wrong)
                    .isInstanceOf(InvalidConfigException.class);
        }
    }

    @Test
    void shouldReadFilesInTheOrderOfTheirNumbersWhateverTheirIndexSays() throws Exception {
        StoreWriter writer = new StoreWriter(root);
        for (int i = 1; i <= 11; i++) {
            writer.file("orders/msgs." + i + ".dat").untyped(message(100 + i));
        }
        writer.file("orders/msgs.4.idx").indexed(2); // stale
        writer.file("orders/msgs.5.idx").bytes((byte) 1);

        assertThat(read(root, "orders", STRICT))
                .hasSize(11)
                .startsWith("101 order 101")
                .endsWith("111 order 111");
    }

    @Test
    void shouldFollowTheHistoryOfSubscriptions() throws Exception {
        SubState plain = SubState.newBuilder()
                .setId(1)
                .setClientId("alice")
                .setDurableName("d")
                .setLastSent(3)
                .build();
        SubState member = SubState.newBuilder()
                .setId(2)
                .setQueueGroup("q:g")
                .setIsDurable(true)
                .build();
        StoreWriter writer = new StoreWriter(root);
        writer.file("clients.dat").typed(1, ClientInfo.newBuilder().setId("bob").build());
        writer.file("orders/subs.dat")
                .typed(1, plain)
                .typed(5, update(1, 4))
                .typed(5, update(1, 5))
                .typed(5, update(1, 7))
                .typed(4, update(1, 5))
                .typed(1, member.toBuilder().setClientId("bob").build())
                .typed(5, update(2, 9))
                .typed(
                        1,
                        member.toBuilder()
                                .setId(3)
                                .setClientId("ghost")
                                .setLastSent(20)
                                .build())
                .typed(1, plain.toBuilder().setId(4).setDurableName("gone").build())
                .typed(3, SubStateDelete.newBuilder().setId(4).build())
                .typed(5, update(4, 8));

        List<StoredDurable> durables = OldStore.open(root).durables("orders", 0, STRICT, notes::add);

        assertThat(durables)
                .containsExactly(
                        new StoredDurable("alice", "d", "", 7, SequenceRanges.fromPairs(List.of(4L, 0L, 7L, 0L)), 0, 0),
                        new StoredDurable("", "q", "g", 9, SequenceRanges.of(9, 9), 0, 0));
    }

    /** The lost record may have said that any message without an ack was sent to alice. */
    @Test
    void shouldSendEverythingAgainWithoutAnAckWhereARecordIsMissing() throws Exception {
        StoreWriter.File file = new StoreWriter(root)
                .file("orders/subs.dat")
                .typed(1, durable(1, "d").toBuilder().setLastSent(5).build())
                .typed(4, update(1, 2));
        int corrupt = file.length();
        file.typed(5, update(1, 4))
                .typed(5, update(1, 6))
                .typed(5, update(1, 7))
                .typed(4, update(1, 6))
                .typed(1, durable(2, "later").toBuilder().setLastSent(6).build())
                .typed(5, update(2, 7));
        Path path = root.resolve("orders/subs.dat");
        byte[] bytes = Files.readAllBytes(path);
        bytes[corrupt + 9] ^= 1;
        Files.write(path, bytes);
        OldStore store = OldStore.open(root);

        assertThatThrownBy(() -> store.durables("orders", 7, STRICT, notes::add))
                .hasMessageContaining("subs.dat, offset " + corrupt);
        assertThat(store.durables("orders", 7, SKIPPING, notes::add))
                .containsExactly(
                        new StoredDurable(
                                "alice", "d", "", 7, SequenceRanges.fromPairs(List.of(1L, 0L, 3L, 2L, 7L, 0L)), 0, 0),
                        new StoredDurable("alice", "later", "", 7, SequenceRanges.of(7, 7), 0, 0));
        assertThat(notes).singleElement().asString().contains("subs.dat, offset " + corrupt);
    }

    private static SubState durable(long id, String name) {
        return SubState.newBuilder()
                .setId(id)
                .setClientId("alice")
                .setDurableName(name)
                .build();
    }

    private static SubStateUpdate update(long id, long sequence) {
        return SubStateUpdate.newBuilder().setId(id).setSequence(sequence).build();
    }

    @Test
    void shouldTakeTheDurablesOfAClusterFromItsRaftLog() throws Exception {
        OldStore store = OldStore.open(SAMPLES.resolve("cluster/store"));
        assertThat(store.isOfCluster()).isTrue();

        store.readRaftLogs(List.of(SAMPLES.resolve("cluster/raft")), STRICT, notes::add);
        assertThat(store.durables("orders", 6, STRICT, notes::add)).hasSize(2);
        assertThat(notes).isEmpty();

        assertThatThrownBy(() -> store.durables("orders", 7, STRICT, notes::add))
                .hasMessageContaining("this log ends at message 6 and the files at 7");

        store.leaveDurables();
        assertThat(store.durables("orders", 6, STRICT, notes::add)).isEmpty();
    }

    @Test
    void shouldSayWhatToDoAboutACorruptRaftLog() throws Exception {
        OldStore store = OldStore.open(SAMPLES.resolve("cluster/store"));
        Files.write(root.resolve("raft.log"), new byte[10]);

        assertThatThrownBy(() -> store.readRaftLogs(List.of(root), STRICT, notes::add))
                .hasMessageContainingAll(
                        "raft.log: this is no", "the Raft log of another node instead, or use --skip-corrupt");
        store.readRaftLogs(List.of(root), SKIPPING, notes::add);
        assertThat(notes).singleElement().asString().endsWith("; durables may be missing, or get messages again");
    }

    /** It tells which members of a queue group are real. */
    @Test
    void shouldDistrustAQueueGroupIfTheListOfClientsIsCorrupt() throws Exception {
        StoreWriter writer = new StoreWriter(root);
        writer.file("clients.dat").typed(9, ClientInfo.getDefaultInstance());
        SubState member = SubState.newBuilder()
                .setId(2)
                .setClientId("bob")
                .setQueueGroup("q:g")
                .setIsDurable(true)
                .setLastSent(3)
                .build();
        writer.file("orders/subs.dat").typed(1, member).typed(4, update(2, 2));
        OldStore store = OldStore.open(root);

        assertThatThrownBy(() -> store.durables("orders", 3, STRICT, notes::add))
                .hasMessageContaining("clients.dat, offset 4: there is no record of type 9");
        assertThat(store.durables("orders", 3, SKIPPING, notes::add))
                .containsExactly(
                        new StoredDurable("", "q", "g", 3, SequenceRanges.fromPairs(List.of(1L, 0L, 3L, 0L)), 0, 0));
    }

    @Test
    void shouldNotTakeAWrongKeyForCorruption() throws Exception {
        StoreWriter.File file = new StoreWriter(root).file("orders/msgs.1.dat").untyped(message(1));
        MsgProto encrypted = message(2).toBuilder()
                .setData(ByteString.copyFrom(new byte[] {1}).concat(ByteString.copyFrom(new byte[40])))
                .build();
        file.untyped(encrypted);

        // Message 1 is older than the encryption, and says nothing about the key.
        assertThatThrownBy(() -> read(root, "orders", new ReadOptions("other", true)))
                .hasMessageContaining("is it the key of the old server?");
    }

    @Test
    void shouldSayWhatIsWrongWithAnotherDirectory() {
        assertThatThrownBy(() -> OldStore.open(root)).hasMessageContaining("it has no file server.dat");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs file names that are not UTF-8")
    void shouldNameAChannelDirectoryThatItCannotDecode() throws IOException {
        Files.copy(Path.of("src/test/resources/old-stores/plain/server.dat"), root.resolve("server.dat"));
        Path dir = Files.createDirectory(Path.of(URI.create(root.toUri() + "orders%FF")));
        Files.createFile(dir.resolve("subs.dat"));

        assertThatThrownBy(() -> OldStore.open(root).channels())
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("orders%FF", "set LANG to a UTF-8 locale");
    }
}

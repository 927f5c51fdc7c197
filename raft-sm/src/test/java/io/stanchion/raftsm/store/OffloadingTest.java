package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.platform.FileOperations;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stream.ConvertChannelProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.limits.TierPolicy;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.remote.DirectoryRemoteStorage;
import io.stanchion.raftsm.tier.LocationProbe;
import io.stanchion.raftsm.tier.TierContext;
import io.stanchion.raftsm.tier.TierMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffloadingTest {
    private static final String CHANNEL = "orders";

    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    private Tiering cluster;

    @AfterEach
    void close() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {800, 4096})
    void shouldFreeTheDisk(int messageBytes) throws Exception {
        open(0, 64 << 10);
        publish((2 << 20) / messageBytes, messageBytes);
        cluster.leader().flush();

        cluster.offload();
        cluster.offload(); // a pass counts the framing of its objects as moved, so it may leave a few messages
        cluster.leader().flush();
        cluster.leader().store().reclaimSpace();

        assertThat(cluster.summary().localBytes()).isBetween(28L << 10, 64L << 10);
        assertThat(read(CHANNEL)).hasSize((2 << 20) / messageBytes);
        assertThat(diskBytes()).isLessThan(512 << 10);

        cluster.apply(Tiering.purge(CHANNEL, 0));
        cluster.leader().store().reclaimSpace();
        assertThat(diskBytes()).as("without the stubs").isLessThan(16 << 10);
    }

    private long diskBytes() throws IOException {
        cluster.crashLeader(); // RocksDB deletes files in the background
        return FileOperations.list(directory.resolve("node0/db")).stream()
                .filter(file -> Checkpoint.isImmutable(file.getFileName().toString()))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    @Test
    void shouldGatherOldMessagesIntoOneObjectAndKeepNewOnes() throws Exception {
        open(10 * Tiering.SECOND, 0);
        for (int second = 0; second < 20; second++) {
            publish(1, 10);
            cluster.offload();
            cluster.nowNanos += Tiering.SECOND;
        }
        assertThat(cluster.keys()).isEmpty();

        cluster.offload();

        assertThat(cluster.keys()).hasSize(1);
        assertThat(cluster.leader().state().channel(CHANNEL).messages().offloadedLast())
                .isEqualTo(11);
    }

    @Test
    void shouldKeepTheTotalByMovingTheLargestChannels() throws Exception {
        open(0, 64 << 10);
        publish(2, 1000);
        for (int i = 0; i < 200; i++) {
            cluster.apply(Tiering.append("large" + i % 10, List.of(data(1000))).build());
        }

        cluster.offload();

        assertThat(cluster.summary().localBytes()).isBetween(16L << 10, 64L << 10);
        assertThat(cluster.leader().state().channel(CHANNEL).messages().offloadedLast())
                .isZero();
    }

    @Test
    void shouldGiveAnAccountOneTurnHoweverManyOfItsChannelsHaveABacklog() throws Exception {
        open(0, 1);
        publish("BULK/first", 5, 16 * Tiering.OBJECT_BYTES);
        publish("BULK/second", 5, 16 * Tiering.OBJECT_BYTES);
        publish("SHOP/orders", 1, 100);

        assertThat(cluster.runPass()).isTrue();
        assertThat(offloadedLast("BULK/first", "BULK/second", "SHOP/orders")).containsExactly(4L, 0L, 1L);

        assertThat(cluster.runPass()).isTrue();
        assertThat(offloadedLast("BULK/first", "BULK/second")).containsExactly(4L, 4L);

        assertThat(cluster.runPass()).isFalse();
        assertThat(cluster.summary().localBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"BULK/second", "SHOP/orders"})
    void shouldBeginWithTheNextChannelAfterAFailedUpload(String next) throws Exception {
        open(0, 1);
        publish("BULK/first", 10, Tiering.OBJECT_BYTES);
        publish(next, 1, 100);
        cluster.returnsWrongBytes = true;
        assertThatThrownBy(cluster::runPass).isInstanceOf(IOException.class);

        cluster.beforeStep = () -> cluster.returnsWrongBytes = cluster.summary().offloadedBytes() > 0;
        assertThatThrownBy(cluster::runPass).isInstanceOf(IOException.class);

        assertThat(offloadedLast(next)).containsExactly(1L);
    }

    @Test
    void shouldKeepTheNewMessagesOfAChannelThatIsPurgedDuringThePass() throws Exception {
        open(0, 64 << 10);
        publish("first", 5, Tiering.OBJECT_BYTES);
        publish(5, Tiering.OBJECT_BYTES);
        cluster.beforeStep = () -> {
            cluster.beforeStep = () -> {};
            cluster.apply(Tiering.purge(CHANNEL, 5));
            publish(1, 100);
        };

        cluster.offload();

        assertThat(cluster.leader().state().channel(CHANNEL).messages().localBytes())
                .isBetween(100L, 200L);
    }

    private List<Long> offloadedLast(String... channels) {
        return Stream.of(channels)
                .map(name -> cluster.leader().state().channel(name).messages().offloadedLast())
                .toList();
    }

    @Test
    void shouldKeepMessagesWhoseObjectReadsBackWrong() throws Exception {
        open(0, 1);
        publish(3, 100);
        cluster.returnsWrongBytes = true;

        assertThatThrownBy(cluster::offload).hasMessageContaining("read back with other bytes");

        assertThat(cluster.summary().offloadedBytes()).isZero();
        assertThat(cluster.keys()).isEmpty();
    }

    @Test
    void shouldNotDeleteAnObjectThatMayStillBeRecorded() throws Exception {
        open(0, 1);
        publish(1, 100);
        cluster.offload();
        ObjectId newest = cluster.summary().newest();
        String earlier = new ObjectId(newest.owner(), newest.term(), newest.number() - 1).key();
        String later = new ObjectId(newest.owner(), newest.term(), newest.number() + 1).key();
        String ofSuccessor = new ObjectId(newest.owner(), newest.term() + 1, 1).key();
        for (String key : List.of(earlier, later, ofSuccessor)) {
            Files.createFile(cluster.objects.resolve(key));
        }

        cluster.collectAfterGrace();
        assertThat(cluster.keys()).containsExactlyInAnyOrder(newest.key(), later, ofSuccessor);

        cluster.elect();
        cluster.collect();
        assertThat(cluster.keys()).as("the grace period begins now").contains(later);
        cluster.collectAfterGrace();
        assertThat(cluster.keys()).containsExactlyInAnyOrder(newest.key(), ofSuccessor);
    }

    @Test
    void shouldReadButNeverDeleteTheObjectsOfTheOriginalAfterARestore() throws Exception {
        open(0, 1);
        publish(1, 100);
        cluster.offload();
        List<String> original = cluster.keys();
        cluster.leader().state().markRestored(cluster.nowNanos + 1);
        cluster.leader().flush();
        cluster.crashLeader();
        publish(1, 100);
        cluster.offload();
        assertThat(read(CHANNEL)).hasSize(2);
        assertThat(cluster.collect().inherited()).isEqualTo(1);

        cluster.apply(Tiering.purge(CHANNEL, 2));
        cluster.collectAfterGrace();

        assertThat(cluster.keys()).isEqualTo(original);
        assertThat(cluster.collect()).isEqualTo(TierMetrics.Inventory.NONE);
    }

    @Test
    void shouldFindMissingAndTruncatedObjects() throws Exception {
        open(0, 1);
        publish(3, Tiering.OBJECT_BYTES);
        cluster.offload();
        ObjectId newest = cluster.summary().newest();
        Files.delete(cluster.objects.resolve(newest.key()));
        Files.write(cluster.objects.resolve(cluster.keys().get(0)), new byte[1]);

        assertThat(cluster.collect().missing()).isEqualTo(2);
        assertThat(new Tiers(cluster.leader().state()).messagesOf(newest))
                .isEqualTo("messages 3 to 3 of channel orders");
    }

    @Test
    void shouldConfirmOnlyALocationThatAFollowerSees() throws Exception {
        open(0, 1);
        TierReader store = cluster.leader().store().tiers();
        TierContext same = cluster.context;
        TierContext other = new TierContext(
                same.policy(),
                new DirectoryRemoteStorage(directory),
                same.log(),
                same.leaderTerm(),
                same.clockNanos(),
                same.metrics());
        for (int term = 1; term <= 2; term++) {
            assertThat(LocationProbe.offer(same, store, term)).isFalse();
            assertThat(LocationProbe.tryConfirm(other, store, term)).isFalse();
            assertThat(LocationProbe.offer(same, store, term)).isFalse();
            assertThat(LocationProbe.tryConfirm(same, store, term)).isTrue();
            assertThat(LocationProbe.offer(same, store, term)).isTrue();
            cluster.elect();
        }

        cluster.collect();
        assertThat(cluster.keys()).singleElement().asString().endsWith("/term-2");
    }

    @Test
    void shouldKeepTheChunksOfALargeMessageForItsDeadLetter() throws Exception {
        open(0, 1);
        ByteString data = data((1 << 20) + 1);
        LargeMessageUpload upload = new LargeMessageUpload(1, data.size());
        for (int offset = 0; offset < data.size(); offset += LargeMessageUpload.CHUNK_BYTES) {
            cluster.apply(upload.chunk(offset, data.substring(offset, offset + upload.chunkBytes(offset))));
        }
        cluster.apply(Tiering.append(CHANNEL, List.of(ByteString.EMPTY))
                .setUpload(upload.toProto())
                .build());
        cluster.offload();
        assertThat(cluster.summary().localBytes()).isZero();
        long id =
                cluster.leader().state().largeMessages().all().iterator().next().id();
        ByteString reference =
                RunRecordCursor.first(new LargeMessageReference(id, data.size(), ByteString.EMPTY).toRun());
        cluster.apply(Tiering.append("dead", List.of(reference)).build());

        cluster.apply(Tiering.purge(CHANNEL, 1));
        cluster.collectAfterGrace();
        cluster.leader().flush();
        assertThat(MsgProto.parseFrom(read("dead").get(1L)).getData()).isEqualTo(data);
        assertThat(cluster.keys()).hasSize(5);

        cluster.apply(Tiering.purge("dead", 1));
        cluster.collectAfterGrace();
        assertThat(cluster.keys()).isEmpty();
    }

    @Test
    void shouldReadPastAnObjectWhoseMessagesWereDeletedBeforeAConversion() throws Exception {
        open(0, 1);
        cluster.expose(CHANNEL);
        publish(4, Tiering.OBJECT_BYTES);
        cluster.offload();
        long id = cluster.leader().state().channel(CHANNEL).id();
        cluster.apply(CHANNEL, StreamCommand.newBuilder().setDeleteMessage(2));
        cluster.apply(CHANNEL, StreamCommand.newBuilder().setConvertChannel(ConvertChannelProto.getDefaultInstance()));
        cluster.apply(CHANNEL, StreamCommand.newBuilder().setDeleteMessage(3));
        cluster.leader().flush();
        cluster.crashLeader(); // empties the caches

        cluster.collectAfterGrace();

        Channel converted = cluster.leader().state().streams().byId(id).channel();
        assertThat(cluster.read(cluster.leader(), converted)).containsKeys(1L, 4L);
        assertThat(cluster.keys()).as("without the object of message 3").hasSize(3);

        cluster.apply(CHANNEL, StreamCommand.newBuilder().setDeleteMessage(1));
        cluster.collectAfterGrace();
        assertThat(cluster.keys()).hasSize(1);
    }

    private void open(long ageNanos, long bytes) throws IOException {
        cluster = new Tiering(directory, 1, Encryption.off(), new TierPolicy.Local(ageNanos, bytes));
    }

    private ByteString data(int bytes) {
        byte[] data = new byte[bytes];
        random.nextBytes(data);
        return ByteString.copyFrom(data);
    }

    private void publish(int runs, int bytes) {
        publish(CHANNEL, runs, bytes);
    }

    private void publish(String channel, int runs, int bytes) {
        for (int i = 0; i < runs; i++) {
            ByteString record =
                    MsgProto.newBuilder().setData(data(bytes)).build().toByteString();
            cluster.apply(Tiering.append(channel, List.of(record)).build());
        }
    }

    private Map<Long, ByteString> read(String channel) {
        return cluster.read(cluster.leader(), cluster.leader().state().channel(channel));
    }
}

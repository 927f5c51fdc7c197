package io.stanchion.node.cli.importer;

import static io.stanchion.node.cli.importer.StoreWriter.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.filestore.AddSubscription;
import io.stanchion.proto.filestore.ChannelSnapshot;
import io.stanchion.proto.filestore.RaftOperation;
import io.stanchion.proto.filestore.RaftSnapshot;
import io.stanchion.proto.filestore.SentAndAcknowledged;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.filestore.SubscriptionSnapshot;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of an old cluster that stopped in different states. */
class OldClusterStoreTest {
    private static final ReadOptions STRICT = new ReadOptions("", false);
    private static final long ID = 1;
    private static final long LATER_ID = 9;

    @TempDir
    private Path root;

    private static RaftLogWriter log(RaftOperation... operations) {
        return new RaftLogWriter("a", "b", "c").holds("orders", ID).add(operations);
    }

    private static RaftOperation publishIn(long channelId, MsgProto... messages) {
        RaftOperation.Builder operation = RaftOperation.newBuilder().setChannelId(channelId);
        operation.getPublishBuilder().addAllMessages(List.of(messages));
        return operation.build();
    }

    private static RaftOperation publish(long... sequences) {
        return publishIn(
                ID, Arrays.stream(sequences).mapToObj(StoreWriter::message).toArray(MsgProto[]::new));
    }

    private static RaftOperation delete() {
        return RaftOperation.newBuilder()
                .setType(RaftOperation.Type.DELETE_CHANNEL)
                .setChannel("orders")
                .setChannelId(ID)
                .build();
    }

    private static RaftOperation subscribe(String ackInbox, StartPosition start) {
        SubscriptionRequest.Builder request = SubscriptionRequest.newBuilder()
                .setClientId("alice")
                .setSubject("orders")
                .setDurableName("d")
                .setStartPosition(start);
        return RaftOperation.newBuilder()
                .setType(RaftOperation.Type.SUBSCRIBE)
                .setChannelId(ID)
                .setSubscribe(AddSubscription.newBuilder().setAckInbox(ackInbox).setRequest(request))
                .build();
    }

    private static RaftOperation unsubscribe(String ackInbox) {
        return RaftOperation.newBuilder()
                .setType(RaftOperation.Type.REMOVE_SUBSCRIPTION)
                .setUnsubscribe(
                        UnsubscribeRequest.newBuilder().setSubject("orders").setInbox(ackInbox))
                .build();
    }

    private static MsgProto other(long sequence) {
        return message(sequence).toBuilder()
                .setTimestamp(5_000)
                .setData(ByteString.copyFromUtf8("other"))
                .build();
    }

    /** @param stored the sequences that the node has applied to its files */
    private StoreWriter node(String id, RaftLogWriter log, long... stored) throws IOException {
        log.write(root.resolve(id + "-log"));
        StoreWriter writer = new StoreWriter(root.resolve(id), "old", id);
        StoreWriter.File data = writer.file("orders/msgs.1.dat").bytes();
        StoreWriter.File index = writer.file("orders/msgs.1.idx");
        for (long sequence : stored) {
            data.untyped(message(sequence));
            index.indexed(sequence);
        }
        return writer;
    }

    private OldStore open(String... ids) throws IOException {
        OldStore store = OldStore.open(Stream.of(ids).map(root::resolve).toArray(Path[]::new));
        store.readRaftLogs(Stream.of(ids).map(id -> root.resolve(id + "-log")).toList(), STRICT, note -> {});
        return store;
    }

    private List<String> read(String... ids) throws IOException {
        List<String> read = new ArrayList<>();
        try (OldChannelMessages messages = open(ids).messages("orders", STRICT, note -> {})) {
            for (StoredMessage next = messages.next(); next != null; next = messages.next()) {
                read.add(new String(next.data(), UTF_8));
            }
        }
        return read;
    }

    @Test
    void shouldTakeMessagesThatNoNodeHasAppliedFromTheNewestLog() throws Exception {
        node("a", log(publish(1)), 1);
        node("b", log(publish(1), publish(2, 3), publish(4)), 1, 2);

        assertThat(read("a", "b"))
                .isEqualTo(read("b", "a"))
                .containsExactly("order 1", "order 2", "order 3", "order 4");
    }

    @Test
    void shouldPreferTheLaterTermToTheLongerLog() throws Exception {
        node("a", log(publish(1), publishIn(ID, other(2)), publishIn(ID, other(3))), 1);
        node("b", log(publish(1)).term(2).add(publish(2)), 1);

        assertThat(read("a", "b")).containsExactly("order 1", "order 2");
    }

    @Test
    void shouldTakeAMessageThatOneNodeHasNotFlushedFromAnother() throws Exception {
        node("a", log(publish(3)), 1)
                .file("orders/msgs.1.idx")
                .indexed(1)
                .indexed(2)
                .indexed(3);
        node("b", log(), 1, 2);

        assertThat(read("a", "b")).containsExactly("order 1", "order 2", "order 3");
        assertThatThrownBy(() -> read("a"))
                .hasMessageContainingAll("message 2 is missing", "its index goes to message 3");
    }

    @Test
    void shouldIgnoreANodeThatEndsBeforeTheFilesOfTheOthersBegin() throws Exception {
        node("a", log(), 1, 2);
        node("b", log(publish(8)), 7, 8);

        assertThat(read("a", "b")).containsExactly("order 7", "order 8");
    }

    @Test
    void shouldNotBringBackADeletedChannel() throws Exception {
        node("a", log(publish(1)), 1);
        node("b", log(publish(1), delete()), 1);

        assertThat(open("a", "b").channels()).isEmpty();
    }

    @Test
    void shouldNotMixAChannelWithAnEarlierOneOfItsName() throws Exception {
        RaftOperation durable = subscribe("ack", StartPosition.First);
        node("a", log(durable, publish(1, 2)), 1, 2);
        node("b", log(durable, publish(1, 2), delete(), publishIn(LATER_ID, other(1))), 1, 2);

        assertThat(read("a", "b")).containsExactly("other");
        assertThat(open("a", "b").durables("orders", 1, STRICT, note -> {})).isEmpty();
    }

    @Test
    void shouldCountTheMajorityAmongTheLatestMembers() throws Exception {
        node("a", log());
        node("b", log());
        node("c", log().members("b", "c", "d", "e", "f"));
        node("d", log());

        assertThat(open("a", "b").minority()).isEmpty();
        assertThat(open("a").minority().orElseThrow()).contains("[a, b, c], so a majority is 2");
        assertThat(open("a", "b", "c").minority().orElseThrow()).contains("a majority is 3", "only those of [b, c]");
        assertThat(open("b", "c", "d").minority()).isEmpty();
    }

    @Test
    void shouldRefuseDirectoriesThatAreNotOfDifferentNodesOfOneCluster() throws Exception {
        node("a", log(publish(1)), 1);
        node("b", log(publishIn(ID, other(1))));
        node("c", log().term(2).add(publishIn(ID, other(1))));
        new StoreWriter(root.resolve("foreign"), "new", "b");
        new StoreWriter(root.resolve("alone"));

        assertThatThrownBy(() -> open("a", "a")).hasMessageContaining("both belong to node a");
        assertThatThrownBy(() -> open("a", "foreign")).hasMessageContaining("different clusters, old and new");
        assertThatThrownBy(() -> open("a", "alone"))
                .hasMessageContaining("alone belongs to a server that was not in a cluster");
        assertThatThrownBy(() -> open("a", "b")).hasMessageContaining("different clusters with the same ID");
        assertThatThrownBy(() -> read("a", "c")).hasMessageContaining("different messages with the sequence 1");
        OldStore store = OldStore.open(root.resolve("a"), root.resolve("b"));
        Path log = root.resolve("a-log");
        assertThatThrownBy(() -> store.readRaftLogs(List.of(log, log), STRICT, note -> {}))
                .hasMessageContaining("is named twice");
        assertThatThrownBy(() -> store.readRaftLogs(List.of(log), STRICT, note -> {}))
                .hasMessageContaining("needs its own --raft-log");
    }

    @Test
    void shouldCountAMessageOfAnEncryptedLogWithTheSizeThatItHadInTheFiles() throws Exception {
        ReadOptions key = new ReadOptions("old-secret", false);
        new StoreWriter(root, "moved", "a");
        OldStore store = OldStore.open(root);
        store.readRaftLogs(List.of(Path.of("src/test/resources/old-stores/cluster/raft-encrypted")), key, note -> {});
        long bytes = 0;
        try (OldChannelMessages messages = store.messages("orders", key, note -> {})) {
            for (StoredMessage next = messages.next(); next != null; next = messages.next()) {
                // The code of the cipher, the nonce and the tag; then the header of the record, and its entry in the
                // index.
                MsgProto encrypted = message(next.sequence()).toBuilder()
                        .setTimestamp(next.timestampNanos())
                        .setData(ByteString.copyFrom(new byte[1 + 12 + next.data().length + 16]))
                        .build();
                bytes += encrypted.getSerializedSize() + 8 + 32;
            }
        }
        ConfigLoader loader = new ConfigLoader(ProgramName.STANCHION);

        store.limit(loader.loadStoreLimits(null, List.of("-max_bytes=" + bytes)));
        assertThat(store.contents("orders", key).kept().messages()).isEqualTo(4);
        store.limit(loader.loadStoreLimits(null, List.of("-max_bytes=" + (bytes - 1))));
        assertThat(store.contents("orders", key).kept().messages()).isEqualTo(3);
    }

    private static RaftOperation join(String member) {
        RaftOperation.Builder operation = subscribe(member, StartPosition.First).toBuilder();
        operation.getSubscribeBuilder().getRequestBuilder().setClientId(member).setQGroup("workers");
        return operation.build();
    }

    private static RaftOperation close(String member) {
        return unsubscribe(member).toBuilder()
                .setType(RaftOperation.Type.CLOSE_SUBSCRIPTION)
                .build();
    }

    private static RaftOperation update(String member, List<Long> sent, List<Long> acknowledged) {
        return RaftOperation.newBuilder()
                .setType(RaftOperation.Type.SEND_AND_ACK)
                .setSentAndAcknowledged(SentAndAcknowledged.newBuilder()
                        .setChannel("orders")
                        .setAckInbox(member)
                        .addAllSent(sent)
                        .addAllAcknowledged(acknowledged))
                .build();
    }

    private static RaftOperation done(String member, long sequence) {
        return update(member, List.of(sequence), List.of(sequence));
    }

    /** The members x and y, and three messages. */
    private static RaftLogWriter group(RaftOperation... operations) {
        return log(join("x"), join("y"), publish(1, 2, 3)).add(operations);
    }

    private List<Long> pendingAfter(RaftLogWriter log) throws IOException {
        log.write(root);
        return pending(RaftLog.read(root, "old", STRICT, note -> {}).state());
    }

    private static List<Long> pending(OldLogReplay state) {
        SequenceRanges ranges = state.durables("orders").get(0).pending();
        List<Long> sequences = new ArrayList<>();
        for (int i = 0; i < ranges.ranges(); i++) {
            LongStream.rangeClosed(ranges.first(i), ranges.last(i)).forEach(sequences::add);
        }
        return sequences;
    }

    @Test
    void shouldRedeliverWhatTheOldLeaderMayHaveSentToAMemberWithoutLoggingIt() throws Exception {
        RaftOperation[] onlyX = {done("x", 1), update("y", List.of(), List.of()), done("x", 3)};

        assertThat(pendingAfter(group(onlyX))).containsExactly(2L, 3L);
        assertThat(pendingAfter(group(onlyX).term(2).add(close("x"), close("y"))))
                .containsExactly(2L, 3L);
        assertThat(pendingAfter(group(onlyX).add(unsubscribe("y")))).containsExactly(2L, 3L);
    }

    @Test
    void shouldRedeliverNothingToAGroupThatHasAcknowledgedEverythingAndClosed() throws Exception {
        assertThat(pendingAfter(group(done("x", 3), done("y", 2), close("x"), close("y"))))
                .isEmpty();
        assertThat(pendingAfter(log(join("x"), publish(1, 2, 3), done("x", 3)))).isEmpty();
    }

    @Test
    void shouldNotTakeTheMoveOfAMessageToAnotherMemberForItsAck() throws Exception {
        RaftOperation sentToX = update("x", List.of(1L), List.of());
        RaftOperation sentToY = update("y", List.of(1L), List.of());
        RaftOperation takenFromX = update("x", List.of(), List.of(1L));

        assertThat(pendingAfter(group(sentToX, sentToY, takenFromX, close("x"), close("y"))))
                .containsExactly(1L);
        assertThat(pendingAfter(group(sentToX, update("y", List.of(), List.of()), takenFromX)))
                .containsExactly(1L);
    }

    @Test
    void shouldRedeliverWhatFollowsThePositionOfAMemberInASnapshot() {
        ChannelSnapshot.Builder channel =
                ChannelSnapshot.newBuilder().setChannel("orders").setLast(9);
        for (long position : new long[] {7, 9, 0}) {
            channel.addSubscriptionsBuilder()
                    .getStateBuilder()
                    .setClientId("client" + position)
                    .setAckInbox("ack" + position)
                    .setQueueGroup("d:workers")
                    .setIsDurable(true)
                    .setLastSent(position);
        }
        OldLogReplay state = new OldLogReplay();
        state.restore(RaftSnapshot.newBuilder().addChannels(channel).build());
        state.endTerm();

        assertThat(pending(state)).containsExactly(8L, 9L);
    }

    private static List<Long> positionsAfter(ChannelSnapshot.Builder channel, RaftOperation... operations) {
        OldLogReplay state = new OldLogReplay();
        state.restore(RaftSnapshot.newBuilder()
                .addChannels(channel.setChannel("orders").setChannelId(ID))
                .build());
        for (int i = 0; i < operations.length; i++) {
            state.replay(operations[i], i + 1);
        }
        return state.durables("orders").stream().map(StoredDurable::lastSent).toList();
    }

    @Test
    void shouldNotGiveANewDurableThePositionOfADeletedOne() {
        SubState.Builder closed = SubState.newBuilder()
                .setClientId("alice")
                .setDurableName("d")
                .setAckInbox("first")
                .setIsClosed(true)
                .setLastSent(5);
        ChannelSnapshot.Builder channel = ChannelSnapshot.newBuilder()
                .setLast(5)
                .addSubscriptions(SubscriptionSnapshot.newBuilder().setState(closed));

        assertThat(positionsAfter(
                        channel,
                        subscribe("second", StartPosition.First),
                        unsubscribe("second"),
                        subscribe("third", StartPosition.First)))
                .containsExactly(0L);
    }

    @Test
    void shouldNotLetADurableSkipMessagesBecauseTheSnapshotIsNewerThanItsIndex() {
        assertThat(positionsAfter(
                        ChannelSnapshot.newBuilder().setLast(5),
                        subscribe("ack", StartPosition.NewOnly),
                        publish(4, 5)))
                .containsExactly(3L);
    }
}

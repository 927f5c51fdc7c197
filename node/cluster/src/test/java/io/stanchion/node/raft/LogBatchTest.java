package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.AppendReply;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.RefusedRecord;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.command.BatchApplier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What becomes one command, and what must not. */
class LogBatchTest {
    private static final BatchSettings SETTINGS = new BatchSettings(1_000, 4, 3, 0, 1 << 20, 25_000, false, 32 << 20);

    private final LogBatch batch = new LogBatch();

    @Test
    void shouldFoldPublishesToOneChannelIntoOneRun() throws Exception {
        publish("orders", "me", "a");
        publish("invoices", "me", "b");
        publish("orders", "me", "c");

        assertThat(described()).containsExactly("orders: a c", "invoices: b");
    }

    @Test
    void shouldKeepMessagesOfAnOldConnectionBeforeThoseOfTheNewOneInAllChannels() throws Exception {
        batch.add(new ProposalItem.Publish(new TestPublication("orders", "me", "a").connectedAt(1), 0));
        batch.add(new ProposalItem.Publish(new TestPublication("invoices", "me", "b").connectedAt(1), 0));
        batch.add(new ProposalItem.Publish(new TestPublication("orders", "you", "c").connectedAt(3), 0));
        batch.add(new ProposalItem.Publish(new TestPublication("orders", "me", "d").connectedAt(2), 0));

        assertThat(described()).containsExactly("orders: a c", "invoices: b", "orders: d");
        assertThat(Batch.parseFrom(batch.sealed()).getCommands(0).getAppend().getPublishersList())
                .extracting(PublisherProto::getConnectedNanos)
                .containsExactly(1L, 3L);
    }

    @Test
    void shouldNameEachPublisherOfARunWithHowManyMessagesInARowAreHis() throws Exception {
        publish("orders", "me", "a");
        publish("orders", "me", "b");
        publish("orders", "you", "c");
        publish("orders", "me", "d");

        assertThat(sealed().getCommands(0).getAppend().getPublishersList())
                .extracting(PublisherProto::getClientId, PublisherProto::getCount)
                .containsExactly(tuple("me", 2), tuple("you", 1), tuple("me", 1));
    }

    @Test
    void shouldWriteRecordsThatTheMachineCanTellApartWhateverTheirLength() throws Exception {
        List<String> texts = new ArrayList<>();
        for (int length : new int[] {0, 1, 125, 126, 200, 16_380, 16_390}) {
            texts.add("x".repeat(length));
            publish("orders", "me", texts.get(texts.size() - 1));
        }

        Batch sealed = sealed();
        assertThat(BatchApplier.check(sealed)).isEmpty();
        assertThat(Commands.texts(sealed.getCommands(0).getAppend().getRecords()))
                .isEqualTo(texts);
    }

    @Test
    void shouldWriteWhatTheGeneratedClassesWouldWrite() throws Exception {
        publish("orders", "me", "a".repeat(200));
        batch.add(new ProposalItem.Command("", Commands.closeSession("me"), false, 0, reply -> {}));
        publish("invoices", "you", "b".repeat(20_000));

        Batch sealed = sealed();
        assertThat(sealed.getUnknownFields().asMap()).isEmpty();
        assertThat(Batch.parseFrom(sealed.toByteArray())).isEqualTo(sealed);
        assertThat(batch.sealed().size()).isEqualTo(sealed.getSerializedSize());
    }

    @Test
    void shouldStillBeChangedAfterItIsSealed() throws Exception {
        publish("orders", "me", "a");
        Batch before = sealed();

        batch.makeLate();
        batch.move(18);
        assertThat(Batch.parseFrom(batch.sealed()))
                .isEqualTo(before.toBuilder().setLate(true).setIncarnation(18).build());
        batch.makeNoOp("a", 18, AdmissionControl.NO_LEADER);
        assertThat(Batch.parseFrom(batch.sealed()))
                .isEqualTo(before.toBuilder().clearCommands().setIncarnation(18).build());
    }

    @Test
    void shouldNotLetAPublishOvertakeACommand() throws Exception {
        publish("orders", "me", "before");
        batch.add(new ProposalItem.Command("", Commands.closeSession("me"), false, 0, reply -> {}));
        publish("orders", "me", "behind");

        assertThat(described()).containsExactly("orders: before", "CLOSE_SESSION", "orders: behind");
    }

    @Test
    void shouldCountNamesThatOutweighTheirMessages() {
        batch.add(new ProposalItem.Publish(new TestPublication("orders", "i".repeat(900), "a"), 0));

        assertThat(batch.bytes()).isGreaterThan(900);
    }

    @Test
    void shouldBeFullAtTheLimitOfItems() {
        for (int i = 0; i < 3; i++) {
            publish("orders", "me", "a");
            assertThat(batch.isFull(SETTINGS)).isFalse();
        }
        publish("orders", "me", "a");
        assertThat(batch.isFull(SETTINGS)).isTrue();
    }

    @Test
    void shouldHaveNoRoomForWhatExceedsTheLimitOfBytesUnlessItIsAlone() {
        ProposalItem large = new ProposalItem.Publish(new TestPublication("orders", "me", "x".repeat(700)), 0);
        ProposalItem huge = new ProposalItem.Publish(new TestPublication("orders", "me", "x".repeat(7_000)), 0);
        assertThat(batch.hasCapacityFor(huge, SETTINGS)).isTrue();
        batch.add(large);
        assertThat(batch.isFull(SETTINGS)).isFalse();
        assertThat(batch.hasCapacityFor(large, SETTINGS)).isFalse();
        batch.add(large);
        assertThat(batch.isFull(SETTINGS)).isTrue();
    }

    @Test
    void shouldTellEachPublisherWhatBecameOfHisMessage() throws Exception {
        TestPublication kept = publish("orders", "me", "a");
        TestPublication cut = publish("orders", "outsider", "b");
        TestPublication keptToo = publish("orders", "me", "c");
        TestPublication elsewhere = publish("invoices", "me", "d");
        List<ReplyProto> replies = new ArrayList<>();
        batch.add(new ProposalItem.Command("", Commands.openSession("me"), false, 0, replies::add));
        sealed();
        ReplyProto opened = ReplyProto.newBuilder()
                .setRefusal(Refusals.of(Refusal.Code.CLIENT_ID_REGISTERED))
                .build();
        batch.answered(BatchReply.newBuilder()
                .addReplies(ReplyProto.newBuilder()
                        .setAppend(AppendReply.newBuilder()
                                .addRefused(RefusedRecord.newBuilder()
                                        .setIndex(1)
                                        .setRefusal(Refusals.of(Refusal.Code.UNKNOWN_PUBLISHER)))))
                .addReplies(ReplyProto.newBuilder().setRefusal(Refusals.of(Refusal.Code.TOO_MANY_CHANNELS)))
                .addReplies(opened)
                .build());
        batch.complete();

        assertThat(kept.answers).containsExactly(TestPublication.STORED);
        assertThat(cut.answers).containsExactly("stan: invalid publish request");
        assertThat(keptToo.answers).containsExactly(TestPublication.STORED);
        assertThat(elsewhere.answers).containsExactly("too many channels");
        assertThat(replies).containsExactly(opened);
    }

    @Test
    void shouldNotGuessWhenTheRepliesAreNotThoseOfItsCommands() throws Exception {
        TestPublication publication = publish("orders", "me", "a");
        sealed();
        batch.answered(BatchReply.getDefaultInstance());

        assertThatThrownBy(batch::complete).hasMessage("batch 5 of 1 commands has 0 replies");
        assertThat(publication.answers).isEmpty();
    }

    private TestPublication publish(String channel, String clientId, String text) {
        TestPublication publication = new TestPublication(channel, clientId, text);
        batch.add(new ProposalItem.Publish(publication, 0));
        return publication;
    }

    private Batch sealed() throws InvalidProtocolBufferException {
        batch.seal("a", 17, 5, 0, false);
        return Batch.parseFrom(batch.sealed());
    }

    /** A line for each command. */
    private List<String> described() throws InvalidProtocolBufferException {
        Batch sealed = sealed();
        assertThat(sealed.getGateway()).isEqualTo("a");
        assertThat(sealed.getIncarnation()).isEqualTo(17);
        assertThat(sealed.getNumber()).isEqualTo(5);
        return sealed.getCommandsList().stream().map(LogBatchTest::described).toList();
    }

    private static String described(CommandProto command) {
        return switch (command.getCommandCase()) {
            case APPEND ->
                command.getAppend().getChannel() + ": "
                        + String.join(" ", Commands.texts(command.getAppend().getRecords()));
            default -> command.getCommandCase().toString();
        };
    }
}

package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CloseSessionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConfigureProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.proto.command.TickProto;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChangeSet;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BatchApplierTest {
    private static final CommandProto TICK =
            CommandProto.newBuilder().setTick(TickProto.getDefaultInstance()).build();
    private static final CommandProto ALICE = CommandProto.newBuilder()
            .setOpenSession(OpenSessionProto.newBuilder().setClientId("alice"))
            .build();

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private long index;

    private static Batch batch(long incarnation, long number, CommandProto... commands) {
        return Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(incarnation)
                .setNumber(number)
                .addAllCommands(List.of(commands))
                .build();
    }

    private BatchReply apply(Batch batch) throws InvalidProtocolBufferException {
        assertThat(BatchApplier.check(batch)).isEmpty();
        return BatchReply.parseFrom(BatchApplier.apply(1, ++index, batch, state).reply());
    }

    private static Batch merged(Batch... batches) {
        return Batch.newBuilder().addAllMerged(List.of(batches)).build();
    }

    @Test
    void shouldCheckTheNumberOfEachBatchInAMergedEntry() throws Exception {
        Batch early = batch(1, 2, ALICE).toBuilder().setGateway("b").build();

        BatchReply reply = apply(merged(early, batch(7, 1, ALICE)));

        assertThat(BatchReply.parseFrom(reply.getMerged(0)).getExpectedNumber()).isEqualTo(1);
        assertThat(apply(batch(7, 2, ALICE)).toByteString()).isNotEqualTo(reply.getMerged(1));
        assertThat(apply(batch(7, 1, ALICE)).toByteString()).isEqualTo(reply.getMerged(1));
    }

    @Test
    void shouldKeepAMalformedMergedEntryOutOfTheLog() {
        Batch valid = batch(7, 1, TICK);

        assertThat(BatchApplier.check(merged(valid, batch(7, 0)))).contains("number 0");
        assertThat(BatchApplier.check(merged(merged(valid)))).contains("inside another");
        assertThat(BatchApplier.check(valid.toBuilder().addMerged(valid).build()))
                .contains("also a batch");
    }

    @Test
    void shouldRefuseOnlyTheInvalidCommandsOfAMergedEntry() throws Exception {
        Batch mixed = batch(7, 1, ack(5L), ALICE, open("x".repeat(5_000), ""));
        Batch other = batch(1, 1, open("bob", "")).toBuilder().setGateway("b").build();

        BatchReply reply = apply(BatchValidator.withoutInvalidCommands(merged(mixed, other)));

        assertThat(BatchReply.parseFrom(reply.getMerged(0)).getRepliesList())
                .extracting(each -> each.getRefusal().getCode())
                .containsExactly(Refusal.Code.INVALID_COMMAND, Refusal.Code.NONE, Refusal.Code.INVALID_COMMAND);
        assertThat(state.session("alice")).isNotNull();
        assertThat(state.session("bob")).isNotNull();
        assertThat(apply(BatchValidator.withoutInvalidCommands(mixed))
                        .getReplies(2)
                        .getRefusal()
                        .getArguments(0))
                .isEqualTo("open_session.client_id is too long, maximum allowed is 4096 bytes");
    }

    @Test
    void shouldRecordFewRefusalsThatQuoteLongNames() throws Exception {
        apply(batch(7, 1, ALICE, open("eve", "x".repeat(4_000))));

        BatchReply reply = apply(batch(7, 2).toBuilder()
                .addAllCommands(Collections.nCopies(999, open("eve", "")))
                .addCommands(ALICE)
                .build());

        assertThat(reply.getSerializedSize()).isLessThan(80_000);
        assertThat(reply.getReplies(0).getOpenSession().getRegisteredHeartbeatInbox())
                .hasSize(4_000);
        assertThat(reply.getReplies(998).getRefusal().getCode()).isEqualTo(Refusal.Code.OVERLOADED);
        assertThat(reply.getReplies(999).getOpenSession().getRegisteredSession())
                .isPositive();
    }

    @Test
    void shouldNameOnlyTheFirstClientsOfAChannelInUse() throws Exception {
        Batch.Builder clients = batch(7, 1).toBuilder();
        for (int i = 0; i < 30; i++) {
            clients.addCommands(open("c" + i, ""));
            clients.addCommandsBuilder()
                    .getSubscribeBuilder()
                    .setClientId("c" + i)
                    .setChannel("c")
                    .setAckInbox("a" + i)
                    .setMaxInFlight(1)
                    .setAckWaitSecs(1);
        }
        clients.addCommandsBuilder().getDeleteChannelBuilder().setChannel("c");

        assertThat(apply(clients.build()).getReplies(60).getRefusal().getArgumentsList())
                .hasSize(21)
                .endsWith("c19", "10 other clients");
    }

    private static CommandProto open(String clientId, String heartbeatInbox) {
        return CommandProto.newBuilder()
                .setOpenSession(
                        OpenSessionProto.newBuilder().setClientId(clientId).setHeartbeatInbox(heartbeatInbox))
                .build();
    }

    @Test
    void shouldAnswerFromTheRecordWhenABatchComesAgain() throws Exception {
        BatchReply first = apply(batch(7, 1, ALICE, TICK));
        apply(batch(7, 2, ALICE));

        assertThat(first.getRepliesCount()).isEqualTo(2);
        assertThat(apply(batch(7, 1, ALICE, TICK))).isEqualTo(first);
        assertThat(apply(batch(7, 2, ALICE))).isNotEqualTo(first);
        BatchApplier.Result repeated = BatchApplier.apply(1, 9, batch(7, 1, ALICE, TICK), state);
        assertThat(repeated.effects()).isEmpty();
    }

    @Test
    void shouldAnswerFromTheRecordAfterARestore() throws Exception {
        BatchReply reply = apply(batch(7, 1, ALICE));
        store.write(state.drainChanges());
        state = store.restore();

        assertThat(apply(batch(7, 1, ALICE))).isEqualTo(reply);
    }

    @Test
    void shouldNameTheExpectedNumberWhenABatchIsMissing() throws Exception {
        assertThat(apply(batch(7, 2, ALICE)).getExpectedNumber()).isEqualTo(1);
        apply(batch(7, 1, TICK));
        assertThat(apply(batch(7, 3, ALICE)).getExpectedNumber()).isEqualTo(2);
        assertThat(apply(batch(8, 2, ALICE)).getExpectedNumber()).isEqualTo(1);
        assertThat(state.session("alice")).isNull();
    }

    @Test
    void shouldForgetAGatewaysEarlierIncarnationWhenItStartsAgain() throws Exception {
        apply(batch(7, 1, TICK));
        apply(batch(8, 1, TICK));

        assertThat(apply(batch(7, 2, ALICE)).getSuperseded()).isTrue();
        assertThat(apply(batch(8, 2, ALICE)).getRepliesCount()).isEqualTo(1);
        assertThat(state.session("alice")).isNotNull();
    }

    /** A gateway was cut off with them, and their client has opened another session elsewhere. */
    @Test
    void shouldNotDoToALaterSessionWhatWasAskedOfAnEarlierOne() throws Exception {
        apply(batch(7, 1, ALICE));
        long earlier = state.sessionTable().sessionNumber("alice");
        CommandProto close = CommandProto.newBuilder()
                .setCloseSession(
                        CloseSessionProto.newBuilder().setClientId("alice").setSession(earlier))
                .build();
        CommandProto subscribe = CommandProto.newBuilder()
                .setSubscribe(SubscribeProto.newBuilder()
                        .setClientId("alice")
                        .setChannel("orders")
                        .setInbox("_INBOX.a")
                        .setAckInbox("_INBOX.ack")
                        .setMaxInFlight(1)
                        .setAckWaitSecs(30)
                        .setSession(earlier))
                .build();
        apply(batch(7, 2, close, ALICE));
        long later = state.sessionTable().sessionNumber("alice");
        assertThat(later).isGreaterThan(earlier);

        BatchReply refused =
                apply(batch(7, 3, subscribe, close).toBuilder().setLate(true).build());
        assertThat(refused.getRepliesList())
                .extracting(reply -> StanErrors.of(reply.getRefusal()))
                .containsOnly("stan: unknown clientID");
        assertThat(state.sessionTable().sessionNumber("alice")).isEqualTo(later);
        assertThat(state.channel("orders")).isNull();

        BatchReply done = apply(batch(7, 4, subscribe, close));
        assertThat(done.getRepliesList())
                .as("at once, when a gateway may only not know yet who is registered")
                .extracting(reply -> StanErrors.of(reply.getRefusal()))
                .containsOnly("");
        assertThat(state.session("alice")).isNull();
    }

    @Test
    void shouldReplyWithTheNumberOfANewSession() throws Exception {
        CommandProto close = CommandProto.newBuilder()
                .setCloseSession(CloseSessionProto.newBuilder().setClientId("alice"))
                .build();

        apply(batch(7, 1, ALICE, close));
        BatchReply second = apply(batch(7, 2, ALICE, close));

        assertThat(second.getReplies(0).getOpenedSession()).isEqualTo(2);
        assertThat(state.sessionTable().lastNumber()).isEqualTo(2);
        store.write(state.drainChanges());
        assertThat(store.restore().sessionTable().lastNumber()).isEqualTo(2);
    }

    @Test
    void shouldCloseNoOtherSessionIfOnlyOneIsMeant() throws Exception {
        apply(batch(7, 1, ALICE));
        long earlier = state.sessionTable().sessionNumber("alice");
        CommandProto close = CommandProto.newBuilder()
                .setCloseSession(CloseSessionProto.newBuilder()
                        .setClientId("alice")
                        .setSession(earlier)
                        .setOnlyThis(true))
                .build();

        assertThat(apply(batch(7, 2, close, ALICE, close)).getRepliesList())
                .extracting(reply -> StanErrors.of(reply.getRefusal()))
                .containsExactly("", "", "stan: unknown clientID");
        assertThat(state.sessionTable().sessionNumber("alice")).isGreaterThan(earlier);
    }

    @Test
    void shouldDoALateRequestOfTheSessionThatIsStillThere() throws Exception {
        apply(batch(7, 1, ALICE));
        CommandProto close = CommandProto.newBuilder()
                .setCloseSession(CloseSessionProto.newBuilder()
                        .setClientId("alice")
                        .setSession(state.sessionTable().sessionNumber("alice")))
                .build();
        apply(batch(7, 2, close).toBuilder().setLate(true).build());
        assertThat(state.session("alice")).isNull();
    }

    @Test
    void shouldRememberOnlyTheLastFewReplies() throws Exception {
        for (int number = 1; number <= 9; number++) {
            apply(batch(7, number, TICK));
        }
        assertThat(apply(batch(7, 2, TICK)).getRepliesCount()).isEqualTo(1);
        assertThat(apply(batch(7, 1, TICK)).getExpectedNumber()).isEqualTo(10);
    }

    @Test
    void shouldSetTheClockBackOnlyWithTheFirstEntryOfATerm() {
        BatchApplier.apply(1, 1, batch(7, 1, TICK).toBuilder().setTimeNanos(50).build(), state);
        BatchApplier.apply(2, 2, batch(7, 2, TICK).toBuilder().setTimeNanos(40).build(), state);
        BatchApplier.apply(2, 3, batch(7, 3, TICK).toBuilder().setTimeNanos(30).build(), state);
        BatchApplier.apply(3, 4, batch(7, 4, TICK).toBuilder().setTimeNanos(-1).build(), state);

        assertThat(state.clockNanos()).isEqualTo(40);
    }

    @Test
    void shouldKeepTheRecordsOfARunAsTheyCame() throws Exception {
        ByteString records = ByteString.copyFrom(new byte[] {1, 7, 2, 8, 8, 0});
        apply(batch(7, 1, ALICE, append(records, 3)));

        assertThat(state.drainRuns()).containsExactly(new ChangeSet.PutRun(1, 1, 3, 0, records));
        assertThat(state.drainChanges().runs()).isEmpty();
    }

    @Test
    void shouldCutOutTheRecordsOfUnknownPublishers() throws Exception {
        AppendProto run = AppendProto.newBuilder()
                .setChannel("c")
                .addPublishers(
                        PublisherProto.newBuilder().setClientId("mallory").setCount(1))
                .addPublishers(PublisherProto.newBuilder().setClientId("alice").setCount(1))
                .addPublishers(PublisherProto.newBuilder().setClientId("eve").setCount(1))
                .setRecords(ByteString.copyFrom(new byte[] {1, 7, 2, 8, 9, 0}))
                .build();
        apply(batch(7, 1, ALICE, CommandProto.newBuilder().setAppend(run).build()));

        assertThat(state.drainChanges().runs())
                .containsExactly(new ChangeSet.PutRun(1, 1, 1, 0, ByteString.copyFrom(new byte[] {2, 8, 9})));
    }

    @Test
    void shouldRefuseRunsWhoseRecordsDoNotAddUp() {
        ByteString three = ByteString.copyFrom(new byte[] {1, 7, 2, 8, 8, 0});
        assertThat(check(append(three, 3))).isEmpty();
        assertThat(check(append(three, 2))).contains("1 records more than the 2 announced");
        assertThat(check(append(three, 4))).contains("4 records where 3 are left");
        assertThat(check(append(three, -1))).isNotEmpty();
        assertThat(check(append(three, 0))).isNotEmpty();
        assertThat(check(append(ByteString.EMPTY, 0))).contains("malformed records");
        assertThat(check(append(ByteString.copyFrom(new byte[] {3, 7}), 1))).contains("malformed records");
        assertThat(check(append(ByteString.copyFrom(new byte[] {1, 7, -1}), 1))).contains("malformed records");
        assertThat(check(append(ByteString.copyFrom(new byte[] {-1, -1, -1, -1, -1, -1, 1}), 1)))
                .contains("malformed records");
        assertThat(check(append(ByteString.copyFrom(new byte[] {-1, -1, -1, -1, 15}), 1)))
                .contains("malformed records");
    }

    @Test
    void shouldRefuseWhatCannotBeApplied() {
        assertThat(BatchApplier.check(Batch.getDefaultInstance())).contains("without a gateway");
        assertThat(BatchApplier.check(batch(7, 0))).isNotEmpty();
        assertThat(check(CommandProto.getDefaultInstance())).contains("does not know");
        assertThat(check(ack(5L))).contains("half a range");
        assertThat(check(ack(5L, 1L, 6L, 0L))).contains("overlap");
        assertThat(check(ack(-5L, 0L))).contains("63 bits");
        assertThat(check(ack(5L, Long.MAX_VALUE))).contains("ends before it begins");
        assertThat(check(ack(5L, 1L, 7L, 0L, 9L, 90L))).isEmpty();
        assertThat(check(CommandProto.newBuilder()
                        .setConfigure(ConfigureProto.newBuilder()
                                .setSettings(SettingsProto.newBuilder().setMaxBytes(-1)))
                        .build()))
                .isNotEmpty();
    }

    @Test
    void shouldDrainOnlyWhatChanged() throws Exception {
        apply(batch(7, 1, ALICE, append(ByteString.copyFrom(new byte[] {0}), 1)));
        state.drainChanges();
        assertThat(state.drainChanges().rows()).isEmpty();

        apply(batch(7, 2, TICK));
        assertThat(state.drainChanges().rows())
                .extracting(ChangeSet.Row::table)
                .containsExactly(ChangeSet.Table.GATEWAYS);
    }

    private static String check(CommandProto command) {
        return BatchApplier.check(batch(1, 1, command));
    }

    private static CommandProto ack(Long... pairs) {
        return CommandProto.newBuilder()
                .setAck(AckProto.newBuilder().addAllRanges(List.of(pairs)))
                .build();
    }

    private static CommandProto append(ByteString records, int count) {
        return CommandProto.newBuilder()
                .setAppend(AppendProto.newBuilder()
                        .setChannel("c")
                        .addPublishers(
                                PublisherProto.newBuilder().setClientId("alice").setCount(count))
                        .setRecords(records))
                .build();
    }
}

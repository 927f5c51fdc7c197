package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.node.delivery.DeadLetterRules.Rule;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CommandProto.CommandCase;
import io.stanchion.proto.command.DeadLetterReply;
import io.stanchion.proto.command.DeadLettersReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.MemberChanged;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader that delivers each message once, to a durable. */
class MaxDeliveriesTest {
    private static final int MESSAGES = 1_000;

    private final LeaderFixture leader = new LeaderFixture();

    @BeforeEach
    void lead() {
        leader.term.reconfigure(leader.settings(SettingsProto.getDefaultInstance())
                .with(new DeadLetterRules(List.of(new Rule(">", "", "", 1, "dead.>")))));
        for (int i = 1; i <= MESSAGES; i++) {
            leader.store(i, "", "x");
        }
        leader.perform(new Effect.TermBegun(0, List.of()));
    }

    /** @param session 0 if the durable is offline */
    private static MemberChanged durable(long session, String inbox) {
        return new MemberChanged(
                new ConsumerState(1, 9, "orders", 1, MESSAGES, "billing", "", 0, 4_096),
                new MemberState(1, session, inbox, "ack." + inbox, 10_000, 30 * SECOND, true, false, null));
    }

    /** The log applies the oldest proposal, after some time. Returns what it was. */
    private CommandCase answer() {
        CommandProto command = leader.proposed.get(leader.proposed.size() - leader.unanswered.size());
        DeadLettersReply.Builder letters = DeadLettersReply.newBuilder();
        command.getDeadLetters()
                .getLettersList()
                .forEach(letter ->
                        letters.addLetters(DeadLetterReply.newBuilder().setSequence(1)));
        leader.pass(60 * MILLI);
        leader.unanswered
                .remove()
                .accept(ReplyProto.newBuilder().setDeadLetters(letters).build());
        leader.run();
        return command.getCommandCase();
    }

    private List<CommandCase> answerAll() {
        List<CommandCase> answered = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            leader.pass(60 * MILLI);
            if (!leader.unanswered.isEmpty()) {
                answered.add(answer());
            }
        }
        return answered;
    }

    @Test
    void shouldDeliverWhatWaitedForAClientThatWasGoneForLong() {
        leader.perform(durable(1, "old"));
        leader.pass(SECOND);
        leader.perform(durable(0, "old"));
        leader.pass(60 * SECOND);

        List<MsgProto> received = leader.subscribe("new");
        leader.perform(durable(2, "new"));
        leader.pass(SECOND);
        assertThat(received).hasSize(MESSAGES);
    }

    @Test
    void shouldReportProgressWhileManyMessagesAreExhausted() {
        leader.subscribe("inbox");
        leader.perform(durable(1, "inbox"));
        leader.pass(31 * SECOND);

        assertThat(answerAll())
                .containsSubsequence(CommandCase.DEAD_LETTERS, CommandCase.PROGRESS, CommandCase.DEAD_LETTERS);
    }

    @Test
    void shouldStoreNoDeadLettersWhileTheDiskIsNearlyFull() {
        leader.publishRefusal = Refusal.Code.DISK_FULL;
        List<MsgProto> received = leader.subscribe("inbox");
        leader.perform(durable(1, "inbox"));
        leader.pass(31 * SECOND);
        assertThat(answerAll()).contains(CommandCase.PROGRESS).doesNotContain(CommandCase.DEAD_LETTERS);

        leader.publishRefusal = Refusal.Code.NONE;
        assertThat(answerAll()).contains(CommandCase.DEAD_LETTERS);
        assertThat(received).hasSize(MESSAGES);
    }

    @Test
    void shouldDeliverTrimmedMessagesFromTheirLettersAndDropThoseWithoutOne() {
        leader.store(MESSAGES + 1, "{\"reply\":\"answers\"}", "letter");
        List<MsgProto> received = leader.subscribe("inbox");
        leader.perform(new MemberChanged(
                new ConsumerState(1, 9, "orders", 3, 4, "billing", "", 3, 4_096),
                new MemberState(1, 1, "inbox", "ack", 4, 30 * SECOND, true, false, null)));
        leader.pass(SECOND);
        LetterReference.Builder letter =
                LetterReference.newBuilder().setLettersId(9).setTimeNanos(7);
        LetterReferences letters = LetterReferences.of(List.of(
                letter.setSequence(1).setLetterSequence(MESSAGES + 2).build(),
                letter.setSequence(2).setLetterSequence(MESSAGES + 1).build()));

        leader.perform(new Effect.MessagesResent(1, 1, List.of(1L, 2L, 3L), letters, 0));
        leader.pass(SECOND);
        leader.perform(new Effect.MessagesChanged(9, 3, 6));
        leader.pass(SECOND);

        assertThat(received)
                .extracting(MsgProto::getSequence)
                .as("5 takes the slot of 1")
                .containsExactly(4L, 2L, 3L, 5L);
        assertThat(received.get(1).getData().toStringUtf8()).isEqualTo("letter");
        assertThat(received.get(1).getReply()).isEqualTo("answers");
        assertThat(received.get(1).getTimestamp()).isEqualTo(7);
    }

    @Test
    void shouldLeaveNamesOutOfALetterThatWouldBeTooLarge() throws IOException {
        assertThat(letter(1_000).getReply()).contains("\"client\":\"shop\",\"durable\":\"billing\",\"reply\":\"rrr");
        assertThat(letter(400).getReply()).endsWith("\"client\":\"shop\",\"durable\":\"billing\"}");
        assertThat(letter(400).getData().size()).isEqualTo(200);
        assertThat(letter(200)).isEqualTo(MsgProto.getDefaultInstance());
    }

    private static MsgProto letter(long bytesMax) throws IOException {
        ByteString original = MsgProto.newBuilder()
                .setReply("r".repeat(300))
                .setData(ByteString.copyFromUtf8("x".repeat(200)))
                .build()
                .toByteString();
        ByteString record = DeadLetterRecord.of(
                new ExhaustedMessage(1, "billing", "", 1, 9, "orders", 17, 5, null), "shop", 0, original, bytesMax);
        return record.isEmpty() ? MsgProto.getDefaultInstance() : MsgProto.parseDelimitedFrom(record.newInput());
    }
}

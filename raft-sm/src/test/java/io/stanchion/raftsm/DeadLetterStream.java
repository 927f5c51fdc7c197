package io.stanchion.raftsm;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.DeadLetterReply;
import io.stanchion.proto.command.DeadLettersProto;
import io.stanchion.proto.command.DeadLettersReply;
import io.stanchion.proto.command.ResendProto;
import io.stanchion.proto.command.ResendReply;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.model.Resending;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The stream {@code DEAD} beside the one of a {@link StreamLog}. Proposes dead letters as a leader does, and resends as an administrator. */
final class DeadLetterStream {
    private static final String NAME = "DEAD";

    /** The stored letters, in order. */
    final List<ExhaustedMessage> letters = new ArrayList<>();

    /** Why the last letter was refused; empty if it was not. */
    String lastError = "";

    private final StreamLog log;

    DeadLetterStream(StreamLog log) {
        this.log = log;
    }

    static StreamConfig.Builder config() {
        return StreamLog.streamConfig().setName(NAME).setSubjects(0, "dead.>").setDiscard(StreamConfig.Discard.NEW);
    }

    void put(JetStreamLeader leader, StreamConfig.Builder config) {
        StreamCommand.Builder command =
                StreamCommand.newBuilder().setAccount(StreamLog.ACCOUNT).setName(NAME);
        boolean isNew = log.state().streams().get(StreamLog.ACCOUNT, NAME) == null;
        leader.apply(CommandProto.newBuilder()
                .setStream(isNew ? command.setCreate(config) : command.setUpdate(config))
                .build());
    }

    /** Applies the letters that are due. The result gives the reply to the leader. */
    Runnable propose(JetStreamLeader leader) {
        return propose(leader, 8);
    }

    Runnable propose(JetStreamLeader leader, int lettersMax) {
        List<ExhaustedMessage> messages = leader.dispatchers().dirtyConsumers().exhausted(lettersMax);
        DeadLettersProto.Builder command = DeadLettersProto.newBuilder().setTerm(log.term);
        for (ExhaustedMessage message : messages) {
            ByteString subject = ByteString.copyFromUtf8(message.stream().target());
            command.addLettersBuilder()
                    .setConsumer(message.consumer())
                    .setSequence(message.sequence())
                    .setRecord(RunRecordCursor.of(StreamRecordCursor.of(subject, ByteString.EMPTY, subject)));
        }
        DeadLettersReply reply = leader.apply(
                        CommandProto.newBuilder().setDeadLetters(command).build())
                .getDeadLetters();
        IntStream.range(0, messages.size())
                .filter(i -> reply.getLetters(i).getSequence() > 0)
                .forEach(i -> letters.add(messages.get(i)));
        return () -> {
            leader.takeEffects();
            for (int i = 0; i < messages.size(); i++) {
                DeadLetterReply answer = reply.getLetters(i);
                lastError = answer.hasError() ? JetStreamError.describe(answer.getError()) : "";
                if (answer.hasError() || answer.getLoop()) {
                    leader.dispatchers().onDeadLetterRefused(messages.get(i), lastError);
                } else {
                    leader.dispatchers().onDeadLetterSettled(messages.get(i));
                }
            }
        };
    }

    void delete(JetStreamLeader leader, long letter) {
        leader.apply(CommandProto.newBuilder()
                .setStream(StreamCommand.newBuilder()
                        .setAccount(StreamLog.ACCOUNT)
                        .setName(NAME)
                        .setDeleteMessage(letter))
                .build());
    }

    StreamLog.Stored originalOf(int letter) {
        return log.published.get(letters.get(letter - 1).sequence());
    }

    /** Offers the newest letters that fit into a command to the consumer {@code C}, so the log must leave out those that it has sent back. */
    ResendReply resend(JetStreamLeader leader) {
        ResendProto.Builder command = ResendProto.newBuilder()
                .setStreamId(log.state()
                        .streams()
                        .get(StreamLog.ACCOUNT, StreamLog.STREAM)
                        .channel()
                        .id())
                .setName("C")
                .setLettersId(
                        letters.isEmpty()
                                ? 0
                                : log.state()
                                        .streams()
                                        .get(StreamLog.ACCOUNT, NAME)
                                        .channel()
                                        .id())
                .setFirst(1)
                .setLast(letters.size());
        for (int i = Math.max(1, letters.size() - Resending.LETTERS_MAX + 1); i <= letters.size(); i++) {
            command.addLettersBuilder()
                    .setLetterSequence(i)
                    .setSubject(ByteString.copyFromUtf8(originalOf(i).subject()))
                    .setSequence(letters.get(i - 1).sequence())
                    .setTimeNanos(originalOf(i).timestampNanos())
                    .setRecord(RunRecordCursor.of(originalOf(i).record()));
        }
        ResendReply reply = leader.apply(
                        CommandProto.newBuilder().setResend(command).build())
                .getResend();
        long last = log.content().last();
        for (long copy = log.published.size() + 1L; copy <= last; copy++) {
            log.published.put(copy, originalOf((int) (reply.getNext() - 1 - last + copy)));
        }
        return reply;
    }
}

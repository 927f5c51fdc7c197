package io.stanchion.gateway.stan;

import io.stanchion.gateway.service.AckSink;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/** A log that records its calls, and replies when the test says so. It records acks as well. */
final class RecordedLog implements ReplicatedLog, AckSink {
    final List<CommandProto> commands = new ArrayList<>();
    /** Those of {@link #commands} that may wait for the next batch. */
    final List<CommandProto> commandsThatCanWait = new ArrayList<>();

    final List<ChannelPublication> publications = new ArrayList<>();
    final List<String> acks = new ArrayList<>();

    /** Ack inboxes of subscriptions whose clients have their answer. */
    final List<String> answered = new ArrayList<>();

    boolean isSaturated;

    AckProto unrecorded = AckProto.getDefaultInstance();
    private final Queue<Consumer<ReplyProto>> unanswered = new ArrayDeque<>();

    @Override
    public void append(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        commands.add(command);
        unanswered.add(onReply);
    }

    @Override
    public void appendWithNextBatch(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        commandsThatCanWait.add(command);
        append(channel, command, onReply);
    }

    @Override
    public void flush() {}

    @Override
    public void publish(ChannelPublication publication) {
        publications.add(publication);
    }

    @Override
    public void onSubscribeAnswered(String ackInbox) {
        answered.add(ackInbox);
    }

    @Override
    public void ack(String ackInbox, long sequence, String user) {
        acks.add(ackInbox + " " + sequence);
    }

    @Override
    public AckProto uncommitted(String ackInbox) {
        return unrecorded;
    }

    @Override
    public List<AckProto> uncommitted(int subscriptionsMax) {
        return unrecorded.getRangesCount() == 0 ? List.of() : List.of(unrecorded);
    }

    @Override
    public Refusal.Code publishRefusal() {
        return Refusal.Code.NONE;
    }

    @Override
    public boolean isSaturated() {
        return isSaturated;
    }

    @Override
    public void onSaturationEnded(Runnable listener) {}

    /** Answers the oldest command that has no answer yet. */
    void answer(ReplyProto reply) {
        unanswered.remove().accept(reply);
    }

    void refuse(Refusal.Code code) {
        answer(ReplyProto.newBuilder().setRefusal(Refusals.of(code)).build());
    }

    CommandProto last() {
        return commands.get(commands.size() - 1);
    }
}

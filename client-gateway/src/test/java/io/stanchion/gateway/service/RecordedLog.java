package io.stanchion.gateway.service;

import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/** A log that records its calls, and replies when the test says so. */
public final class RecordedLog implements StreamLog {
    public final List<CommandProto> commands = new ArrayList<>();
    /** Those of {@link #commands} that may wait for the next batch. */
    public final List<CommandProto> commandsThatCanWait = new ArrayList<>();

    public final List<ChannelPublication> publications = new ArrayList<>();
    public final List<StreamPublication> streamPublications = new ArrayList<>();
    public boolean isSaturated;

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
    public void publish(StreamPublication publication) {
        streamPublications.add(publication);
    }

    @Override
    public Refusal.Code publishRefusal() {
        return Refusal.Code.NONE;
    }

    @Override
    public boolean isSaturated() {
        return isSaturated;
    }

    /** Answers the oldest command that has no answer yet. */
    public void answer(ReplyProto reply) {
        unanswered.remove().accept(reply);
    }

    public void refuse(Refusal.Code code) {
        answer(ReplyProto.newBuilder().setRefusal(Refusals.of(code)).build());
    }

    public CommandProto last() {
        return commands.get(commands.size() - 1);
    }
}

package io.stanchion.raftsm.command;

import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.Streams;

/** Checks and decodes the commands of streams. */
final class StreamCommandCodec {
    private StreamCommandCodec() {}

    static String check(CommandProto proto) {
        StreamCommand command = proto.getStream();
        if (command.getAccount().indexOf('/') >= 0 || command.getName().isEmpty()) {
            return "a stream without a name, or of an invalid account";
        }
        return switch (command.getActionCase()) {
            case PUBLISH -> LargeMessageUpload.isOfBatch(proto) ? "" : check(command.getPublish());
            case PAUSE_CONSUMER, RESET_CONSUMER, CONVERT_CHANNEL -> "";
            case CREATE -> check(command.getName(), command.getCreate());
            case LOAD -> LoadStream.check(command.getName(), command.getLoad());
            case UPDATE -> check(command.getName(), command.getUpdate());
            case DELETE, PURGE, DELETE_MESSAGE, MOVE_CONSUMER -> "";
            case ACTION_NOT_SET -> "a command for a stream that this version does not know";
        };
    }

    private static String check(PublishProto run) {
        if (run.hasSchedules()) {
            return AdvanceSchedules.check(run);
        }
        return run.hasCopy() ? CopyMessages.check(run) : StreamAppend.check(run);
    }

    private static String check(String name, StreamConfig config) {
        return config.getName().equals(name) && config.getChannel().isEmpty()
                ? ""
                : "the configuration of another stream, or of a channel";
    }

    static Command decode(CommandProto proto) {
        StreamCommand command = proto.getStream();
        Command action =
                command.getPedantic() ? new RefuseInheritance(command, decodeAction(proto)) : decodeAction(proto);
        if (!command.getCreateChannel().isEmpty()) {
            action = new PublishToNewChannel(proto, action);
        }
        return command.getExpectedStreamId() == 0
                ? action
                : new ExpectStream(command.getAccount(), command.getName(), command.getExpectedStreamId(), action);
    }

    private static Command decodeAction(CommandProto proto) {
        StreamCommand command = proto.getStream();
        String account = command.getAccount();
        String name = command.getName();
        return switch (command.getActionCase()) {
            case PUBLISH -> {
                PublishProto run = command.getPublish();
                if (LargeMessageUpload.isOfBatch(proto)) {
                    yield new AppendUploadedBatch(
                            proto.getUpload(),
                            new StreamAppend(account, name, ownerOf(command), run, run.getRecords()));
                } else if (run.hasSchedules()) {
                    yield CommandCodec.withUpload(
                            proto, new AdvanceSchedules(account, name, run.getSchedules(), run.getRecords()));
                }
                yield CommandCodec.withUpload(
                        proto,
                        run.hasCopy()
                                ? new CopyMessages(account, name, run, run.getRecords())
                                : new StreamAppend(account, name, ownerOf(command), run, run.getRecords()));
            }
            case CREATE -> new CreateStream(account, command.getCreate(), ownerOf(command), command);
            case UPDATE -> new UpdateStream(account, command.getUpdate(), command);
            case CONVERT_CHANNEL -> new ConvertChannel(account, name);
            case LOAD ->
                CommandCodec.withUpload(
                        proto,
                        new LoadStream(
                                command,
                                ownerOf(command),
                                command.getLoad().getMessages().getRun().getRecords()));
            case DELETE -> new DeleteStream(account, name);
            case PURGE -> new PurgeStream(account, name, command.getPurge());
            case DELETE_MESSAGE -> new DeleteMessage(account, name, command.getDeleteMessage());
            case PAUSE_CONSUMER -> new PauseConsumer(account, name, command.getPauseConsumer());
            case RESET_CONSUMER -> new ResetConsumer(account, name, command.getResetConsumer());
            case MOVE_CONSUMER -> new MoveConsumer(account, name, command.getMoveConsumer());
            case ACTION_NOT_SET ->
                throw new IllegalStateException("a command for a stream that this version does not know");
        };
    }

    private static BudgetOwner ownerOf(StreamCommand command) {
        return BudgetOwner.of(
                Streams.channelName(command.getAccount(), command.getName()), command.getUser(), command.getSource());
    }
}

package io.stanchion.raftsm;

import com.google.protobuf.ByteString;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.TickProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.command.BatchApplier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Builds the commands of the stream {@code S}. */
public final class StreamCommands {
    public static final String ACCOUNT = "$G";
    public static final String NAME = "S";
    public static final CommandProto TICK =
            CommandProto.newBuilder().setTick(TickProto.getDefaultInstance()).build();

    private StreamCommands() {}

    public record Message(String subject, String headers, String data, PublishConditions conditions) {
        public static Message of(String subject, String data) {
            return new Message(subject, "", data, PublishConditions.getDefaultInstance());
        }

        public Message with(PublishConditions.Builder other) {
            return new Message(subject, headers, data, other.build());
        }
    }

    /** Without limits. */
    public static StreamConfig.Builder config() {
        return StreamConfig.newBuilder().setName(NAME).addSubjects("s.>").setAllowRollup(true);
    }

    public static CommandProto create(StreamConfig.Builder config) {
        return of(action().setName(config.getName()).setCreate(config));
    }

    public static CommandProto update(StreamConfig.Builder config) {
        return of(action().setName(config.getName()).setUpdate(config));
    }

    public static CommandProto delete() {
        return of(action().setDelete(DeleteStreamProto.getDefaultInstance()));
    }

    public static CommandProto deleteMessage(long sequence) {
        return of(action().setDeleteMessage(sequence));
    }

    public static CommandProto purge(PurgeProto.Builder purge) {
        return of(action().setPurge(purge));
    }

    public static CommandProto publish(List<Message> messages) {
        PublishProto.Builder run = PublishProto.newBuilder();
        List<ByteString> records = new ArrayList<>();
        for (Message message : messages) {
            if (!message.conditions.equals(PublishConditions.getDefaultInstance())) {
                run.addConditions(message.conditions.toBuilder().setIndex(records.size()));
            }
            records.add(RunRecordCursor.of(
                    StreamRecordCursor.of(utf8(message.subject), utf8(message.headers), utf8(message.data))));
        }
        return of(action().setPublish(run.setRecords(
                ByteString.copyFrom(ByteString.copyFrom(records).toByteArray()))));
    }

    /** Advances schedules, and appends the messages of those that fire. */
    public static CommandProto advance(long streamId, List<ScheduleAdvance> advances, List<Message> messages) {
        CommandProto.Builder command = publish(messages).toBuilder();
        command.getStreamBuilder()
                .getPublishBuilder()
                .getSchedulesBuilder()
                .setStreamId(streamId)
                .addAllAdvances(advances);
        return command.build();
    }

    public static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static StreamCommand.Builder action() {
        return StreamCommand.newBuilder().setAccount(ACCOUNT).setName(NAME);
    }

    private static CommandProto of(StreamCommand.Builder command) {
        return CommandProto.newBuilder().setStream(command).build();
    }

    /** The entry with this index, in a log that has only such entries. */
    public static Batch entry(long index, long timeNanos, CommandProto command) {
        return Batch.newBuilder()
                .setGateway("a")
                .setNumber(index)
                .setTimeNanos(timeNanos)
                .addCommands(command)
                .build();
    }

    public static ReplyProto replyOf(BatchApplier.Result result) {
        try {
            return BatchReply.parseFrom(result.reply()).getReplies(0);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}

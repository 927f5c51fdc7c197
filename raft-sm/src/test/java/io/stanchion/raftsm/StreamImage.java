package io.stanchion.raftsm;

import static java.util.Objects.requireNonNull;

import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.model.ExportedConsumers;
import io.stanchion.raftsm.model.Stream;
import java.util.ArrayList;
import java.util.List;

/** The steps that load the stream of a {@link StreamLog} again, without the first one. */
public record StreamImage(StreamConfig config, List<LoadProto.Builder> steps) {
    /** Also loads some deleted messages and removes them, as a live import does. */
    public static StreamImage of(StreamLog log) {
        Stream stream = requireNonNull(log.state().streams().get(StreamLog.ACCOUNT, StreamLog.STREAM));
        List<LoadProto.Builder> steps = new ArrayList<>();
        ExportedConsumers.page(stream, "")
                .forEach(consumer -> steps.add(LoadProto.newBuilder().setConsumer(consumer)));
        LoadProto.Messages.Builder messages = LoadProto.Messages.newBuilder();
        LoadProto.Removal.Builder removal = LoadProto.Removal.newBuilder();
        long last = stream.content().last();
        for (long sequence = stream.content().first(); sequence <= last; sequence++) {
            StreamLog.Stored message = requireNonNull(log.published.get(sequence));
            boolean isDeleted = !stream.content().contains(sequence);
            if (!isDeleted || sequence % 2 == 0) {
                messages.addSequences(sequence).addTimesNanos(message.timestampNanos());
                messages.getRunBuilder()
                        .setRecords(messages.getRun().getRecords().concat(RunRecordCursor.of(message.record())));
            }
            if (isDeleted) {
                removal.addBounds(sequence).addBounds(sequence);
            }
            if (messages.getSequencesCount() == 100 || (sequence == last && messages.getSequencesCount() > 0)) {
                steps.add(LoadProto.newBuilder().setMessages(messages));
                steps.add(LoadProto.newBuilder().setRemove(removal));
                messages.clear().setPrevious(sequence);
                removal.clear();
            }
        }
        steps.add(LoadProto.newBuilder().setFinish(LoadProto.Finish.newBuilder().setLast(last)));
        return new StreamImage(stream.config(), steps);
    }

    public static CommandProto command(LoadProto.Builder step) {
        return StreamLog.command(StreamCommand.newBuilder().setLoad(step));
    }

    /** The first step of a load. A restore has the creation time 0. */
    public CommandProto begin(long createdNanos) {
        return command(LoadProto.newBuilder()
                .setBegin(LoadProto.Begin.newBuilder().setConfig(config).setCreatedNanos(createdNanos)));
    }
}

package io.stanchion.node.cli.importer;

import io.stanchion.gateway.jetstream.LoadCommandBuilder;
import io.stanchion.gateway.mqtt.MqttStreamFormat;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Loads one converted stream of MQTT. A conversion cannot be continued, so each one replaces the staged stream. */
final class MqttStreamImporter extends StreamLoader {
    private final MqttConversion source;

    /** Null if the stream is not staged. */
    private @Nullable LoadCommandBuilder commands;

    MqttStreamImporter(MqttConversion source, TargetStreams target, ImportBatcher batcher) {
        super(target, batcher);
        this.source = source;
    }

    void copy() throws IOException, InterruptedException {
        batcher.add(JetStreamImport.discardOf(target, source.name()), STEP_WEIGHT, reply -> {});
        StreamCommand begin = beginOf(source.config(), source.createdNanos());
        stage(begin);
        if (!failure.isEmpty()) {
            return;
        } else if (stored.getExisted()) {
            if (stored.getLoadedUntil() != source.last()) {
                failAsEnded(source.last());
            }
            return;
        }
        LoadCommandBuilder load = new LoadCommandBuilder(begin, stored);
        commands = load;
        for (StoredMessage message = source.next(); message != null && failure.isEmpty(); message = source.next()) {
            add(message, load);
            propose(load);
        }
        for (ExportedConsumer consumer : source.consumers()) {
            load.add(LoadProto.newBuilder().setConsumer(consumer).setRequester(MqttStreamFormat.requester()));
        }
        commit(load);
    }

    void finish() throws IOException, InterruptedException {
        LoadCommandBuilder load = commands;
        if (load != null) {
            load.add(LoadProto.newBuilder()
                    .setFinish(LoadProto.Finish.newBuilder()
                            .setLast(source.last())
                            .setLastTimeNanos(source.lastTimeNanos())));
            propose(load);
        }
    }

    LiveImport.Result result() {
        return result(source.name(), source.notes());
    }
}

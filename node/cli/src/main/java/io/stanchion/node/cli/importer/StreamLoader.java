package io.stanchion.node.cli.importer;

import io.stanchion.gateway.jetstream.LoadCommandBuilder;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Proposes the steps that load one staged stream, and keeps the first failure. */
abstract class StreamLoader {
    /** The work of a step without messages, in messages. */
    static final int STEP_WEIGHT = 32;

    final TargetStreams target;
    final ImportBatcher batcher;

    /** The last reply of the log. */
    StreamReply stored = StreamReply.getDefaultInstance();

    String failure = "";

    StreamLoader(TargetStreams target, ImportBatcher batcher) {
        this.target = target;
        this.batcher = batcher;
    }

    final StreamCommand beginOf(StreamConfig config, long createdNanos) {
        return StreamCommand.newBuilder()
                .setAccount(target.account())
                .setName(config.getName())
                .setLoad(LoadProto.newBuilder()
                        .setBegin(LoadProto.Begin.newBuilder().setConfig(config).setCreatedNanos(createdNanos)))
                .build();
    }

    final void stage(StreamCommand begin) throws IOException, InterruptedException {
        batcher.add(
                CommandProto.newBuilder().setStream(begin).build(),
                STEP_WEIGHT,
                reply -> onReply("", reply, LoadCommandBuilder.errorOf(reply)));
        batcher.flush();
    }

    final String failure() {
        return failure;
    }

    final void add(StoredMessage message, LoadCommandBuilder load) {
        try {
            load.addMessage(message);
        } catch (IOException e) {
            fail(e.getMessage() + "; delete it at the old server");
        }
    }

    final void commit(LoadCommandBuilder load) throws IOException, InterruptedException {
        load.flush();
        propose(load);
        batcher.flush();
    }

    final void propose(LoadCommandBuilder load) throws IOException, InterruptedException {
        for (CommandProto next = load.poll(); next != null; next = load.poll()) {
            CommandProto command = next;
            LoadProto step = command.getStream().getLoad();
            String place = step.hasConsumer() ? "consumer " + step.getConsumer().getName() + ": " : "";
            batcher.add(
                    command,
                    Math.max(STEP_WEIGHT, step.getMessages().getSequencesCount()),
                    reply -> onReply(place, reply, load.onReply(command, reply)));
            if (step.hasRemove()) {
                batcher.flush(); // its reply may cause another command
            }
        }
    }

    private void onReply(String place, ReplyProto reply, @Nullable ApiError error) {
        if (error != null && JetStreamError.of(error) == JetStreamError.RESTORE_NAME_IN_USE) {
            fail("this cluster has another stream of this name; delete it with \"stanchion delete-stream\"");
        } else if (error != null) {
            fail(place + JetStreamError.describe(error));
        } else if (reply.hasStream()) {
            stored = reply.getStream();
        }
    }

    final void fail(String reason) {
        failure = failure.isEmpty() ? reason : failure;
    }

    final void failAsEnded(long last) {
        fail("its move has ended at sequence " + stored.getLoadedUntil() + ", but the old server is at " + last
                + " now. To move it again, delete it here with \"stanchion delete-stream\"");
    }

    final LiveImport.Result result(String name, List<String> notes) {
        StreamState state = stored.getState();
        return new LiveImport.Result(
                name,
                state.getFirstSeq(),
                state.getLastSeq(),
                state.getMessages(),
                state.getConsumerCount(),
                failure,
                notes);
    }
}

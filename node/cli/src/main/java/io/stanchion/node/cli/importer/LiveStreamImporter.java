package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.gateway.jetstream.LoadCommandBuilder;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.SourcePosition;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a staged stream equal to its stream at the old server. Each message that the old server still has up to the last copied sequence is
 * here too. So equal counts mean equal messages, and the gaps are only read if the counts differ.
 */
final class LiveStreamImporter {
    /** A stream with more deleted sequences is read again instead, because the server lists each of them in one response. */
    private static final int LISTED_GAPS_MAX = 500_000;

    /** While clients use the old server, reading the gaps takes at most this part of the time. */
    private static final int GAPS_TIME_PARTS = 10;

    /** The work of a step without messages, in messages. */
    private static final int STEP_WEIGHT = 32;

    private final SourceJetStream server;
    private final TargetStreams target;
    private final ImportBatcher batcher;
    private SourceStream source;

    /** Null if the log must be asked how far the stream is copied. */
    private @Nullable LoadCommandBuilder commands;

    private StreamCommand begin = StreamCommand.getDefaultInstance();

    /** The last reply of the log. */
    private StreamReply stored = StreamReply.getDefaultInstance();

    private Map<String, ExportedConsumer> consumers = Map.of();

    /** The last sequence that is copied, or deleted at the old server. */
    private long copiedUntil;

    /** The listing with which the staged stream agrees; null if there is none. */
    private @Nullable SourceStream complete;

    private long gapsDueNanos = System.nanoTime();
    private boolean hasRestarted;
    private String failure = "";

    LiveStreamImporter(SourceStream source, SourceJetStream server, TargetStreams target, ImportBatcher batcher) {
        this.source = source;
        this.server = server;
        this.target = target;
        this.batcher = batcher;
    }

    /** Returns whether a client has used the stream since the last listing. */
    boolean onListed(SourceStream listed) {
        boolean isUsed = !listed.activity().equals(source.activity());
        source = listed;
        return isUsed;
    }

    long lag() {
        return Math.max(0, Math.min(source.messages(), source.last() - copiedUntil));
    }

    String failure() {
        return failure;
    }

    boolean isSettled() {
        return complete != null || !failure.isEmpty();
    }

    /** Copies messages for about this time. Returns whether some are left. */
    boolean copy(long turnNanos, boolean mayBeLast) throws IOException, InterruptedException {
        commands = failure.isEmpty() ? commands : null;
        failure = "";
        complete = null;
        StreamConfig config;
        Map<String, ExportedConsumer> wanted;
        try {
            config = source.config(target.settings());
            wanted = source.consumers(target.settings());
        } catch (IOException e) {
            fail(String.valueOf(e.getMessage()));
            return false;
        }
        LoadCommandBuilder load = begin(config);
        if (load == null) {
            return false;
        } else if (source.last() < copiedUntil) {
            return restart(load);
        } else if (stored.getState().getMessages() > 0 && stored.getState().getFirstSeq() < source.first()) {
            load.remove(1, source.first() - 1); // first, to make room
            commit(load);
        }
        boolean wasCopied = copiedUntil == source.last();
        if (wasCopied && stored.getState().getMessages() < source.messages()) {
            return restart(load);
        }
        copyMessages(load, System.nanoTime() + turnNanos);
        if (!failure.isEmpty() && System.nanoTime() - gapsDueNanos >= 0) {
            removeGaps(load); // deleted messages may be what fills the storage limit
        }
        if (copiedUntil < source.last() || !failure.isEmpty()) {
            return failure.isEmpty();
        }
        boolean lacksNothing = stored.getState().getMessages() >= source.messages();
        if (stored.getState().getMessages() > source.messages()
                && (mayBeLast || System.nanoTime() - gapsDueNanos >= 0)) {
            removeGaps(load);
        }
        copyConsumers(load, wanted);
        complete = lacksNothing && stored.getState().getMessages() <= source.messages() ? source : null;
        return false;
    }

    /** Stages the stream or updates its configuration, if necessary. Returns null after a failure, and if an earlier import has finished it. */
    private @Nullable LoadCommandBuilder begin(StreamConfig config) throws IOException, InterruptedException {
        StreamCommand wanted = StreamCommand.newBuilder()
                .setAccount(target.account())
                .setName(source.name())
                .setLoad(LoadProto.newBuilder()
                        .setBegin(
                                LoadProto.Begin.newBuilder().setConfig(config).setCreatedNanos(source.createdNanos())))
                .build();
        if (commands != null && wanted.equals(begin)) {
            return commands;
        }
        commands = null;
        begin = wanted;
        batcher.add(
                CommandProto.newBuilder().setStream(begin).build(),
                STEP_WEIGHT,
                reply -> onReply("", reply, LoadCommandBuilder.errorOf(reply)));
        batcher.flush();
        if (!failure.isEmpty()) {
            return null;
        } else if (stored.getExisted()) {
            copiedUntil = stored.getLoadedUntil();
            complete = source;
            if (copiedUntil != source.last() && source.hasPublishers()) {
                fail("its move has ended at sequence " + copiedUntil + ", but the old server is at " + source.last()
                        + " now. To move it again, delete it here with \"stanchion delete-stream\"");
            }
            return null;
        }
        copiedUntil = stored.getState().getLastSeq();
        consumers = target.consumers(stored.getStreamId());
        commands = new LoadCommandBuilder(begin, stored);
        return commands;
    }

    /** The old server has lost messages, or deleted ones have come back. A staged stream can only grow at its end, so it is copied anew. */
    private boolean restart(LoadCommandBuilder load) throws IOException, InterruptedException {
        if (hasRestarted) {
            fail("the old server reports " + source.messages() + " messages up to " + source.last()
                    + ", but has delivered " + stored.getState().getMessages() + " up to " + load.last()
                    + ". Check whether its replicas agree");
            return false;
        }
        hasRestarted = true;
        commands = null;
        batcher.add(load.discard(), STEP_WEIGHT, reply -> {});
        return true;
    }

    private void copyMessages(LoadCommandBuilder load, long endNanos) throws IOException, InterruptedException {
        SourceStreamReader reader = new SourceStreamReader(server, source.name(), copiedUntil + 1, source.last());
        try {
            do {
                StoredMessage message = reader.next();
                copiedUntil = message == null ? source.last() : message.getSequence();
                if (message != null) {
                    add(message, load);
                    propose(load);
                }
            } while (copiedUntil < source.last() && failure.isEmpty() && System.nanoTime() - endNanos < 0);
        } catch (SourceException e) {
            commit(load);
            throw e;
        }
        commit(load);
    }

    private void add(StoredMessage message, LoadCommandBuilder load) {
        try {
            load.addMessage(message);
        } catch (IOException e) {
            fail(e.getMessage() + "; delete it at the old server");
        }
    }

    private void removeGaps(LoadCommandBuilder load) throws IOException, InterruptedException {
        long begunNanos = System.nanoTime();
        if (source.last() - source.first() - source.messages() < LISTED_GAPS_MAX) {
            JsonNode state = server.stateWithGaps(source.name());
            load.remove(1, state.path("first_seq").asLong() - 1);
            state.path("deleted").forEach(sequence -> load.remove(sequence.asLong(), sequence.asLong()));
            commit(load);
        }
        if (stored.getState().getMessages() > source.messages()) {
            SourceStreamReader reader = new SourceStreamReader(server, source.name(), 1, load.last());
            long next = 1;
            for (StoredMessage kept = reader.next(); kept != null; kept = reader.next()) {
                load.remove(next, kept.getSequence() - 1);
                propose(load);
                next = kept.getSequence() + 1;
            }
            load.remove(next, load.last());
            commit(load);
        }
        gapsDueNanos = begunNanos + GAPS_TIME_PARTS * (System.nanoTime() - begunNanos);
    }

    /** Removes first, because the former filter of one consumer of a work queue may overlap with the new filter of another. */
    private void copyConsumers(LoadCommandBuilder load, Map<String, ExportedConsumer> wanted)
            throws IOException, InterruptedException {
        consumers.forEach((name, former) -> {
            if (!former.getConfig()
                    .equals(wanted.getOrDefault(name, ExportedConsumer.getDefaultInstance())
                            .getConfig())) {
                load.add(LoadProto.newBuilder().setRemoveConsumer(name));
            }
        });
        wanted.forEach((name, consumer) -> {
            if (!consumer.equals(consumers.get(name))) {
                load.add(LoadProto.newBuilder().setConsumer(consumer));
            }
        });
        consumers = wanted;
        commit(load);
    }

    /** Makes the stream visible to clients, as it was in the last round. */
    void finish(List<SourcePosition> positions) throws IOException, InterruptedException {
        LoadCommandBuilder load = commands;
        if (load != null && complete != null) {
            load.add(LoadProto.newBuilder()
                    .setFinish(LoadProto.Finish.newBuilder()
                            .setLast(complete.last())
                            .setLastTimeNanos(complete.lastTimeNanos())
                            .addAllPositions(positions)));
            propose(load);
        }
    }

    private void commit(LoadCommandBuilder load) throws IOException, InterruptedException {
        load.flush();
        propose(load);
        batcher.flush();
    }

    private void propose(LoadCommandBuilder load) throws IOException, InterruptedException {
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

    private void fail(String reason) {
        failure = failure.isEmpty() ? reason : failure;
    }

    LiveImport.Result result() {
        StreamState state = stored.getState();
        return new LiveImport.Result(
                source.name(),
                state.getFirstSeq(),
                state.getLastSeq(),
                state.getMessages(),
                state.getConsumerCount(),
                failure,
                source.repetitions());
    }
}

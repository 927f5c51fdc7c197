package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.gateway.jetstream.LoadCommandBuilder;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.SourcePosition;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a staged stream equal to its stream at the old server. Each message that the old server still has up to the last copied sequence is
 * here too. So equal counts mean equal messages, and the gaps are only read if the counts differ.
 */
final class LiveStreamImporter extends StreamLoader {
    /** A stream with more deleted sequences is read again instead, because the server lists each of them in one response. */
    private static final int LISTED_GAPS_MAX = 500_000;

    /** While clients use the old server, reading the gaps takes at most this part of the time. */
    private static final int GAPS_TIME_PARTS = 10;

    private final SourceJetStream server;
    private SourceStream source;

    /** Null if the log must be asked how far the stream is copied. */
    private @Nullable LoadCommandBuilder commands;

    private StreamCommand begin = StreamCommand.getDefaultInstance();

    private Map<String, ExportedConsumer> consumers = Map.of();

    /** The last sequence that is copied, or deleted at the old server. */
    private long copiedUntil;

    /** The listing with which the staged stream agrees; null if there is none. */
    private @Nullable SourceStream complete;

    private long gapsDueNanos = System.nanoTime();
    private boolean hasRestarted;

    LiveStreamImporter(SourceStream source, SourceJetStream server, TargetStreams target, ImportBatcher batcher) {
        super(target, batcher);
        this.source = source;
        this.server = server;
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
        StreamCommand wanted = beginOf(config, source.createdNanos());
        if (commands != null && wanted.equals(begin)) {
            return commands;
        }
        commands = null;
        begin = wanted;
        stage(begin);
        if (!failure.isEmpty()) {
            return null;
        } else if (stored.getExisted()) {
            copiedUntil = stored.getLoadedUntil();
            complete = source;
            if (copiedUntil != source.last() && source.hasPublishers()) {
                failAsEnded(source.last());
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

    LiveImport.Result result() {
        return result(source.name(), source.repetitions());
    }
}

package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.row.RunIndex;
import io.stanchion.raftsm.store.MessageReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The real machine behind a log of one node that commits whatever it is given as soon as the test says so; one command per entry. */
final class MemoryMachine implements ReplicatedLog, MessageReader, RunIndex {
    private final Map<Long, NavigableMap<Long, ChangeSet.PutRun>> channels = new TreeMap<>();
    private final MachineState state = MachineState.restore(this, IndexStore.EMPTY, List.of());
    private final Queue<Entry> queued = new ArrayDeque<>();
    private final LongSupplier clockNanos;
    private long index;

    /** Commands that cannot wait for others, so each of them may cause a log entry. */
    final List<CommandProto.CommandCase> urgent = new ArrayList<>();

    /** Commands that travel with the next batch. */
    final List<CommandProto.CommandCase> deferred = new ArrayList<>();

    MemoryMachine(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    private record Entry(CommandProto command, Consumer<ReplyProto> onReply) {}

    MachineState state() {
        return state;
    }

    boolean isIdle() {
        return queued.isEmpty();
    }

    /** Applies all that is queued, in order, as the leader of {@code term}. */
    void commit(long term, BiConsumer<Long, List<Effect>> onEffects) {
        for (Entry entry = queued.poll(); entry != null; entry = queued.poll()) {
            index++;
            Batch batch = Batch.newBuilder()
                    .setGateway("a")
                    .setIncarnation(1)
                    .setNumber(index)
                    .addCommands(entry.command())
                    .setTimeNanos(clockNanos.getAsLong())
                    .build();
            if (!BatchApplier.check(batch).isEmpty()) {
                throw new AssertionError(BatchApplier.check(batch));
            }
            BatchApplier.Result result = BatchApplier.apply(term, index, batch, state);
            state.drainChanges().runs().forEach(run -> runs(run.channelId()).put(run.first(), run));
            onEffects.accept(term, result.effects());
            entry.onReply().accept(firstReply(result.reply()));
        }
    }

    private static ReplyProto firstReply(ByteString reply) {
        try {
            return BatchReply.parseFrom(reply).getReplies(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void append(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        urgent.add(command.getCommandCase());
        queued.add(new Entry(command, onReply));
    }

    @Override
    public void appendWithNextBatch(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        deferred.add(command.getCommandCase());
        queued.add(new Entry(command, onReply));
    }

    @Override
    public void flush() {}

    @Override
    public void publish(ChannelPublication publication) {
        byte[] record = new byte[publication.recordBytes()];
        publication.writeRecord(record, 0);
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        for (int left = record.length; ; left >>>= 7) {
            records.write(left > 127 ? (left & 127) | 128 : left);
            if (left <= 127) {
                break;
            }
        }
        records.writeBytes(record);
        AppendProto append = AppendProto.newBuilder()
                .setChannel(publication.channel())
                .addPublishers(PublisherProto.newBuilder()
                        .setConnId(publication.connId())
                        .setClientId(publication.clientId())
                        .setCount(1))
                .setRecords(ByteString.copyFrom(records.toByteArray()))
                .build();
        append(
                publication.channel(),
                CommandProto.newBuilder().setAppend(append).build(),
                reply -> {
                    if (reply.getAppend().getRefusedCount() > 0) {
                        publication.onRefused(reply.getAppend().getRefused(0).getRefusal());
                    } else {
                        publication.onStored();
                    }
                });
    }

    @Override
    public Refusal.Code publishRefusal() {
        return Refusal.Code.NONE;
    }

    @Override
    public boolean isSaturated() {
        return false;
    }

    @Override
    public void read(long channelId, long first, long last, Sink sink) {
        Long from = runs(channelId).floorKey(first);
        for (ChangeSet.PutRun run : runs(channelId)
                .subMap(from == null ? first : from, true, last, true)
                .values()) {
            try {
                CodedInputStream in = run.records().newCodedInput();
                for (long sequence = run.first(); sequence < run.first() + run.count(); sequence++) {
                    ByteString record = ByteString.copyFrom(in.readRawBytes(in.readRawVarint32()));
                    if (sequence >= first && sequence <= last) {
                        sink.onMessage(sequence, run.timestampNanos(), record);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException("in " + run.records().toString(StandardCharsets.UTF_8), e);
            }
        }
    }

    @Override
    public void readUpload(long dataId, Consumer<ByteString> chunks) {
        runs(dataId).values().forEach(run -> chunks.accept(RunRecordCursor.first(run.records())));
    }

    @Override
    public Run runAt(long channelId, long sequence) {
        for (ChangeSet.PutRun run : runs(channelId).values()) {
            if (run.first() + run.count() > sequence) {
                return summary(run);
            }
        }
        return null;
    }

    @Override
    public Run firstRunSince(long channelId, long fromSequence, long timestampNanos) {
        for (ChangeSet.PutRun run : runs(channelId).values()) {
            if (run.first() + run.count() > fromSequence && run.timestampNanos() >= timestampNanos) {
                return summary(run);
            }
        }
        return null;
    }

    private static Run summary(ChangeSet.PutRun run) {
        return new Run(
                run.first(), run.count(), run.timestampNanos(), run.records().size());
    }

    private NavigableMap<Long, ChangeSet.PutRun> runs(long channelId) {
        return channels.computeIfAbsent(channelId, id -> new TreeMap<>());
    }
}

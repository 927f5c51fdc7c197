package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.JetStreamMemberRecord;
import io.stanchion.proto.jetstream.Requester;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.StreamChange.Cause;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies one step of a restore or an import to a {@link StagedStreams staged} stream. The other server has already decided about each message,
 * so only the storage limits can refuse one. The methods return why the step is refused, or null. Owned by the apply thread.
 */
public final class StreamLoad {

    private final MachineState state;
    private final Stream stream;
    private final JetStreamLimits limits;
    private final EffectCollector out;
    private final EffectCollector silent;

    public StreamLoad(MachineState state, Stream stream, EffectCollector out) {
        this.state = state;
        this.stream = stream;
        this.out = out;
        limits = state.settings().jetStream();
        silent = out.withoutDelivery();
    }

    /** Keeps a restore from being discarded as abandoned. */
    public void touch() {
        stream.setLoad(
                stream.load().toBuilder().setActiveNanos(out.activeNanos()).build());
    }

    /** Follows an update of the stream at the other server. */
    public @Nullable ApiError configure(StreamConfig wanted) {
        if (wanted.equals(stream.config())) {
            return null;
        }
        long moreBytes = MemoryCost.ofStream(wanted) - MemoryCost.ofStream(stream.config());
        Refusal noMemory = state.budget().refusal(stream.channel().owner(), moreBytes);
        ApiError error = noMemory != null
                ? JetStreamError.ofRefusal(noMemory)
                : state.streams()
                        .check(stream.account(), stream, wanted, state.streams().addedSubjects(stream, wanted), limits);
        if (error == null) {
            stream.configure(wanted, silent);
        }
        return error;
    }

    /** Stores all messages or none. */
    public @Nullable ApiError append(LoadProto.Messages step, ByteString records) {
        if (step.getPrevious() != stream.content().last) {
            return JetStreamError.WRONG_LAST_SEQUENCE.with(stream.content().last);
        }
        stream.expireIds(silent);
        ApiError error = checkRoom(step, records);
        if (error != null) {
            return error;
        }
        StreamContentEditor editor = stream.edit(Cause.LIMITS, silent);
        StreamRecordCursor record = new StreamRecordCursor(records);
        List<PublishConditions> conditions = step.getRun().getConditionsList();
        int next = 0;
        for (int index = 0, start = 0; record.next(); index++, start = record.end()) {
            ByteString subject = record.subject();
            int size = StreamAppender.sizeOfMessage(stream.config(), subject, record);
            editor.continueExactlyAt(step.getSequences(index), step.getTimesNanos(index));
            SubjectRow row = editor.append(subject, editor.subject(subject), size, records, start, record.end());
            boolean hasConditions =
                    next < conditions.size() && conditions.get(next).getIndex() == index;
            onStored(
                    row,
                    step.getTimesNanos(index),
                    hasConditions ? conditions.get(next++) : PublishConditions.getDefaultInstance());
        }
        editor.finish();
        step.getPositionsList().forEach(position -> SourcePositions.set(stream, position));
        return null;
    }

    /** A staged stream does not enforce {@code max_bytes}, so its reservation does not exempt it from the other limits. */
    private @Nullable ApiError checkRoom(LoadProto.Messages step, ByteString records) {
        StreamConfig config = stream.config();
        long bytes = stream.content().bytes;
        StorageQuota.Room room = state.streams()
                .quota()
                .room(
                        stream.account(),
                        new StorageQuota.Share(config.getStorage(), config.getNumReplicas(), bytes, 0, 0),
                        limits);
        for (StreamRecordCursor record = new StreamRecordCursor(records); record.next(); ) {
            bytes += StreamAppender.sizeOfMessage(config, record.subject(), record);
        }
        JetStreamAccountLimits own = AccountLimits.forReplicas(limits.of(stream.account()), config.getNumReplicas());
        long streamMax = config.getStorage() == StreamConfig.Storage.MEMORY
                ? own.getMemoryMaxStreamBytes()
                : own.getStorageMaxStreamBytes();
        if (config.getMaxBytes() > 0 && streamMax >= 0 && bytes > streamMax) {
            return JetStreamError.MAX_STREAM_BYTES_EXCEEDED.toProto();
        }
        return bytes > room.bytes() || (step.getRun().getConditionsCount() > 0 && room.idBytes() <= 0)
                ? room.error()
                : null;
    }

    /** A publisher that retries across the move must find the ID of its message, for the rest of the duplicate window. */
    private void onStored(SubjectRow row, long timeNanos, PublishConditions conditions) {
        long perSubject = stream.config().getMaxMsgsPerSubject();
        if (perSubject > 0 && row.messages > perSubject) {
            stream.sweepLater(stream.content().first, row.last);
        }
        long storedNanos = Math.min(timeNanos, out.timeNanos());
        long window = stream.config().getDuplicateWindowNanos();
        stream.ids()
                .onStored(
                        stream.ids().candidate(conditions.getMessageId()),
                        row.last,
                        out.timeNanos() - storedNanos < window ? window : 0,
                        storedNanos);
    }

    /** Removes messages as far as the work of this entry allows. Returns how many of the ranges are empty now. */
    public int remove(LoadProto.Removal step) {
        StreamContentEditor editor = stream.edit(Cause.PURGE, silent);
        editor.work().grant(4 * WorkBudget.ROW); // each step makes progress, whatever else its entry has done
        int done = 0;
        while (2 * done < step.getBoundsCount()
                && tryRemove(editor, step.getBounds(2 * done), step.getBounds(2 * done + 1))) {
            editor.work().spend(WorkBudget.ROW);
            done++;
        }
        editor.finish();
        return done;
    }

    private static boolean tryRemove(StreamContentEditor editor, long first, long last) {
        StreamContent content = editor.content();
        if (first <= content.first && last >= content.last) {
            editor.clear();
            return true;
        }
        long end = Math.min(last, content.last);
        return editor.removeIf(Math.max(first, content.first), end, subject -> sequence -> true) > end;
    }

    /** @param term of the entry */
    public @Nullable ApiError putConsumer(ExportedConsumer consumer, Requester requester, long source, long term) {
        removeConsumer(consumer.getName());
        JetStreamMembers members = JetStreamMembers.of(state, stream);
        ConsumerConfigRules rules =
                new ConsumerConfigRules(state, stream, members.all(), PatternOverlapIndex.LOOKUPS_MAX);
        ConsumerConfig config = rules.withDefaults(consumer.getConfig());
        ApiError error =
                rules.isFull() ? JetStreamError.TOO_MANY_CONSUMERS.toProto() : rules.check(consumer.getName(), config);
        if (error != null) {
            return error;
        }
        JetStreamMemberRecord record = ExportedConsumers.recordOf(consumer, out.timeNanos())
                .setConfig(config)
                .setRequester(requester)
                .setSource(source)
                .setStaleAcksUntil(state.deletedConsumers().staleAcksUntil(stream, consumer.getName()))
                .build();
        Refusal noMemory = members.memoryRefusal(record);
        if (noMemory == null) {
            noMemory = state.budget()
                    .pendingRefusal(
                            JetStreamMember.ownerOf(stream, record), MemoryCost.ofRanges(consumer.getPendingCount()));
        }
        if (noMemory != null) {
            return JetStreamError.ofRefusal(noMemory);
        }
        long id = state.subscriptions().nextId();
        JetStreamMember member =
                members.restore(id, record.toBuilder().setConsumer(id).build(), List.of());
        ExportedConsumers.pendingOf(consumer, term).forEach(member.pending()::add);
        member.changed();
        return null;
    }

    public void removeConsumer(String name) {
        JetStreamMembers members = JetStreamMembers.of(state, stream);
        JetStreamMember known = members.get(name);
        if (known != null) {
            members.remove(known);
        }
    }

    /** Makes the stream visible. Other streams or channels may have taken its subjects since the load began. */
    public @Nullable ApiError finish(LoadProto.Finish step) {
        Streams streams = state.streams();
        StreamConfig config = stream.config();
        PatternOverlapIndex added = streams.addedSubjects(stream, config);
        ApiError error = streams.get(stream.account(), config.getName()) != null
                ? JetStreamError.RESTORE_NAME_IN_USE.toProto()
                : streams.check(stream.account(), stream, config, added, limits);
        error = error != null ? error : state.bridge().check(stream.account(), null, config, added);
        if (error != null) {
            return error;
        }
        if (step.getLast() > stream.content().last) {
            stream.edit(Cause.PURGE, silent).skipTo(step.getLast(), step.getLastTimeNanos());
        }
        stream.setLoad(stream.load().toBuilder()
                .setStaged(false)
                .setLoadedUntil(stream.content().last)
                .build());
        stream.channel().markAllDeliverable();
        streams.activate(stream, out);
        step.getPositionsList().forEach(position -> SourcePositions.advance(stream, position));
        SourcePositions.bind(streams, stream);
        if (out.isDelivering()) { // as after an election
            JetStreamMembers.of(state, stream).all().forEach(member -> out.add(member.toEffect(false)));
        }
        return null;
    }

    public void discard() {
        state.deleteStream(stream, silent);
    }
}

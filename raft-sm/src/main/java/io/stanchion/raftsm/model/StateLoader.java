package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.jetstream.DeletedConsumersRecord;
import io.stanchion.proto.jetstream.JetStreamMemberRecord;
import io.stanchion.proto.record.ChannelRecord;
import io.stanchion.proto.record.ChunkedDataRecord;
import io.stanchion.proto.record.GatewayRecord;
import io.stanchion.proto.record.MachineRecord;
import io.stanchion.proto.record.PendingBlockRecord;
import io.stanchion.proto.record.QueueGroupRecord;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.proto.record.SubscriptionRow;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.ChunkedData;
import io.stanchion.raftsm.model.row.CorruptRowException;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.row.RowKeys;
import io.stanchion.raftsm.model.row.RunIndex;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds a machine from its rows. Their order does not matter. */
final class StateLoader {
    private final MachineState state;
    private final Iterable<ChangeSet.Row> rows;

    /** By group or subscription ID. They are built last, because they refer to channels and sessions. */
    private final TreeMap<Long, SubscriptionRecord> subscriptions = new TreeMap<>();

    private final TreeMap<Long, QueueGroupRecord> groups = new TreeMap<>();
    private final TreeMap<Long, JetStreamMemberRecord> jetStreamMembers = new TreeMap<>();
    private final TreeMap<Long, List<PendingBlockRecord>> pendingBlocks = new TreeMap<>();
    private final TreeMap<Long, Channel> channelOf = new TreeMap<>();
    private final TreeMap<Long, Long> channelIds = new TreeMap<>();

    /** The ID of the stream of each view. */
    private final TreeMap<Long, Long> views = new TreeMap<>();

    StateLoader(RunIndex runs, IndexStore index, Iterable<ChangeSet.Row> rows) {
        state = new MachineState(runs, index);
        this.rows = rows;
    }

    static long memoryBytesOf(Iterable<ChangeSet.Row> meta) {
        try {
            for (ChangeSet.Row row : meta) {
                ByteString value = row.value();
                if (value != null && row.key().equals(MachineHeader.KEY)) {
                    return MachineRecord.parseFrom(value).getMemoryBytes();
                }
            }
            return 0;
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptRowException(e);
        }
    }

    MachineState load() {
        try {
            for (ChangeSet.Row row : rows) {
                ByteString value = row.value();
                if (value != null) {
                    read(row.table(), row.key(), value);
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptRowException(e);
        }
        state.restoreLimits();
        views.forEach((id, stream) -> existing(state.channelById(id), "view", id)
                .view(existing(state.channelById(stream), "stream", stream)));
        channelIds.forEach(
                (id, channelId) -> channelOf.put(id, existing(state.channelById(channelId), "channel of", id)));
        Map<Long, Consumer> consumers = restoreConsumers();
        Map<Long, Subscription> restored = restoreSubscriptions(consumers);
        groups.forEach((id, stored) -> {
            Consumer group = existing(consumers.get(id), "group", id);
            for (long member : stored.getMembersList()) {
                group.restoreMember(existing(restored.get(member), "member", member));
            }
        });
        jetStreamMembers.forEach(this::restoreJetStreamMember);
        pendingBlocks.keySet().forEach(id -> existing(restored.get(id), "subscription", id));
        state.storedRows().forEach(StoredRow::count); // from what was read, so that changes on the disk are noticed
        return state;
    }

    private void read(ChangeSet.Table table, ByteString key, ByteString value) throws InvalidProtocolBufferException {
        switch (table) {
            case META -> {
                if (key.equals(MachineHeader.KEY)) {
                    state.header().restore(MachineRecord.parseFrom(value));
                    state.sessionTable().setLastNumber(state.header().nextSession - 1);
                } else if (key.startsWith(DeletedConsumers.KEY_PREFIX)) {
                    state.deletedConsumers().restore(DeletedConsumersRecord.parseFrom(value));
                } else if (ChunkedData.isKey(key)) {
                    state.largeMessages().restore(key, ChunkedDataRecord.parseFrom(value));
                }
            }
            case CHANNELS -> readChannel(RowKeys.number(key, 0), ChannelRecord.parseFrom(value));
            case SESSIONS ->
                state.sessionTable().add(new ClientSession(state.changeLog(), SessionRecord.parseFrom(value)));
            case SUBSCRIPTIONS -> readSubscription(key, SubscriptionRow.parseFrom(value));
            case GATEWAYS -> state.restored(key.toStringUtf8(), GatewayRecord.parseFrom(value));
        }
    }

    private void readChannel(long id, ChannelRecord stored) {
        if (stored.hasStream() && stored.getStream().getConfig().getChannel().isEmpty()) {
            state.streams().restore(id, stored);
            return;
        }
        BudgetOwner creator = BudgetOwner.of(stored.getName(), stored.getUser(), stored.getSource());
        Channel channel = new Channel(
                state.changeLog(),
                state.runs(),
                state.storeTotals(),
                id,
                stored.getName(),
                creator,
                stored.getIncarnation());
        channel.restore(stored);
        state.channelTable().add(channel);
        if (stored.hasStream()) {
            state.streams().add(channel, stored.getStream());
        } else if (stored.getViewedStream() != 0) {
            views.put(id, stored.getViewedStream());
        }
    }

    private void readSubscription(ByteString key, SubscriptionRow row) {
        long id = RowKeys.number(key, 1);
        channelIds.put(id, RowKeys.number(key, 0));
        if (row.hasGroup()) {
            groups.put(id, row.getGroup());
        } else if (row.hasJetStream()) {
            jetStreamMembers.put(id, row.getJetStream());
        } else if (row.hasPendingBlock()) {
            pendingBlocks.computeIfAbsent(id, first -> new ArrayList<>()).add(row.getPendingBlock());
        } else {
            subscriptions.put(id, row.getSubscription());
        }
    }

    /** A queue group has a row of its own. The consumer of a plain subscription is described in the subscription's row. */
    private Map<Long, Consumer> restoreConsumers() {
        Map<Long, Consumer> restored = new TreeMap<>();
        groups.forEach((id, stored) -> {
            ConsumerName name = ConsumerName.of("", stored.getDurableName(), stored.getName());
            Consumer group = restoreConsumer(
                    id, name, stored.getUser(), stored.getSource(), stored.getLastSent(), stored.getReservedSequence());
            group.restoreInboxes(stored.getFormerInboxesList());
            group.addUndelivered(SequenceRanges.fromPairs(stored.getUndeliveredList()));
            group.restoreDeadLetters(stored.getDeadLetters());
            group.restorePaused(stored.getPaused());
            restored.put(id, group);
        });
        subscriptions.forEach((id, stored) -> {
            if (stored.getGroup() == 0) {
                ConsumerName name = ConsumerName.of(stored.getClientId(), stored.getDurableName(), "");
                Consumer plain = restoreConsumer(
                        id,
                        name,
                        stored.getUser(),
                        stored.getSource(),
                        stored.getLastSent(),
                        stored.getReservedSequence());
                plain.restoreInboxes(stored.getFormerInboxesList());
                plain.restoreDeadLetters(stored.getDeadLetters());
                plain.restorePaused(stored.getPaused());
                restored.put(id, plain);
            }
        });
        return restored;
    }

    private Consumer restoreConsumer(
            long id, ConsumerName name, String user, long source, long lastSent, long reservedSequence) {
        Channel channel = existing(channelOf.get(id), "channel of", id);
        BudgetOwner owner = BudgetOwner.of(channel.name(), user, source);
        Consumer consumer = new Consumer(state.changeLog(), id, channel, name, owner, lastSent, reservedSequence);
        channel.add(consumer);
        state.subscriptions().put(consumer);
        return consumer;
    }

    private Map<Long, Subscription> restoreSubscriptions(Map<Long, Consumer> consumers) {
        Map<Long, Subscription> restored = new TreeMap<>();
        subscriptions.forEach((id, stored) -> {
            long consumerId = stored.getGroup() == 0 ? id : stored.getGroup();
            Consumer consumer = existing(consumers.get(consumerId), "group", consumerId);
            ClientSession owner =
                    stored.getOnline() ? existing(state.session(stored.getClientId()), "session of", id) : null;
            Subscription subscription = new Subscription(state.changeLog(), id, consumer);
            subscription.restore(stored, pendingBlocks.getOrDefault(id, List.of()), owner);
            if (stored.getGroup() == 0) {
                consumer.restoreMember(subscription); // the row of a group contains the order of its members
            }
            consumer.channel().add(subscription);
            state.subscriptions().put(subscription);
            restored.put(id, subscription);
        });
        return restored;
    }

    private void restoreJetStreamMember(long id, JetStreamMemberRecord stored) {
        Stream stream = existing(existing(channelOf.get(id), "channel of", id).stream(), "stream of", id);
        JetStreamMembers.of(state, stream)
                .restore(id, stored, Objects.requireNonNullElse(pendingBlocks.remove(id), List.of()));
    }

    private static <T> T existing(@Nullable T found, String what, long id) {
        if (found == null) {
            throw new IllegalStateException("stored rows do not fit together: there is no " + what + " " + id);
        }
        return found;
    }
}

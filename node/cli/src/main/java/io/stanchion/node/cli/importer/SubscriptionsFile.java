package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.node.oldstore.StoredConsumer;
import io.stanchion.node.oldstore.StoredConsumer.Member;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.node.oldstore.UnacknowledgedMessages;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.filestore.SubStateDelete;
import io.stanchion.proto.filestore.SubStateUpdate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one channel: {@code subs.dat} is a log of what happened to them, which is replayed here. A record that cannot be read may
 * have said that a message was sent and not acknowledged. Then only an ack shows that a durable has a message.
 */
final class SubscriptionsFile {
    private static final int NEW = 1;
    private static final int CHANGED = 2;
    private static final int DELETED = 3;
    private static final int ACKNOWLEDGED = 4;
    private static final int SENT = 5;

    private final TreeMap<Long, Member> entries = new TreeMap<>();

    /** By {@link #key}: all sequences without an ack in this file. */
    private final Map<String, UnacknowledgedMessages> possible = new HashMap<>();

    /** Keys of plain durables that began after the last corrupt record. A queue group may be older than its members. */
    private final Set<String> intact = new HashSet<>();

    private boolean isCorrupt;

    /** @param notes receives a sentence for each record that is left out */
    static SubscriptionsFile read(Path file, ReadOptions options, Consumer<String> notes) throws IOException {
        SubscriptionsFile read = new SubscriptionsFile();
        if (Files.exists(file)) {
            try (RecordFile records = new RecordFile(file, RecordFile.Form.TYPED)) {
                while (read.readNext(records, options, notes)) {}
                if (records.cutBytes() > 0) {
                    notes.accept(file + ", offset " + records.end() + ": left out the last " + records.cutBytes()
                            + " bytes, a record that was never written completely");
                }
            }
        }
        return read;
    }

    /** Without a record, a durable can be missing, or can get messages again that its client has acknowledged. */
    private boolean readNext(RecordFile records, ReadOptions options, Consumer<String> notes) throws IOException {
        try {
            if (!records.next()) {
                return false;
            }
            apply(records);
        } catch (CorruptFileException e) {
            options.skipOrThrow(
                    e, note -> notes.accept(note + "; the durables may be incomplete, or get messages again"));
            isCorrupt = true;
            intact.clear();
        }
        return true;
    }

    /** The ID of a plain durable, which it keeps when its client comes back, or the name of a queue group. */
    private static String key(SubState state) {
        return state.getQueueGroup().isEmpty() ? Long.toString(state.getId()) : state.getQueueGroup();
    }

    private void apply(RecordFile record) throws IOException {
        ByteString content = ByteString.copyFrom(record.content(), 0, record.length());
        try {
            switch (record.type()) {
                case NEW -> begin(SubState.parseFrom(content));
                case CHANGED -> put(SubState.parseFrom(content));
                case DELETED -> end(SubStateDelete.parseFrom(content).getId());
                case ACKNOWLEDGED -> acknowledge(SubStateUpdate.parseFrom(content));
                case SENT -> send(SubStateUpdate.parseFrom(content));
                default ->
                    throw new CorruptFileException(
                            record.file(), record.offset(), "there is no record of type " + record.type());
            }
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptFileException(record.file(), record.offset(), "the record is no subscription");
        }
    }

    private void begin(SubState state) {
        put(state);
        if (state.getQueueGroup().isEmpty()) {
            intact.add(key(state));
        }
    }

    private void put(SubState state) {
        entries.merge(
                state.getId(),
                new Member(state, new UnacknowledgedMessages()),
                (known, changed) -> new Member(state, known.pending()));
    }

    private void end(long id) {
        Member ended = entries.remove(id);
        if (ended == null) {
            return;
        }
        String group = ended.state().getQueueGroup();
        if (group.isEmpty()
                || entries.values().stream()
                        .noneMatch(other -> other.state().getQueueGroup().equals(group))) {
            possible.remove(key(ended.state())); // another group can take the name
        }
    }

    private void acknowledge(SubStateUpdate update) {
        Member entry = entries.get(update.getId());
        if (entry != null) {
            entry.pending().remove(update.getSequence());
            if (StoredDurable.isDurable(entry.state())) {
                possible(entry.state()).remove(update.getSequence());
            }
        }
    }

    private UnacknowledgedMessages possible(SubState state) {
        return possible.computeIfAbsent(key(state), unknown -> {
            UnacknowledgedMessages all = new UnacknowledgedMessages();
            all.addAllAfter(0);
            return all;
        });
    }

    private void send(SubStateUpdate update) {
        Member entry = entries.get(update.getId());
        if (entry != null) {
            entry.pending().add(update.getSequence());
            if (update.getSequence() > entry.state().getLastSent()) {
                entries.put(
                        update.getId(),
                        new Member(
                                entry.state().toBuilder()
                                        .setLastSent(update.getSequence())
                                        .build(),
                                entry.pending()));
            }
        }
    }

    /**
     * Everything that outlives its client.
     *
     * @param clients those that were connected when the old server stopped; null if that is not known
     */
    List<StoredDurable> durables(@Nullable Set<String> clients) {
        isCorrupt |= clients == null; // a group may have members that it should not have
        return StoredConsumer.of(entries.values(), clients).stream()
                .filter(StoredConsumer::isDurable)
                .map(consumer -> isCorrupt && !intact.contains(key(consumer.first()))
                        ? consumer.toDurable(possible(consumer.first()))
                        : consumer.toDurable())
                .toList();
    }

    /** How many subscriptions end with their clients. */
    long passing() {
        Collection<Member> all = entries.values();
        return all.stream()
                .filter(entry -> !StoredDurable.isDurable(entry.state()))
                .count();
    }
}

package io.stanchion.raftsm.model;

import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.row.ChannelMessageStats;
import io.stanchion.raftsm.model.row.ChunkedData;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.model.row.RunIndex.Run;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which messages are local and which are in object storage, and answers the leader's questions about that. The chunks of a large
 * message count as a channel of their own. Owned by the apply thread, or by a reader that blocks apply.
 *
 * <p>Invariant: the offloaded runs of a channel precede its local runs.
 */
public final class Tiers {
    private static final long INCOMPLETE = -1;

    private final MachineState state;
    private final ObjectCatalog objects;

    /** @param stream null for a channel of NATS Streaming, even an exposed one */
    public record LocalPart(
            long channelId, String name, @Nullable StreamConfig stream, long bytes) {
        /** About what {@code bytes} counts for each message besides its record. */
        public int messageOverheadBytes() {
            return stream == null ? 0 : StreamAppender.FILE_OVERHEAD_BYTES;
        }
    }

    /**
     * @param isNeeded whether a reader may still fetch the object
     * @param releasedNanos the beginning of its grace period; 0 before
     */
    public record RecordedObject(ObjectId id, long bytes, boolean isNeeded, long releasedNanos) {}

    /**
     * @param owner of the objects that this cluster writes
     * @param confirmedTerm the last term in which a follower has seen the object store of the leader
     */
    public record Summary(long owner, long confirmedTerm, ObjectId newest, long localBytes, long offloadedBytes) {}

    public Tiers(MachineState state) {
        this.state = state;
        objects = state.header().objects;
    }

    // Commands

    public void confirmLocation(long term) {
        MachineHeader header = state.header();
        if (term == header.lastTerm) {
            header.locationConfirmedTerm = term;
            header.changed();
        }
    }

    /** Returns false, and changes nothing, unless the block has the oldest local runs of its channel. */
    public boolean tryOffload(ObjectBlock block, int runs) {
        ObjectCatalog.Row known = objects.get(block.object());
        boolean mayBeDeleted = known == null ? isOrphan(block.object()) : known.releasedNanos != 0;
        if (block.object().term() != state.header().lastTerm || mayBeDeleted) {
            return false;
        }
        Channel channel = state.channelById(block.channelId());
        ChunkedData data = state.largeMessages().byId(block.channelId());
        boolean isAccepted =
                channel != null ? tryOffload(channel, block, runs) : data != null && data.tryOffload(block);
        if (isAccepted) {
            objects.add(block);
            state.changeLog().listOffloaded(block);
        }
        return isAccepted;
    }

    private boolean tryOffload(Channel channel, ObjectBlock block, int runs) {
        ChannelMessageStats messages = channel.messages();
        long next = messages.offloadedLast() + 1;
        if (block.first() < next
                || block.last() > channel.last()
                || state.largeMessages().hasLocalChunks(block)) {
            return false;
        }
        Stream stream = channel.stream();
        StreamContent index = stream == null ? null : stream.indexed();
        long bytes = channel.isOfJetStream()
                ? indexedBytes(Objects.requireNonNull(index), next, block, runs)
                : channelBytes(messages, next, block, runs);
        if (bytes == INCOMPLETE) {
            return false;
        }
        if (index != null) {
            long indexed = channel.isOfJetStream() ? bytes : indexedBytes(index, next, block, runs);
            if (indexed == INCOMPLETE && stream instanceof ChannelBackedStream exposed) {
                // The index of a conversion still has runs that the channel has trimmed. Its next step begins again.
                state.changeLog().index().drop(exposed.takeConversion().space);
            } else {
                index.offloadedBytes += indexed;
            }
        }
        messages.onOffloaded(block.last(), bytes);
        return true;
    }

    /** The size of the messages from {@code from} to the end of the block; {@link #INCOMPLETE} if the block cannot have them all. */
    private static long channelBytes(ChannelMessageStats messages, long from, ObjectBlock block, int runs) {
        long bytes = 0;
        long next = Math.max(from, messages.first());
        for (int left = runs; next <= block.last(); left--) {
            Run run = messages.runs().runContaining(next);
            if (left == 0 || run.first() < block.first() || run.last() > block.last()) {
                return INCOMPLETE;
            }
            bytes += run.bytes() - run.bytesBefore(next);
            next = run.last() + 1;
        }
        return bytes;
    }

    /** As {@link #channelBytes}, as JetStream counts. */
    private static long indexedBytes(StreamContent index, long from, ObjectBlock block, int runs) {
        long bytes = 0;
        RunManifest run = index.runFrom(from);
        for (int left = runs; run != null && run.first() <= block.last(); left--) {
            if (left == 0 || run.first() < block.first() || run.last() > block.last()) {
                return INCOMPLETE;
            }
            bytes += run.bytes();
            run = index.runAfter(run.last());
        }
        return bytes;
    }

    /** Begins the grace period of an orphan, or of an object without stored messages; that is final. After the period, forgets the object. */
    public void release(ObjectId id, long graceNanos) {
        ObjectCatalog.Row row = isOrphan(id) ? objects.addOrphan(id) : objects.get(id);
        if (row == null || hasMessages(row.channelId, row.first, row.last)) {
            return;
        }
        if (row.releasedNanos == 0 || row.releasedNanos > state.clockNanos()) { // again if the clock was set back
            objects.setReleased(row, state.clockNanos());
        } else if (state.clockNanos() - row.releasedNanos >= graceNanos) {
            objects.remove(row);
        }
    }

    // Queries

    /** Whether an object is not recorded, and no later entry can accept a block of it. */
    public boolean isOrphan(ObjectId id) {
        return (id.term() < state.header().lastTerm || !id.isAfter(objects.newest())) && objects.get(id) == null;
    }

    /** Whether a message in {@code first..last} is stored, in either tier. */
    public boolean hasMessages(long channelId, long first, long last) {
        Channel channel = state.channelById(channelId);
        if (channel == null) {
            return state.largeMessages().byId(channelId) != null;
        } else if (last < channel.first()
                || !channel.isOfJetStream()
                || contentOf(channel).holes() == 0) {
            return channel.first() <= last;
        }
        RunManifest run = contentOf(channel).runFrom(first);
        return run != null && run.next(first) <= last;
    }

    private static StreamContent contentOf(Channel channel) {
        return Objects.requireNonNull(channel.stream()).content();
    }

    /** The sequence of the oldest local message; 0 if there is none. */
    public long firstLocal(long channelId) {
        Channel channel = state.channelById(channelId);
        if (channel == null) {
            ChunkedData data = state.largeMessages().byId(channelId);
            return data == null || data.offloadedLast() == data.chunks() ? 0 : data.offloadedLast() + 1;
        }
        long next = Math.max(channel.first(), channel.messages().offloadedLast() + 1);
        if (!channel.isOfJetStream()) {
            return next > channel.last() ? 0 : next;
        }
        RunManifest run = contentOf(channel).runFrom(next);
        return run == null ? 0 : run.next(next);
    }

    /** At most {@code max} channels and streams with a greater ID, ordered by ID. */
    public List<LocalPart> localPartsAfter(long channelId, int max) {
        TreeMap<Long, Channel> found = new TreeMap<>();
        Iterator<Channel> channels = state.channelTable().afterId(channelId).iterator();
        Iterator<Stream> streams = state.streams().afterId(channelId).iterator();
        for (int i = 0; i < max && channels.hasNext(); i++) {
            Channel channel = channels.next();
            found.put(channel.id(), channel);
        }
        for (int i = 0; i < max && streams.hasNext(); i++) {
            Channel channel = streams.next().channel();
            found.put(channel.id(), channel);
        }
        return found.values().stream().limit(max).map(Tiers::localPartOf).toList();
    }

    private static LocalPart localPartOf(Channel channel) {
        Stream stream = channel.isOfJetStream() ? channel.stream() : null;
        long bytes = channel.messages().localBytes();
        return stream == null
                ? new LocalPart(channel.id(), channel.name(), null, bytes)
                : new LocalPart(
                        channel.id(),
                        Streams.channelName(stream.account(), stream.config().getName()),
                        stream.config(),
                        bytes);
    }

    public Optional<RecordedObject> object(ObjectId id) {
        return objects.peek(id).map(this::describe);
    }

    /** Names the messages of an object, for an operator. */
    public String messagesOf(ObjectId id) {
        ObjectCatalog.Row row = objects.get(id);
        if (row == null) {
            return "no messages";
        }
        ChunkedData data = state.largeMessages().byId(row.channelId);
        List<String> places = new ArrayList<>();
        if (data == null) {
            places.add("messages " + row.first + " to " + row.last + " of " + titleOf(row.channelId));
        } else {
            data.forEachMessage(
                    (channelId, sequence) -> places.add("message " + sequence + " of " + titleOf(channelId)));
        }
        return String.join(" and ", places);
    }

    private String titleOf(long channelId) {
        Channel channel = state.channelById(channelId);
        return channel == null
                ? "a deleted channel"
                : (channel.isOfJetStream() ? "stream " : "channel ")
                        + localPartOf(channel).name();
    }

    /** At most {@code max} objects, in the order of their uploads. */
    public List<RecordedObject> objectsAfter(ObjectId id, int max) {
        return objects.after(id, max).stream().map(this::describe).toList();
    }

    private RecordedObject describe(ObjectCatalog.Row row) {
        boolean isNeeded = hasMessages(row.channelId, row.first, row.last) || hasRunsOfFormerChannel(row);
        return new RecordedObject(row.id, row.bytes, isNeeded, row.releasedNanos);
    }

    /**
     * A channel keeps the runs of deleted messages until it trims them, and so does the stream that it is converted to. The index does not know
     * these runs, but a reader of a range finds them in the store, and fetches their object.
     */
    private boolean hasRunsOfFormerChannel(ObjectCatalog.Row row) {
        Stream stream = state.streams().byId(row.channelId);
        if (stream == null || !stream.isConverted() || row.releasedNanos != 0) {
            return false;
        }
        ChannelMessageStats messages = stream.channel().messages();
        return messages.first() <= row.last && messages.runs().isAnyStored(row.first, row.last);
    }

    public Summary summary() {
        return new Summary(
                state.origin().foundedNanos(),
                state.header().locationConfirmedTerm,
                objects.newest(),
                state.localBytes(),
                state.offloadedBytes());
    }
}

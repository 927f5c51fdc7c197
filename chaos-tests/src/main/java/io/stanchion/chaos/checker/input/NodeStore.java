package io.stanchion.chaos.checker.input;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nats.streaming.protobuf.MsgProto;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.LogFiller;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.remote.DirectoryRemoteStorage;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import io.stanchion.raftsm.store.WaitingReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What one node has on its own disk, read while the node is down: no data can come from another node.
 *
 * @param channels without those for dead letters, which hold copies of messages; each subject of the viewed stream is a channel
 * @param streams those of JetStream, with the messages that are not removed
 * @param deadLetters in the order of their channels
 */
public record NodeStore(
        String node,
        Map<String, StoredChannel> channels,
        Map<String, StoredChannel> streams,
        List<StoredMessage> deadLetters,
        StoredDigest digest) {
    private static final String DEAD = "dead.";
    private static final StoredChannel EMPTY = new StoredChannel(1, 0, List.of());

    /** Of all that is stored, messages and other state, as of a log index. */
    public record StoredDigest(long index, Digest digest) {}

    /** Messages in the order of the table; the bounds are those that the node has recorded. */
    public record StoredChannel(long first, long last, List<StoredMessage> messages) {
        public StoredChannel {
            messages = List.copyOf(messages);
        }

        public long count() {
            return last - first + 1;
        }

        public long bytes() {
            return messages.stream().mapToLong(StoredMessage::bytes).sum();
        }
    }

    public NodeStore {
        channels = Map.copyOf(channels);
        streams = Map.copyOf(streams);
        deadLetters = List.copyOf(deadLetters);
    }

    /** Empty if the node does not have the channel. */
    public StoredChannel channel(String name) {
        return channels.getOrDefault(name, EMPTY);
    }

    /** Empty if the node does not have the stream. */
    public StoredChannel stream(String name) {
        return streams.getOrDefault(name, EMPTY);
    }

    /**
     * Reads the data directory of a node that was stopped gracefully, so that its database has caught up with its log. Of a node with an SQL
     * store, reads the cache. Offloaded messages come from the objects that this node names.
     */
    public static NodeStore read(String node, Path dataDirectory, Path objectDirectory) throws IOException {
        AtomicReference<@Nullable Throwable> fault = new AtomicReference<>();
        Map<String, StoredChannel> channels = new TreeMap<>();
        Map<String, StoredChannel> streams = new TreeMap<>();
        List<StoredMessage> deadLetters = new ArrayList<>();
        StoredDigest digest;
        Path sqlCache = dataDirectory.resolve("sql-cache");
        Path directory = Files.isDirectory(sqlCache) ? sqlCache : dataDirectory;
        try (Store store = Store.open(directory, StoreSettings.defaults(), Encryption.off(), fault::set)) {
            store.runs().fetchFrom(new DirectoryRemoteStorage(objectDirectory));
            MachineState state = store.machine();
            digest = new StoredDigest(store.position().index(), state.digest());
            for (Channel channel : state.channels()) {
                if (channel.name().startsWith(LogFiller.CHANNEL) || channel.isView()) {
                    continue;
                }
                StoredChannel stored = read(store, channel, (sequence, record) -> true);
                if (channel.name().startsWith(DEAD)) {
                    deadLetters.addAll(stored.messages());
                } else {
                    channels.put(channel.name(), stored);
                }
            }
            for (Stream stream : state.streams().all()) {
                streams.put(
                        stream.config().getName(),
                        read(
                                store,
                                stream.channel(),
                                (sequence, record) -> stream.content().contains(sequence)));
                if (stream.config().getName().equals(BridgePlan.VIEWED_STREAM)) {
                    for (String subject : List.of(BridgePlan.VIEW, BridgePlan.BESIDE_VIEW)) {
                        channels.put(
                                subject,
                                read(store, stream.channel(), (sequence, record) -> hasSubject(record, subject)));
                    }
                }
            }
        }
        if (fault.get() != null) {
            throw new IOException("the store of node " + node + " can't be read", fault.get());
        }
        return new NodeStore(node, channels, streams, deadLetters, digest);
    }

    private static boolean hasSubject(ByteString record, String subject) {
        return StreamRecordCursor.parse(record).subject().toStringUtf8().equals(subject);
    }

    /** @param isWanted takes a sequence and its record; a run may still hold messages that were removed from a stream */
    private static StoredChannel read(Store store, Channel channel, BiPredicate<Long, ByteString> isWanted) {
        List<StoredMessage> messages = new ArrayList<>();
        WaitingReader.offline(store.runs())
                .read(channel.id(), channel.first(), channel.last(), (sequence, timestamp, record) -> {
                    if (isWanted.test(sequence, record)) {
                        messages.add(
                                new StoredMessage(sequence, timestamp, record.size(), stampOf(record.toByteArray())));
                    }
                });
        return new StoredChannel(channel.first(), channel.last(), messages);
    }

    private static @Nullable MessageStamp stampOf(byte[] record) {
        try {
            return MessageStamp.tryRead(MsgProto.parseFrom(record).getData().toByteArray())
                    .orElse(null);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }
}

package io.stanchion.node.cli.importer;

import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.oldstore.PayloadCipher;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.node.oldstore.StoredMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The data of a nats-streaming-server with a FILE or SQL store: that of a single server, or those of some nodes of a cluster. It is
 * only read. For one thread.
 */
public final class OldStore {
    private final List<OldNodeStore> stores;

    /** Ages of messages refer to this one moment, so that equal limits of both servers keep the same messages. */
    private final long nowNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());

    private final Map<String, Contents> contents = new HashMap<>();
    private StreamingConfig.@Nullable Limits limits;
    private @Nullable OldClusterStore cluster;
    private boolean leavesDurables;

    /** @param kept those messages on disk that the limits of the old server have not deleted */
    public record Contents(OldMessageRange onDisk, OldMessageRange kept) {}

    private OldStore(List<OldNodeStore> stores) {
        this.stores = stores;
    }

    /** @throws IOException if these are neither the directory of a server nor those of nodes of one cluster */
    public static OldStore open(Path... roots) throws IOException {
        List<OldNodeStore> stores = new ArrayList<>();
        for (Path root : roots) {
            stores.add(OldFileStore.open(root));
        }
        return of(stores);
    }

    /**
     * @param stores the caller closes them
     * @throws IOException if these are neither the store of a server nor those of nodes of one cluster
     */
    public static OldStore of(List<? extends OldNodeStore> stores) throws IOException {
        for (int i = 0; i < stores.size(); i++) {
            for (OldNodeStore earlier : stores.subList(0, i)) {
                checkPeers(earlier, stores.get(i));
            }
        }
        return new OldStore(List.copyOf(stores));
    }

    private static boolean isOfCluster(OldNodeStore store) {
        return !store.server().getNodeId().isEmpty();
    }

    private static void checkPeers(OldNodeStore one, OldNodeStore other) throws IOException {
        String both = one.place() + " and " + other.place();
        if (!isOfCluster(one) || !isOfCluster(other)) {
            throw new IOException((isOfCluster(one) ? other : one).place()
                    + " belongs to a server that was not in a cluster; import that directory alone");
        } else if (!one.server().getClusterId().equals(other.server().getClusterId())) {
            throw new IOException(
                    both + " belong to different clusters, " + one.server().getClusterId() + " and "
                            + other.server().getClusterId() + "; name nodes of one cluster only");
        } else if (one.server().getNodeId().equals(other.server().getNodeId())) {
            throw new IOException(both + " both belong to node " + one.server().getNodeId()
                    + "; name the directories of different nodes");
        }
    }

    public String clusterId() {
        return stores.get(0).server().getClusterId();
    }

    /** Whether the directories are those of nodes of a cluster. Then the newest messages and all durables are in Raft logs. */
    public boolean isOfCluster() {
        return isOfCluster(stores.get(0));
    }

    /**
     * Takes the channels, the newest messages and the durables from the newest of these Raft logs.
     *
     * @param logs what the nodes were given with -cluster_log_path, in the order of their directories
     * @param notes receives sentences about the logs
     */
    public void readRaftLogs(List<Path> logs, ReadOptions options, Consumer<String> notes) throws IOException {
        if (!isOfCluster()) {
            throw new IOException(
                    stores.get(0).place() + " belongs to a server that was not in a cluster; leave out --raft-log");
        }
        cluster = OldClusterStore.read(stores, logs, options, notes);
        if (logs.size() > 1) {
            notes.accept("node " + cluster.newestNodeId() + " has the newest Raft log");
        }
    }

    /** Why acknowledged messages may be missing from these stores; empty if they are those of a majority, or of a single server. */
    public Optional<String> minority() {
        if (cluster != null) {
            return cluster.minority();
        }
        return isOfCluster()
                ? Optional.of("without the Raft logs, it is unknown whether a node was behind the others")
                : Optional.empty();
    }

    /** How many more nodes of the cluster make a majority. Until the Raft logs are read, it is taken to have three nodes. */
    public int missingNodes() {
        return cluster != null ? cluster.missingNodes() : Math.max(0, 2 - stores.size());
    }

    /** Skips the durables, so that only messages are read. */
    public void leaveDurables() {
        leavesDurables = true;
    }

    boolean leavesDurables() {
        return leavesDurables;
    }

    /**
     * Leaves out the messages that these limits of the old server have deleted. Its files keep them, without a mark, until a whole file is
     * deleted.
     */
    public void limit(StreamingConfig.Limits oldLimits) {
        limits = oldLimits;
        contents.clear();
    }

    /** How many clients were connected when the server stopped, as far as that is known. */
    public int clientCount() {
        return stores.stream().mapToInt(OldNodeStore::clientCount).max().orElse(0);
    }

    /** The names of all channels, sorted. */
    public List<String> channels() throws IOException {
        if (cluster != null) {
            return List.copyOf(cluster.channels());
        }
        Set<String> names = new TreeSet<>();
        for (OldNodeStore store : stores) {
            names.addAll(store.channels());
        }
        return List.copyOf(names);
    }

    /** Which messages a channel has. The first call reads all of them. */
    public Contents contents(String channel, ReadOptions options) throws IOException {
        Contents known = contents.get(channel);
        if (known == null) {
            OldMessageRange onDisk;
            try (OldChannelMessages messages = open(channel, options, note -> {})) {
                OldLogChannel logged = logged(channel);
                messages.selectAll(logged == null ? 1 : logged.first(), lastUsed(channel, options));
                onDisk = OldMessageRange.of(messages);
            }
            Retention retention = limits == null ? Retention.UNLIMITED : Retention.of(limits, channel);
            known = new Contents(onDisk, retained(channel, onDisk, retention, OldMessageRange::oldBytes, options));
            contents.put(channel, known);
        }
        return known;
    }

    /** The last sequence that occurs elsewhere than in the files of the messages. */
    private long lastUsed(String channel, ReadOptions options) throws IOException {
        if (cluster != null) {
            return cluster.log().state().lastPublished(channel);
        }
        return isOfCluster()
                ? 0
                : stores.get(0).durables(channel, options.skipping(), note -> {}).stream()
                        .mapToLong(StoredDurable::lastSent)
                        .max()
                        .orElse(0);
    }

    /** What limits keep of some messages of a channel. */
    OldMessageRange retained(
            String channel,
            OldMessageRange messageRange,
            Retention retention,
            ToLongFunction<OldMessageRange> size,
            ReadOptions options)
            throws IOException {
        try (OldChannelMessages messages = open(channel, options, note -> {})) {
            messages.select(messageRange);
            return retention.apply(messageRange, messages, size, nowNanos);
        }
    }

    /** The messages that the old server has not deleted. If it still runs, later messages are left to the next import. */
    public OldChannelMessages messages(String channel, ReadOptions options, Consumer<String> notes) throws IOException {
        OldMessageRange kept = contents(channel, options).kept;
        OldChannelMessages messages = open(channel, options, notes);
        messages.select(kept);
        return messages;
    }

    private OldChannelMessages open(String channel, ReadOptions options, Consumer<String> notes) throws IOException {
        List<OldMessageReader> copies = new ArrayList<>();
        OldLogMessages inLog = OldLogMessages.none();
        if (cluster == null) {
            for (OldNodeStore store : stores) {
                if (store.has(channel)) {
                    copies.add(store.messages(channel, options, notes));
                }
            }
        } else {
            for (OldNodeStore store : cluster.holding(channel)) {
                // The log knows which messages must exist, so corruption matters only if a message has no other copy.
                copies.add(store.messages(channel, options.skipping(), notes));
            }
            OldLogChannel logged = logged(channel);
            inLog = logged == null ? inLog : new OldLogMessages(cluster.log(), logged.publishes());
        }
        String place = copies.isEmpty()
                ? stores.get(0).place() + ", channel " + channel
                : copies.get(0).place();
        return new OldChannelMessages(place, copies, inLog, options, notes);
    }

    private @Nullable OldLogChannel logged(String channel) {
        return cluster == null ? null : cluster.log().state().channel(channel);
    }

    /**
     * The durables of a channel.
     *
     * @param last the last message that was read
     * @param notes receives a sentence for each missing part
     */
    public List<StoredDurable> durables(String channel, long last, ReadOptions options, Consumer<String> notes)
            throws IOException {
        if (leavesDurables) {
            return List.of();
        } else if (cluster == null) {
            return stores.get(0).durables(channel, options, notes);
        }
        RaftLog log = cluster.log();
        long logged = log.state().lastPublished(channel);
        if (logged < last) {
            String corruption = "this log ends at message " + logged + " and the files at " + last
                    + ", so the log is an older copy, or the old server still runs and has to be stopped";
            options.skipOrThrow(new CorruptFileException(log.file(), corruption), notes);
        }
        return log.state().durables(channel);
    }

    /** Bytes of all messages, for progress reports. */
    public long messageBytes() throws IOException {
        long bytes = 0;
        for (OldNodeStore store : stores) {
            bytes = Math.max(bytes, store.messageBytes());
        }
        return bytes;
    }

    /** Whether the first payload of every channel looks encrypted. Returns false if there is no payload at all. */
    public boolean looksEncrypted() throws IOException {
        boolean isAny = false;
        for (OldNodeStore store : stores) {
            for (String channel : store.channels()) {
                try (OldMessageReader messages = store.messages(channel, new ReadOptions("", true), note -> {})) {
                    StoredMessage first = messages.seek(1);
                    while (first != null && first.data().length == 0) {
                        first = messages.seek(first.sequence() + 1);
                    }
                    if (first != null && !PayloadCipher.looksEncrypted(first.data())) {
                        return false;
                    }
                    isAny |= first != null;
                }
            }
        }
        return isAny;
    }
}

package io.stanchion.node.cli.importer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The directories and Raft logs of some nodes of an old cluster. Every acknowledged message is in the logs of a majority. So the newest log of any
 * majority has all of them, and its node could have won the next election. That log decides which channels, messages and durables exist. The
 * directories only supply the content of messages.
 */
final class OldClusterStore {
    private final List<Node> nodes;
    private final Node newest;

    private record Node(OldNodeStore store, RaftLog log) {}

    private OldClusterStore(List<Node> nodes) {
        this.nodes = nodes;
        this.newest = Collections.max(nodes, Comparator.comparing(Node::log, RaftLog.OLDEST_FIRST));
    }

    /**
     * @param logs the directory of the Raft log for each store
     * @param notes receives a sentence for each log of which parts are left out
     */
    static OldClusterStore read(List<OldNodeStore> stores, List<Path> logs, ReadOptions options, Consumer<String> notes)
            throws IOException {
        if (logs.size() != stores.size()) {
            throw new IOException("each directory needs its own --raft-log, in the same order; directories: "
                    + stores.size() + ", Raft logs: " + logs.size());
        }
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < stores.size(); i++) {
            nodes.add(new Node(
                    stores.get(i), readLog(logs.get(i), stores.get(i).server().getClusterId(), options, notes)));
        }
        OldClusterStore cluster = new OldClusterStore(nodes);
        cluster.checkLogs();
        return cluster;
    }

    private static RaftLog readLog(Path directory, String clusterId, ReadOptions options, Consumer<String> notes)
            throws IOException {
        List<String> corruptions = new ArrayList<>();
        RaftLog log;
        try {
            log = RaftLog.read(directory, clusterId, options, corruptions::add);
        } catch (CorruptFileException e) {
            throw new IOException(
                    e.getMessage()
                            + "; name the directory and the Raft log of another node instead, or use --skip-corrupt: then the last"
                            + " messages and durables may be missing, and durables may get messages again",
                    e);
        }
        if (!corruptions.isEmpty()) {
            notes.accept(
                    corruptions.get(0) + (corruptions.size() > 1 ? ", and " + (corruptions.size() - 1) + " more" : "")
                            + "; durables may be missing, or get messages again");
        }
        return log;
    }

    private void checkLogs() throws IOException {
        Set<Path> files = new HashSet<>();
        for (Node node : nodes) {
            if (!files.add(node.log.file().toRealPath())) {
                throw new IOException("the Raft log " + node.log.file() + " is named twice; each node has its own");
            }
            if (newest.log.contradicts(node.log)) {
                throw new IOException("the Raft logs " + newest.log.file() + " and " + node.log.file()
                        + " belong to different clusters with the same ID; name nodes of one cluster only");
            }
        }
    }

    /** Why these nodes are no majority; empty if they are one. */
    Optional<String> minority() {
        Set<String> voters = newest.log.voters();
        if (voters.isEmpty()) {
            return Optional.of("the Raft log " + newest.log.file() + " does not list the nodes of the old cluster");
        }
        return missingNodes() == 0
                ? Optional.empty()
                : Optional.of("the old cluster had the nodes " + voters + ", so a majority is " + majority()
                        + ", but the directories are only those of " + namedVoters());
    }

    /** How many more nodes make a majority. */
    int missingNodes() {
        return Math.max(0, majority() - namedVoters().size());
    }

    private int majority() {
        return newest.log.voters().size() / 2 + 1;
    }

    private List<String> namedVoters() {
        return nodes.stream()
                .map(node -> node.store.server().getNodeId())
                .filter(newest.log.voters()::contains)
                .toList();
    }

    /** The node whose log decides. */
    String newestNodeId() {
        return newest.store.server().getNodeId();
    }

    Set<String> channels() throws IOException {
        Set<String> names = new TreeSet<>(newest.log.state().channels());
        for (Node node : nodes) {
            node.store.channels().stream()
                    .filter(channel -> !isDeleted(node, channel))
                    .forEach(names::add);
        }
        return names;
    }

    /** The directories that have messages of this channel, and not of an earlier channel with its name. */
    List<OldNodeStore> holding(String channel) {
        return nodes.stream()
                .filter(node -> node.store.has(channel) && !isDeleted(node, channel))
                .map(Node::store)
                .toList();
    }

    /** Whether the cluster has deleted the channel that this node still has in its directory. */
    private boolean isDeleted(Node node, String channel) {
        Long id = node.log.storedChannelId(channel);
        OldLogChannel present = newest.log.state().channel(channel);
        return id != null && (present == null ? !newest.log.state().isIncomplete() : present.isNewerThan(id));
    }

    RaftLog log() {
        return newest.log;
    }
}

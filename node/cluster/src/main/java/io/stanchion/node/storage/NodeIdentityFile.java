package io.stanchion.node.storage;

import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.io.OldFileStoreDetector;
import io.stanchion.raftsm.model.version.DataFormat;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * The file {@code identity} of a data directory: the node that owns it, and what that node must remember across restarts.
 *
 * @param stage the membership stage of this node
 * @param knownNodes for each other node the ID of the data directory that it had first
 * @param peerIncarnations for each other node the greatest incarnation that it has reported
 */
public record NodeIdentityFile(
        Owner owner,
        PeerId peerId,
        Incarnations incarnations,
        DataDirectory.Stage stage,
        Map<String, String> knownNodes,
        Map<String, Long> peerIncarnations) {
    public static final String FILE = OldFileStoreDetector.IDENTITY_FILE;

    /** Placeholder for the directory ID of a node that this node waits for, see {@link DataDirectory#await}. */
    static final String AWAITED = "awaited";

    private static final Pattern FORMAT = Pattern.compile("^format=(\\d{1,9})$", Pattern.MULTILINE);

    /** The first line covers all others, so a truncated file fails the check too. */
    private static final String CHECKSUM = "checksum=";

    /** @param directoryId a random ID, created with the directory */
    record Owner(String clusterId, String nodeId, String directoryId) {}

    /**
     * The peer ID of the node in the Raft group.
     *
     * @param address address of the node when it took this ID; empty for its first ID
     */
    record PeerId(String id, String address) {}

    /**
     * Incarnations: each process that uses the directory gets a number greater than all before.
     *
     * @param incarnation the present one, or the last one
     * @param compared the last one whose data passed the comparison with the other nodes, or was marked as not to be used
     * @param logSince the one in which the Raft log was last started anew; 0 if it never was
     * @param hasMarks whether the log has {@link RaftLogWatermarks}
     */
    record Incarnations(long incarnation, long compared, long logSince, boolean hasMarks) {
        /** Assigns the current process a greater number. */
        Incarnations renumbered(long next) {
            return new Incarnations(next, compared == incarnation ? next : compared, logSince, hasMarks);
        }

        /** Assigns a new process its number. */
        Incarnations plus(long next) {
            return new Incarnations(next, compared, logSince, hasMarks);
        }

        Incarnations withComparison() {
            return new Incarnations(incarnation, incarnation, logSince, hasMarks);
        }

        Incarnations withNewLog() {
            return new Incarnations(incarnation, compared, incarnation, false);
        }

        Incarnations withMarks() {
            return new Incarnations(incarnation, compared, logSince, true);
        }
    }

    /** Reads the file, or creates an identity if the directory is empty. */
    static NodeIdentityFile read(Path root, String clusterId, String nodeId) throws IOException {
        Path file = root.resolve(FILE);
        if (!Files.exists(file)) {
            if (DataDirectory.isFilled(root.resolve("raft")) || DataDirectory.isFilled(root.resolve("db"))) {
                throw new DataDirectoryException("data directory " + root + " has data but no file \"" + FILE
                        + "\", so its owner is unknown; restore that file or choose an empty directory with dir");
            }
            return new NodeIdentityFile(
                    new Owner(clusterId, nodeId, UUID.randomUUID().toString()),
                    new PeerId(nodeId, ""),
                    new Incarnations(0, 0, 0, false),
                    DataDirectory.Stage.NEW,
                    Map.of(),
                    Map.of());
        }
        checkFormat(root);
        try {
            return parse(Files.readString(file));
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new DataDirectoryException(
                    "data directory " + root + ": its file \"" + FILE
                            + "\" is corrupt; restore that file or choose an empty directory with dir",
                    e);
        }
    }

    /**
     * Refuses a directory of another {@link DataFormat}, and changes nothing. Accepts a directory without a readable format.
     *
     * @throws DataDirectoryException with the remedy
     */
    public static void checkFormat(Path root) throws IOException {
        Path file = root.resolve(FILE);
        Matcher line = FORMAT.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        int format = line.find() ? Integer.parseInt(line.group(1)) : DataFormat.VERSION;
        if (format != DataFormat.VERSION) {
            throw new DataDirectoryException(DataFormat.refusal("data directory " + root, format)
                    + "; nothing was changed; run the build that wrote it, or choose another directory with dir");
        }
    }

    /** @throws IllegalArgumentException if the text was not written by {@link #write} */
    private static NodeIdentityFile parse(String text) throws IOException {
        Properties stored = new Properties();
        stored.load(new StringReader(text));
        if (!text.equals(withChecksum(text.substring(text.indexOf('\n') + 1)))) {
            throw new IllegalArgumentException("wrong checksum");
        }
        return new NodeIdentityFile(
                new Owner(value(stored, "cluster_id"), value(stored, "node_id"), value(stored, "directory_id")),
                new PeerId(value(stored, "raft_id"), value(stored, "raft_place")),
                new Incarnations(
                        Long.parseLong(value(stored, "incarnation")),
                        Long.parseLong(value(stored, "compared")),
                        Long.parseLong(value(stored, "log_since")),
                        Boolean.parseBoolean(value(stored, "log_marks"))),
                DataDirectory.Stage.valueOf(value(stored, "stage")),
                byNode("known_nodes", stored, directoryId -> directoryId),
                byNode("heard_of", stored, Long::valueOf));
    }

    private static <T> Map<String, T> byNode(String key, Properties stored, Function<String, T> value) {
        String text = value(stored, key);
        Map<String, T> found = new TreeMap<>();
        for (String known : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            int separator = known.lastIndexOf('/');
            if (separator < 1) {
                throw new IllegalArgumentException(key + ": " + known);
            }
            found.put(known.substring(0, separator), value.apply(known.substring(separator + 1)));
        }
        return found;
    }

    private static String value(Properties stored, String key) {
        String value = stored.getProperty(key);
        if (value == null) {
            throw new IllegalArgumentException("no " + key);
        }
        return value;
    }

    /** Refuses the directory of another node. */
    void check(Path root, String wantedClusterId, String wantedNodeId) throws DataDirectoryException {
        String clusterId = owner.clusterId;
        String nodeId = owner.nodeId;
        if (!clusterId.equals(wantedClusterId)) {
            throw new DataDirectoryException("data directory " + root + ": cluster ID \"" + wantedClusterId
                    + "\" does not match recovered value of \"" + clusterId
                    + "\"; correct the cluster ID (id), or choose another directory with dir");
        }
        if (nodeId.equals(ClusterConfig.STANDALONE_NODE_ID) && !wantedNodeId.equals(ClusterConfig.STANDALONE_NODE_ID)) {
            throw new DataDirectoryException("data directory " + root
                    + ": stan: cannot restart server in clustered mode if it was not previously clustered; choose another"
                    + " directory with dir, or start it without a cluster");
        } else if (!nodeId.equals(wantedNodeId)) {
            throw new DataDirectoryException("data directory " + root + " belongs to node \"" + nodeId
                    + "\", this is node \"" + wantedNodeId + "\"; correct node_id or dir");
        }
    }

    NodeIdentityFile with(PeerId next) {
        return new NodeIdentityFile(owner, next, incarnations, stage, knownNodes, peerIncarnations);
    }

    NodeIdentityFile with(Incarnations next) {
        return new NodeIdentityFile(owner, peerId, next, stage, knownNodes, peerIncarnations);
    }

    NodeIdentityFile with(DataDirectory.Stage next) {
        return new NodeIdentityFile(owner, peerId, incarnations, next, knownNodes, peerIncarnations);
    }

    boolean isAwaiting(String otherNodeId) {
        return AWAITED.equals(knownNodes.get(otherNodeId));
    }

    /** Adds another node with the ID of its directory. An earlier ID is kept, unless the node is {@link #AWAITED}. */
    NodeIdentityFile withKnownNode(String otherNodeId, String otherDirectoryId) {
        return knownNodes.containsKey(otherNodeId) && !isAwaiting(otherNodeId) && !otherDirectoryId.equals(AWAITED)
                ? this
                : new NodeIdentityFile(
                        owner,
                        peerId,
                        incarnations,
                        stage,
                        plus(knownNodes, otherNodeId, otherDirectoryId),
                        peerIncarnations);
    }

    /** Adds an incarnation that another node has reported. */
    NodeIdentityFile withPeerIncarnation(String otherNodeId, long reported) {
        return reported <= lastPeerIncarnation(otherNodeId)
                ? this
                : new NodeIdentityFile(
                        owner, peerId, incarnations, stage, knownNodes, plus(peerIncarnations, otherNodeId, reported));
    }

    /** 0 if that node has reported none. */
    long lastPeerIncarnation(String otherNodeId) {
        return peerIncarnations.getOrDefault(otherNodeId, 0L);
    }

    private static <T> Map<String, T> plus(Map<String, T> byNode, String nodeId, T value) {
        Map<String, T> more = new TreeMap<>(byNode);
        more.put(nodeId, value);
        return Collections.unmodifiableMap(more);
    }

    static String withChecksum(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + checksum.getValue() + "\n" + text;
    }

    /** The content of the file after its checksum. */
    String text() {
        return String.join(
                        "\n",
                        "# whose data this is; do not edit",
                        "format=" + DataFormat.VERSION,
                        "cluster_id=" + owner.clusterId,
                        "node_id=" + owner.nodeId,
                        "directory_id=" + owner.directoryId,
                        "raft_id=" + peerId.id,
                        "raft_place=" + peerId.address,
                        "incarnation=" + incarnations.incarnation,
                        "compared=" + incarnations.compared,
                        "log_since=" + incarnations.logSince,
                        "log_marks=" + incarnations.hasMarks,
                        "stage=" + stage,
                        "known_nodes=" + text(knownNodes),
                        "heard_of=" + text(peerIncarnations),
                        "")
                .replace("\\", "\\\\");
    }

    void write(Path root) throws DataDirectoryException {
        try {
            AtomicFileWriter.replace(root.resolve(FILE), withChecksum(text()));
        } catch (AtomicMoveNotSupportedException e) {
            throw new DataDirectoryException(
                    "the file system of data directory " + root
                            + " cannot replace a file at once; choose one on a local disk with dir",
                    e);
        } catch (IOException e) {
            throw new DataDirectoryException(root, "cannot be written", e);
        }
    }

    private static String text(Map<String, ?> byNode) {
        return byNode.entrySet().stream()
                .map(known -> known.getKey() + "/" + known.getValue())
                .collect(Collectors.joining(","));
    }

    /** For a directory that an operator has named. */
    static void requireIn(Path root) throws DataDirectoryException {
        if (!Files.exists(root.resolve(FILE))) {
            throw new DataDirectoryException(root
                    + " is not the data directory of a node, or this user cannot read it; name the directory with the file \""
                    + FILE + "\", such as STORE_DIR/stanchion");
        }
    }
}

package io.stanchion.node.storage;

import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.node.config.io.OldFileStoreDetector;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.RaftPeerIds;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of one node. A directory that belongs to another node, cluster or program, or that a running process uses, is refused
 * and not changed.
 *
 * <pre>
 * identity   who owns this directory, and how often it was started
 * cipher     only if the data is encrypted: recognises the right key
 * lock       held while a process uses the directory
 * raft/      the Raft log and votes; {@link RaftLogDirectory} has more files about it
 * db/        RocksDB
 * install/   a checkpoint that is being pulled
 * serve/     checkpoints that other nodes are copying
 * spool/     messages that wait to be republished
 * </pre>
 *
 * The files about corrupt data are described in {@link QuarantineDirectory}, those of a fault-tolerance group in {@link SharedDirectoryLock}.
 */
public final class DataDirectory implements IncarnationCounter, AutoCloseable {
    /** The directory in which "stanchion restore" builds a data directory, before its parts are moved into place. */
    public static final String UNFINISHED_RESTORE = "unfinished-restore";

    /** The directory with the JWTs that were fetched from an account server. */
    public static final String ACCOUNTS = "accounts";

    /** The directory with temporary files, which each start deletes. */
    public static final String SPOOL = "spool";

    private static final List<String> DATA =
            List.of("raft", "db", "install", "serve", RefusedCommandsFile.NAME, RefusedCommands.REPLAY_MARKER);
    private static final List<String> OWN_FILES = List.of(
            NodeIdentityFile.FILE,
            NodeIdentityFile.FILE + AtomicFileWriter.NEXT,
            EncryptionKeyCheckFile.NAME,
            ACCOUNTS,
            SPOOL,
            OcspSettings.SUBDIRECTORY,
            DirectoryLock.FILE,
            "raft",
            "db",
            "install",
            "serve",
            "lost+found");

    private final Path root;
    private final DirectoryLock lock;
    private final IdentityFile identity;
    private final String keyCheck;
    private final long earlierIncarnation;
    private final Lock quarantineLock = new ReentrantLock();
    private final QuarantineDirectory quarantine;
    private final RaftLogDirectory storedLog;
    private final RefusedCommands refusedCommands;
    private volatile String quarantineReason;

    /** The membership stage of the node that owns this directory. */
    public enum Stage {
        /** Not started as a member yet. */
        NEW,
        /** The cluster does not know this node. It waits until an operator adds it. */
        JOINING,
        /** A member that lost its log. It must not vote until the leader has removed it and added it again. */
        REJOINING,
        MEMBER,
        /** A member with a new address. It does not vote until the leader knows that address. */
        MOVING,
        /** An operator has removed this node. It must not return with this data. */
        REMOVED
    }

    private DataDirectory(Path root, DirectoryLock lock, NodeIdentityFile found, String keyCheck) throws IOException {
        this.quarantine = new QuarantineDirectory(root);
        this.quarantineReason = quarantine.quarantineReason().orElse("");
        this.keyCheck = keyCheck;
        this.root = root;
        this.lock = lock;
        this.refusedCommands = new RefusedCommands(root);
        this.identity = new IdentityFile(root, found);
        this.storedLog = new RaftLogDirectory(root, identity);
        this.earlierIncarnation = found.incarnations().compared();
    }

    /**
     * Opens the directory, creating it if it does not exist, and counts this start.
     *
     * @param encryption of the data; it cannot be changed later
     * @param nowMillis wall clock. The incarnation is at least this number, and always greater than the one before
     */
    public static DataDirectory open(Path root, String clusterId, String nodeId, Encryption encryption, long nowMillis)
            throws DataDirectoryException {
        createWritable(root);
        DirectoryLock lock = null;
        try {
            refuseForeignFiles(root);
            lock = DirectoryLock.take(root);
            NodeIdentityFile found = NodeIdentityFile.read(root, clusterId, nodeId);
            found.check(root, clusterId, nodeId);
            if (Files.exists(root.resolve(NodeIdentityFile.FILE))) {
                EncryptionKeyCheckFile.check(root, encryption);
            } else {
                EncryptionKeyCheckFile.begin(root, encryption);
            }
            PrivateDirectory.restrict(root, DataDirectory::isOwn);
            DataDirectory opened = new DataDirectory(root, lock, found, EncryptionKeyCheckFile.checkOf(encryption));
            opened.identity.change(self -> self.with(self.incarnations()
                    .plus(Math.max(nowMillis, self.incarnations().incarnation() + 1))));
            return opened;
        } catch (DataDirectoryException e) {
            closeQuietly(lock);
            throw e;
        } catch (IOException e) {
            closeQuietly(lock);
            throw new DataDirectoryException(root, "cannot be used", e);
        }
    }

    /**
     * Checks whether {@link #open} would accept this directory. Nothing changes: files created for the check are deleted again, and a
     * process that uses the directory is not disturbed.
     */
    public static void check(Path root, String clusterId, String nodeId, Encryption encryption)
            throws DataDirectoryException {
        List<Path> missing = Stream.iterate(
                        root, directory -> directory != null && !Files.exists(directory), Path::getParent)
                .toList();
        try {
            createWritable(root);
            refuseForeignFiles(root);
            NodeIdentityFile.read(root, clusterId, nodeId).check(root, clusterId, nodeId);
            if (Files.exists(root.resolve(NodeIdentityFile.FILE))) {
                EncryptionKeyCheckFile.check(root, encryption);
            }
            for (Path directory : missing) { // the innermost first
                Files.delete(directory);
            }
        } catch (DataDirectoryException e) {
            throw e;
        } catch (IOException e) {
            throw new DataDirectoryException(root, "cannot be used", e);
        }
    }

    /**
     * The ID of the cluster that owns this directory.
     *
     * @throws DataDirectoryException if this is not a data directory, or has a format that this version does not know
     */
    public static String clusterOf(Path root) throws IOException {
        if (!Files.exists(root.resolve(NodeIdentityFile.FILE))) {
            throw new DataDirectoryException(
                    root + " is neither the data directory of a node nor a directory with backups");
        }
        return NodeIdentityFile.read(root, "", "").owner().clusterId();
    }

    static void createWritable(Path root) throws DataDirectoryException {
        Optional<String> refusal = OldFileStoreDetector.refusal(root.toFile());
        if (refusal.isPresent()) {
            throw new DataDirectoryException(refusal.get());
        }
        try {
            PrivateDirectory.create(root);
        } catch (IOException e) {
            throw new DataDirectoryException(root, "cannot be created", e, "choose another with dir");
        }
        if (!Files.isWritable(root)) {
            throw new DataDirectoryException("data directory " + root
                    + " is not writable for this user; change its owner or choose another with dir");
        }
    }

    private static void refuseForeignFiles(Path root) throws IOException {
        List<String> foreign = FileOperations.listNames(root).stream()
                .filter(name -> !isOwn(name))
                .sorted()
                .toList();
        if (foreign.contains(UNFINISHED_RESTORE) && !Files.exists(root.resolve(NodeIdentityFile.FILE))) {
            throw new DataDirectoryException(
                    "data directory " + root + " is incomplete, because a restore into it has not"
                            + " ended; if it was interrupted, run \"stanchion restore\" again");
        } else if (!foreign.isEmpty() && !Files.exists(root.resolve(NodeIdentityFile.FILE))) {
            throw new DataDirectoryException("data directory " + root + " holds files of another program ("
                    + foreign.get(0) + "); choose an empty one with dir");
        }
    }

    private static boolean isOwn(String name) {
        return OWN_FILES.contains(name)
                || name.startsWith(RefusedCommandsFile.NAME)
                || RaftLogDirectory.isOwn(name)
                || QuarantineDirectory.isOwn(name)
                || SharedDirectoryLock.isOwn(name);
    }

    static boolean isFilled(Path directory) throws IOException {
        return Files.isDirectory(directory) && !FileOperations.list(directory).isEmpty();
    }

    public Path root() {
        return root;
    }

    /** The directory of the database in a data directory. */
    public static Path databaseIn(Path root) {
        return root.resolve("db");
    }

    /** The directory of the Raft log in a data directory. */
    public static Path logIn(Path root) {
        return root.resolve("raft");
    }

    public Path raft() {
        return logIn(root);
    }

    /** A number that grows with each start. */
    @Override
    public long incarnation() {
        return identity.present().incarnations().incarnation();
    }

    /**
     * Incarnation of the last earlier process that passed the comparison with the other nodes; 0 if there was none. Processes that stopped
     * before that do not count, because the other nodes may never have heard of their incarnations.
     */
    public long earlierIncarnation() {
        return earlierIncarnation;
    }

    /** Records that no other node remembers more than this disk has. From now on the other nodes may learn this incarnation. */
    public void passComparison() throws DataDirectoryException {
        identity.change(self -> self.with(self.incarnations().withComparison()));
    }

    /** The incarnation in which the Raft log was last started anew; 0 if it never was. */
    public long logSince() {
        return identity.present().incarnations().logSince();
    }

    /** Needed if an earlier directory of this node had a greater incarnation, for example because the clock was ahead then. */
    @Override
    public void exceed(long known) throws DataDirectoryException {
        identity.change(self -> self.incarnations().incarnation() > known
                ? self
                : self.with(self.incarnations().renumbered(known + 1)));
    }

    /** Whether there are files of the Raft log: entries, or at least a vote. */
    public boolean hasLog() throws IOException {
        return isFilled(raft());
    }

    public RefusedCommands refusedCommands() {
        return refusedCommands;
    }

    public RaftLogDirectory log() {
        return storedLog;
    }

    public RaftLogWatermarks marks() {
        return storedLog.marks();
    }

    /** The members according to the Raft log; empty if it holds none. */
    public List<GroupMember> members() throws IOException {
        return RaftLogStartupCheck.members(raft());
    }

    public Stage stage() {
        return identity.present().stage();
    }

    public void enter(Stage next) throws DataDirectoryException {
        identity.change(self -> self.with(next));
    }

    /** The peer ID of this node in the Raft group, see {@link RaftPeerIds}. */
    public String raftId() {
        return identity.present().peerId().id();
    }

    /**
     * Marks this node as a member that lost its log. It gets a new peer ID, because the old ID stands for the lost log. Later attempts at
     * the same address keep the new ID: the leader may still be working on the first attempt.
     */
    public void rejoin(String address) throws DataDirectoryException {
        identity.change(self ->
                self.stage() == Stage.REJOINING && self.peerId().address().equals(address)
                        ? self
                        : self.with(Stage.REJOINING).with(newName(self, address)));
    }

    /** Marks this node as waiting to be added. It gets a new peer ID, which no leader associates with another address. */
    public void join(String address) throws DataDirectoryException {
        identity.change(
                self -> self.stage() == Stage.JOINING && self.peerId().address().equals(address)
                        ? self
                        : self.with(Stage.JOINING).with(newName(self, address)));
    }

    /** Assigns this member a new peer ID for its new address, from the next start on. */
    public void move(String address) throws DataDirectoryException {
        identity.change(self -> self.with(Stage.MOVING).with(newName(self, address)));
    }

    /** Assigns a new peer ID to a node that has no log. */
    public void renewRaftId(String address) throws DataDirectoryException {
        identity.change(self -> self.with(newName(self, address)));
    }

    private static NodeIdentityFile.PeerId newName(NodeIdentityFile self, String address) {
        return new NodeIdentityFile.PeerId(RaftPeerIds.newId(self.owner().nodeId()), address);
    }

    /** Why this data must not be used; empty if it may be. Any thread. */
    public String quarantineReason() {
        return quarantineReason;
    }

    /**
     * Records that this data must not be used after the next start. An earlier reason is kept. The record also counts as a passed
     * comparison: an operator who deletes it decides to use the data as it is.
     *
     * @throws DataDirectoryException if the disk fails; the record may exist nevertheless, as {@link #quarantineReason} then says
     */
    public void markForQuarantine(String reason) throws DataDirectoryException {
        changeQuarantineMark(() -> {
            storedLog.clearForcedVote();
            if (quarantineReason.isEmpty()) {
                quarantineReason = reason; // first: the other nodes must not count on data that may be marked
            }
            quarantine.mark(reason, Instant.now());
        });
        passComparison();
    }

    /** Records that the cluster has lost committed entries. The alarm lasts until an operator ends it. */
    public void raiseAlarm(String reason) throws DataDirectoryException {
        changeQuarantineMark(() -> quarantine.raiseAlarm(reason, Instant.now()));
    }

    /** The text of the alarm; empty if there is none. Any thread. */
    public String alarm() {
        return quarantine.alarm();
    }

    /** Allows this data to be used again, because the other nodes cannot replace it. */
    public void clearQuarantineMark() throws DataDirectoryException {
        changeQuarantineMark(quarantine::clearMark);
    }

    /** A change of the files that {@link QuarantineDirectory} describes. */
    private interface QuarantineMarkChange {
        void make() throws IOException;
    }

    private void changeQuarantineMark(QuarantineMarkChange change) throws DataDirectoryException {
        quarantineLock.lock();
        try {
            change.make();
            quarantineReason = quarantine.quarantineReason().orElse("");
        } catch (IOException e) {
            throw new DataDirectoryException(root, "cannot be written", e);
        } catch (UncheckedIOException e) {
            throw new DataDirectoryException(root, "cannot be written", new IOException(e.getMessage(), e));
        } finally {
            quarantineLock.unlock();
        }
    }

    /** Whether data was quarantined too often recently, which points to a bad disk. */
    public boolean isQuarantinedTooOften() throws IOException {
        return quarantine.isTooOften(Instant.now());
    }

    /**
     * Moves the untrusted data away and starts with an empty disk. The node keeps its identity, and must not vote until the leader has
     * removed it and added it again.
     */
    public void quarantine(String address) throws DataDirectoryException {
        if (stage() != Stage.JOINING) { // a node that was never a member has no votes or acknowledged entries to lose
            rejoin(address);
        }
        beginLogAnew();
        changeQuarantineMark(() -> quarantine.move(DATA));
    }

    /** Why data was last quarantined; empty if that never happened. */
    public String lastReason() {
        try {
            return quarantine.lastReason().orElse("");
        } catch (IOException e) {
            return ""; // only shown to people
        }
    }

    /** Deletes the Raft log and votes. */
    public void deleteLog() throws DataDirectoryException {
        beginLogAnew();
        try {
            Directories.delete(raft());
        } catch (IOException e) {
            throw new DataDirectoryException(root, "cannot be written", e);
        }
    }

    private void beginLogAnew() throws DataDirectoryException {
        identity.change(self -> self.with(self.incarnations().withNewLog()));
        marks().clear();
    }

    public boolean knows(String otherNodeId) {
        return identity.present().knownNodes().containsKey(otherNodeId) && !awaits(otherNodeId);
    }

    /** After a restore or a rebuild: another node, which has no data yet, is to become a member and copy the data of this one. */
    public void await(String otherNodeId) throws DataDirectoryException {
        identity.change(self -> self.withKnownNode(otherNodeId, NodeIdentityFile.AWAITED));
    }

    /** Whether this node {@link #await awaits} the other node, and has not seen it as a member yet. */
    public boolean awaits(String otherNodeId) {
        return identity.present().isAwaiting(otherNodeId);
    }

    public String clusterId() {
        return identity.present().owner().clusterId();
    }

    public String nodeId() {
        return identity.present().owner().nodeId();
    }

    /** A value that differs between encryption keys and does not reveal them; empty if the data is not encrypted. */
    public String keyCheck() {
        return keyCheck;
    }

    /** A random ID, created with this directory. A node whose disk was emptied has a new one. */
    public String directoryId() {
        return identity.present().owner().directoryId();
    }

    /**
     * Records that another node has been part of the cluster.
     *
     * @param otherDirectoryId the {@link #directoryId} of its directory
     * @return whether it was known before with another directory, or has reported as a member
     */
    public boolean remember(String otherNodeId, String otherDirectoryId) throws DataDirectoryException {
        String first = identity.change(self -> self.withKnownNode(otherNodeId, otherDirectoryId))
                .knownNodes()
                .get(otherNodeId);
        boolean hadAnother =
                first != null && !first.equals(otherDirectoryId) && !first.equals(NodeIdentityFile.AWAITED);
        return hadAnother || identity.present().lastPeerIncarnation(otherNodeId) > 0;
    }

    /**
     * Records the greatest incarnation that another node has reported, with whatever directory.
     *
     * @param reported the reported incarnation; 0 for a query only
     * @return the greatest incarnation known before; 0 if there was none
     */
    public long recordPeerIncarnation(String otherNodeId, long reported) throws DataDirectoryException {
        return identity.change(self -> self.withPeerIncarnation(otherNodeId, reported))
                .lastPeerIncarnation(otherNodeId);
    }

    @Override
    public void close() throws IOException {
        marks().close();
        identity.close();
        lock.close();
    }

    private static void closeQuietly(@Nullable DirectoryLock lock) {
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException e) {
            // nothing was written
        }
    }
}

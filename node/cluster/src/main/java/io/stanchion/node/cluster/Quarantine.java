package io.stanchion.node.cluster;

import io.stanchion.node.raft.LogReports;
import io.stanchion.node.raft.LostCommitsException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Quarantines this node's data when the data is corrupt. Thread-safe; no call blocks.
 *
 * <p>The steps: write a mark into the data directory, transfer leadership to another node, restart. At the restart
 * {@link io.stanchion.node.cluster.VoterAdmission} sees the mark, asks the leader to remove this node from the group, moves the data
 * to a quarantine directory, and joins again with an empty directory.
 *
 * <p>{@link #quarantine} restarts the node only if the healthy other members are a majority of the whole group: 2 of 3,
 * or 3 of 5. A healthy member answers, knows a leader, has applied an entry of its current term, and reports no
 * quarantine. The node checks again after writing its mark, because another member may have written a mark at the same
 * time. Without that majority, the node withdraws the mark and retries after a random time. Until then it stays a
 * member, because its data may be the only copy. {@link #quarantineNow} restarts without this check.
 */
public final class Quarantine {
    private static final Logger log = LoggerFactory.getLogger(Quarantine.class);
    private static final long RETRY_MILLIS = 1_000;

    private final DataDirectory data;
    private final Others others;
    private final Node node;
    private final BooleanSupplier stopped;
    private final AtomicReference<@Nullable String> begun = new AtomicReference<>();

    /** Whether {@link #quarantineNow} was called, whose mark must stay. */
    private volatile boolean isReplicaStopped;

    /** The other members of the group. */
    public interface Others {
        /** IDs of the members of the group besides this node; empty if this node is standalone. */
        List<String> members();

        /** Asks another member for its state. Blocks, with a timeout. */
        PeerStateReply ask(String nodeId) throws IOException;
    }

    /** This node. */
    public interface Node {
        /** Transfers leadership to another node, if this node leads. Blocks for a few seconds at most. */
        void transferLeadership();

        /** Stops the node and starts it again in the same process. */
        void restart(String reason);

        /** Exits the process, because there is no other node to copy the data from. */
        void exit(String reason, Throwable cause);
    }

    /** @param stopped whether to give up waiting */
    public Quarantine(DataDirectory data, Others others, Node node, BooleanSupplier stopped) {
        this.data = data;
        this.others = others;
        this.node = node;
        this.stopped = stopped;
    }

    /** What is wrong with this node's data; empty if nothing is. */
    public String reason() {
        String reason = begun.get();
        return reason == null ? "" : reason;
    }

    /**
     * Handles corruption that the replica can run with. The node restarts without its data as soon as the other members are a majority
     * without it. A single node only logs the corruption.
     */
    public void quarantine(String reason) {
        if (!begun.compareAndSet(null, reason)) {
            return;
        }
        if (others.members().isEmpty()) {
            log.error(
                    "the data in {} is corrupt: {}; restore it from a copy, there is no other node to get it from",
                    data.root(),
                    reason);
            return;
        }
        log.error("this node's data can't be trusted: {}", reason);
        start(() -> leaveWhenOthersCanDoWithout(reason));
    }

    /** Handles corruption that stops the replica. The node restarts at once; a single node exits. */
    public void quarantineNow(String reason, Throwable cause) {
        if (others.members().isEmpty()) {
            if (begun.compareAndSet(null, reason)) {
                note(reason);
                node.exit(reason, cause);
            }
            return;
        }
        isReplicaStopped = true;
        begun.compareAndSet(null, reason);
        log.error("this node's data can't be trusted: {}", reason, cause);
        start(() -> {
            boolean isRecorded = !(cause instanceof LostCommitsException loss) || raiseAlarm(loss);
            if (isRecorded && note(reason)) {
                node.restart(reason);
            } else {
                node.exit(reason, cause);
            }
        });
    }

    /**
     * Handles a leader that lacks batches which this node has acknowledged to its clients. The node restarts, to number its batches anew. Its
     * data goes into quarantine only if it has the lost entries, which the leader's next request shows.
     */
    public void onLostBatches(LostCommitsException loss) {
        String reason = String.valueOf(loss.getMessage());
        log.error("{}", reason);
        start(() -> {
            if (raiseAlarm(loss)) {
                node.restart(reason);
            } else {
                node.exit(reason, loss);
            }
        });
    }

    private boolean raiseAlarm(LostCommitsException loss) {
        try {
            data.raiseAlarm(String.valueOf(loss.getMessage()));
            return true;
        } catch (IOException e) {
            log.error("{}", e.getMessage());
            return false;
        }
    }

    /** The alarm that the cluster has lost committed entries; empty if there is none. */
    public String alarm() {
        return data.alarm();
    }

    /**
     * Handles corruption found during the start, before the replica runs. The next start quarantines the data.
     *
     * @throws DataDirectoryException if the mark cannot be written
     */
    public void noteAtStart(String reason) throws DataDirectoryException {
        log.error("this node's data is corrupt: {}", reason);
        data.markForQuarantine(reason);
    }

    private static void start(Runnable task) {
        Threads.startDaemon("quarantine", task);
    }

    private void leaveWhenOthersCanDoWithout(String reason) {
        boolean isLogged = false;
        while (!stopped.getAsBoolean()) {
            if (tryToLeave(reason)) {
                return;
            }
            if (!isLogged) {
                isLogged = true;
                log.error("keeping this node's data in use for now: the others are no majority without it");
            }
            try {
                TimeUnit.MILLISECONDS.sleep(
                        RETRY_MILLIS + ThreadLocalRandom.current().nextLong(RETRY_MILLIS));
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Makes one attempt. A failure counts as "not yet", because this loop is the only one that tries again. */
    private boolean tryToLeave(String reason) {
        try {
            node.transferLeadership();
            // Asked again, because another member may have written a mark at the same time.
            if (canDoWithout() && note(reason) && canDoWithout()) {
                node.restart(reason);
                return true;
            }
        } catch (RuntimeException e) {
            log.error("could not quarantine this node's data, retrying", e);
        }
        if (!isReplicaStopped && !data.quarantineReason().isEmpty()) {
            withdraw(); // also after a failed write, which may have left the mark
        }
        return false;
    }

    private boolean canDoWithout() {
        List<String> members = others.members();
        int majority = (members.size() + 1) / 2 + 1;
        return members.stream().filter(this::isWell).count() >= majority;
    }

    private boolean isWell(String nodeId) {
        try {
            PeerStateReply reply = others.ask(nodeId);
            return !reply.getLeader().isEmpty()
                    && reply.getQuarantineReason().isEmpty()
                    && LogReports.isInStep(reply.getLog());
        } catch (IOException e) {
            log.debug("not counted: {}", e.getMessage());
            return false;
        }
    }

    private boolean note(String reason) {
        try {
            data.markForQuarantine(reason);
            return true;
        } catch (IOException e) {
            log.error("{}", e.getMessage());
            return false;
        }
    }

    private void withdraw() {
        try {
            data.clearQuarantineMark();
        } catch (IOException e) {
            log.error("{}", e.getMessage());
        }
    }
}

package io.stanchion.node.peer;

import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.ChangeRequest;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.StatusReply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks a cluster for one change of its members, and retries until the change is made or refused. A node that does not lead names the leader.
 * While there is no leader, the call waits for some seconds. If the asked node dies, the call asks another one; the change may be made by then.
 */
public final class MembershipChangeCall {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_MILLIS = 200;
    private static final long START_RETRY_MILLIS = 1_000;

    private final AdminCalls calls;
    private final ChangeRequest request;
    private final List<PeerAddress> contacts;
    private final boolean wasMember;
    private int nextIndex;
    private long end;

    /**
     * @param peers nodes to ask
     * @param seen the status that one of them has reported
     */
    public MembershipChangeCall(AdminCalls calls, ChangeRequest request, List<PeerAddress> peers, StatusReply seen) {
        this.calls = calls;
        this.request = request;
        this.contacts = new ArrayList<>(peers);
        seen.getMembersList().stream()
                .map(MembershipChangeCall::address)
                .filter(member -> member.port() > 0 && !contacts.contains(member))
                .forEach(contacts::add);
        this.wasMember = contains(seen, request.getRemove());
    }

    /** As {@link #make(Duration, Consumer)}, without waiting for a new node to start. */
    public String make() throws IOException, InterruptedException {
        return make(Duration.ZERO, reason -> {});
    }

    /**
     * Blocks. Returns a sentence that says what was done.
     *
     * @param startTimeout how long to retry while the node to be added does not answer the leader, or is still starting
     * @param onWait receives the reason for these retries, whenever it changes
     */
    public String make(Duration startTimeout, Consumer<String> onWait) throws IOException, InterruptedException {
        long firstBegan = System.nanoTime();
        String waitReason = "";
        PeerAddress asked = nextAddress();
        end = System.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            long began = System.nanoTime();
            boolean waitsForNode = Duration.ofNanos(began - firstBegan).compareTo(startTimeout) < 0;
            boolean isLastAttempt = began - end > 0;
            try {
                ChangeReply reply = calls.change(
                        asked.host(),
                        asked.port(),
                        request.toBuilder()
                                .setWaitsForNode(waitsForNode)
                                .setLastAttempt(isLastAttempt)
                                .build());
                if (reply.getNotLeader()) {
                    goOn(began, new IOException("the cluster has no leader now; nothing was changed"));
                    asked = reply.getLeader().getPeerPort() > 0 ? address(reply.getLeader()) : nextAddress();
                } else if (reply.getTooSoon() && !isLastAttempt) {
                    TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                } else if (reply.getNodeNotStarted()) {
                    if (!waitsForNode) {
                        throw notStarted(reply);
                    }
                    if (!reply.getError().equals(waitReason)) {
                        waitReason = reply.getError();
                        onWait.accept(waitReason);
                    }
                    TimeUnit.MILLISECONDS.sleep(START_RETRY_MILLIS);
                    end = System.nanoTime() + TIMEOUT_NANOS; // an election during this wait gets the full time
                } else if (reply.getError().isEmpty()) {
                    return reply.getDone();
                } else if (isGone(asked)) {
                    return "node " + request.getRemove() + " is no member any more";
                } else {
                    throw new IOException(reply.getError());
                }
            } catch (AdminCalls.OtherClusterException e) {
                goOn(began, e);
                asked = nextAddress();
            } catch (AdminCalls.NoAnswerException e) {
                goOn(
                        began,
                        new IOException(
                                e.getMessage() + "; the change may have been made, see \"stanchion cluster status\"",
                                e));
                asked = nextAddress();
            }
        }
    }

    private IOException notStarted(ChangeReply reply) {
        Member joining = request.hasReplace() ? request.getReplace().getBy() : request.getAdd();
        return new IOException(
                reply.getError() + "; nothing was changed, correct the address, or start node " + joining.getNodeId()
                        + " there first, with an empty data directory and any secret or certificates of this cluster,"
                        + " and try again when it waits to be added");
    }

    private PeerAddress nextAddress() {
        return contacts.get(nextIndex++ % contacts.size());
    }

    /** Waits before the next attempt, or gives up after ten seconds. Time in which a node worked on the change does not count. */
    private void goOn(long began, IOException otherwise) throws IOException, InterruptedException {
        long now = System.nanoTime();
        if (now - began > TIMEOUT_NANOS / 2) {
            end = now + TIMEOUT_NANOS;
        }
        if (now - end > 0) {
            throw otherwise;
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }

    /** Whether an earlier attempt has removed the node: it was a member before, and the leader does not list it any more. */
    private boolean isGone(PeerAddress leader) {
        if (!wasMember) {
            return false;
        }
        try {
            StatusReply now = calls.status(leader.host(), leader.port());
            return now.getMembersCount() > 0 && !contains(now, request.getRemove());
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean contains(StatusReply seen, String nodeId) {
        return seen.getMembersList().stream()
                .anyMatch(member -> member.getNodeId().equals(nodeId));
    }

    private static PeerAddress address(Member member) {
        return new PeerAddress("", member.getHost(), member.getPeerPort());
    }
}

package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.LocalIdentity;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.peer.PeerCalls;
import io.stanchion.node.peer.PeerChannels;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.StatusReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Appends commands to the log of a running cluster, through the peer port, as the gateway of a node does. Each batch has a number, so a
 * batch that is sent again after a lost answer is applied once. For one thread.
 */
public final class TargetLogAppender implements ImportBatcher.Log, AutoCloseable {
    /** The name of an import in the log. If two imports run at the same time, the later one stops the earlier one. */
    private static final String GATEWAY = "stanchion import";

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long RETRY_MILLIS = 100;
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final AdminCalls questions;
    private final List<PeerAddress> contacts = new ArrayList<>();
    private final PeerChannels channels;
    private final PeerCalls calls;
    private final String clusterId;
    private long incarnation = System.currentTimeMillis();
    private String leader;
    private long number;
    private long lookedNanos = System.nanoTime() - POLL_NANOS;

    /**
     * @param contact a node that has answered
     * @param seen its answer
     */
    public TargetLogAppender(AdminCalls questions, PeerAddress contact, StatusReply seen) {
        this.questions = questions;
        this.clusterId = seen.getClusterId();
        this.leader = seen.getLeader();
        for (Member member : seen.getMembersList()) {
            if (member.getPeerPort() > 0) {
                contacts.add(new PeerAddress(member.getNodeId(), member.getHost(), member.getPeerPort()));
            }
        }
        if (contacts.isEmpty()) { // a standalone node has no address in its log
            contacts.add(new PeerAddress(seen.getNodeId(), contact.host(), contact.port()));
        }
        this.channels = questions.openChannels(contacts);
        this.calls = new PeerCalls(
                new LocalIdentity(clusterId, GATEWAY, incarnation, ClientAddresses.NONE, MemoryPlan.ofWholeHeap()),
                channels);
    }

    /** Blocks until the log has applied the commands, and returns a reply to each. Elections are waited for. */
    @Override
    public List<ReplyProto> append(List<CommandProto> commands) throws IOException, InterruptedException {
        number++;
        checkSpace();
        long end = System.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            BatchReply reply = attempt(batch(commands));
            if (reply != null && reply.getSuperseded() && number == 1) {
                // An earlier import ran on a machine whose clock is ahead.
                incarnation = Math.max(incarnation, reply.getKnownIncarnation()) + 1;
                continue;
            }
            if (reply != null) {
                check(reply, commands.size());
                return reply.getRepliesList();
            }
            if (System.nanoTime() - end > 0) {
                throw new IOException(
                        "the cluster has had no leader for a minute; see \"stanchion cluster status\", and"
                                + " repeat the import, which continues where it was");
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            findLeader();
        }
    }

    private ByteString batch(List<CommandProto> commands) {
        return Batch.newBuilder()
                .setGateway(GATEWAY)
                .setIncarnation(incarnation)
                .setNumber(number)
                .addAllCommands(commands)
                .build()
                .toByteString();
    }

    private void check(BatchReply reply, int commands) throws IOException {
        if (reply.getSuperseded()) {
            throw new IOException("another import into this cluster has begun meanwhile, so this one ends");
        }
        if (reply.getRepliesCount() != commands) {
            throw new IOException("the cluster expects batch " + reply.getExpectedNumber() + ", this is batch " + number
                    + "; repeat the import, which continues where it was");
        }
    }

    /** Returns null if the outcome is unknown. */
    private @Nullable BatchReply attempt(ByteString batch) {
        try {
            return BatchReply.parseFrom(calls.append(leader, batch));
        } catch (IOException e) {
            return null;
        }
    }

    private void findLeader() {
        for (PeerAddress contact : contacts) {
            String known = ask(contact).getLeader();
            if (!known.isEmpty()) {
                leader = known;
                return;
            }
        }
    }

    /** An empty status if the node does not answer. */
    private StatusReply ask(PeerAddress contact) {
        try {
            return questions.status(contact.host(), contact.port());
        } catch (IOException e) {
            return StatusReply.getDefaultInstance();
        }
    }

    /** An import can be faster than a follower reports that its disk is full, so it stops as soon as any node is short of space. */
    private void checkSpace() throws IOException {
        if (System.nanoTime() - lookedNanos < POLL_NANOS) {
            return;
        }
        for (PeerAddress contact : contacts) {
            if (ask(contact).getDiskLow()) {
                throw new IOException("the disk of node " + contact.nodeId()
                        + " is nearly full; free disk space, and repeat the import, which continues where it was");
            }
        }
        lookedNanos = System.nanoTime();
    }

    @Override
    public void close() {
        channels.close();
    }
}

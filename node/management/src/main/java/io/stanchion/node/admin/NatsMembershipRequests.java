package io.stanchion.node.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.limit.Limit;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.node.audit.AuditLog;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.MembershipChangeCall;
import io.stanchion.node.peer.PeerAddress;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.raft.RaftSettings;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.peer.ChangeRequest;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes and adds members on request over NATS, as nats-streaming-server does. The subjects are {@code _STAN.raft.<cluster>.node.remove}
 * and {@code add}, the payload is the node ID. The node of the client checks its permission, and then asks the leader at the peer port,
 * like {@code stanchion cluster}. A change takes a while, so changes run on a dedicated thread, one at a time.
 */
public final class NatsMembershipRequests implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NatsMembershipRequests.class);
    private static final RateLimitedLogger REFUSALS = new RateLimitedLogger(log::warn);
    private static final Subject PREFIX = Subject.of("_STAN.raft.");
    private static final String NOT_PERMITTED =
            "this node has logins, so the publish permissions of the user must name " + PREFIX
                    + ">; behind an external NATS server, use \"stanchion cluster\"";
    private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9_-]+");
    private static final int NODE_ID_BYTES_MAX = 255;
    private static final int WAITING_MAX = 8;

    private final MessageBus bus;
    private final RaftNode raft;
    private final RaftSettings settings;
    private final AdminCalls calls;
    private final BooleanSupplier needsLogin;
    private final ThreadPoolExecutor thread;
    private final List<SubscriptionHandle> interests;

    private interface Change {
        ChangeRequest.Builder of(String nodeId) throws AdminException;
    }

    /**
     * @param settings have the peers of the configuration; a request names a node by its ID only
     * @param needsLogin whether a client needs an explicit permission
     */
    public NatsMembershipRequests(
            MessageBus bus, RaftNode raft, RaftSettings settings, AdminCalls calls, BooleanSupplier needsLogin) {
        this.bus = bus;
        this.raft = raft;
        this.settings = settings;
        this.calls = calls;
        this.needsLogin = needsLogin;
        this.thread = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), Threads.daemons("node-requests"));
        thread.allowCoreThreadTimeOut(true);
        String prefix = PREFIX + settings.clusterId() + ".node.";
        this.interests = List.of(
                serve(prefix + "add", "adding", this::add),
                serve(
                        prefix + "remove",
                        "removing",
                        nodeId -> ChangeRequest.newBuilder().setRemove(nodeId)));
    }

    private SubscriptionHandle serve(String subject, String verb, Change change) {
        return bus.subscribe(Subject.of(subject), null, SubscriptionScope.NODE, message -> {
            if (message.recipient() != null) {
                return false; // a streaming client has named this subject as its inbox
            }
            // An external NATS server names no sender, and delivers the request to every node.
            if (message.sender() != null || raft.isLeader()) {
                accept(message, verb, change);
            }
            return true;
        });
    }

    private void accept(Message message, String verb, Change change) {
        String nodeId = nodeIdOf(message);
        String what = verb + " node \"" + nodeId + "\"";
        String who = who(message.sender());
        Subject reply = message.reply();
        if (needsLogin.getAsBoolean() && !isPermitted(message.sender(), message.subject())) {
            REFUSALS.write("{}: {} was refused: {}", who, what, NOT_PERMITTED);
            reply(reply, what, NOT_PERMITTED);
            return;
        }
        try {
            thread.execute(() -> reply(reply, what, refusal(who, what, nodeId, change)));
        } catch (RejectedExecutionException e) {
            bus.limitCounters()
                    .record(
                            Limit.SYSTEM_REQUESTS,
                            "too many requests to change the group, or this node is stopping: {}",
                            what);
        }
    }

    /** A user without permissions, or with a wildcard such as {@code _STAN.>}, is an ordinary client. */
    private static boolean isPermitted(@Nullable PublishingClient sender, Subject subject) {
        SubjectRules rules =
                sender == null ? SubjectRules.NONE : sender.permissions().publish();
        List<SubjectRules.Entry> allowed = rules.allow();
        return allowed != null
                && rules.permits(subject)
                && allowed.stream()
                        .map(SubjectRules.Entry::pattern)
                        .anyMatch(pattern -> pattern.startsWith(PREFIX) && pattern.covers(subject));
    }

    /** Empty if the payload is not a node ID. Such a payload must not reach the log, where it could forge a part of an audit line. */
    private static String nodeIdOf(Message message) {
        ByteBuf content = message.content();
        int length = content.readableBytes() - message.headerBytes();
        if (length > NODE_ID_BYTES_MAX) {
            return "";
        }
        String payload =
                content.toString(content.readerIndex() + message.headerBytes(), length, StandardCharsets.UTF_8);
        return NODE_ID.matcher(payload).matches() ? payload : "";
    }

    private static String who(@Nullable PublishingClient sender) {
        return (sender == null || sender.user().isEmpty() ? "a client" : sender.user()) + " over NATS";
    }

    /** Makes the change; returns why it was refused. The leader writes the audit line for a request that reaches it. */
    private String refusal(String who, String what, String nodeId, Change change) {
        try {
            if (nodeId.isEmpty()) {
                throw new AdminException(Refused.INVALID, "invalid node ID");
            }
            ask(change.of(nodeId)
                    .setClusterId(settings.clusterId())
                    .setCaller(who)
                    .build());
            return "";
        } catch (AdminException e) {
            AuditLog.note(who, what + " was refused: " + e.getMessage());
            return String.valueOf(e.getMessage());
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "this node is stopping; the change may have been made";
        }
    }

    private void ask(ChangeRequest request) throws IOException, InterruptedException {
        GroupMember self = settings.self();
        StatusReply members = StatusReply.newBuilder()
                .addAllMembers(raft.members().stream().map(GroupMember::toProto).toList())
                .build();
        new MembershipChangeCall(calls, request, List.of(new PeerAddress("", self.host(), self.peerPort())), members)
                .make();
    }

    private ChangeRequest.Builder add(String nodeId) throws AdminException {
        GroupMember joining = settings.voters().stream()
                .filter(peer -> peer.nodeId().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> new AdminException(Refused.UNKNOWN, "node " + nodeId + " is not among the peers"));
        return ChangeRequest.newBuilder().setAdd(joining.withRaftId("").toProto());
    }

    private void reply(@Nullable Subject inbox, String what, String refusal) {
        if (inbox != null) {
            String text = refusal.isEmpty() ? "+OK" : "-ERR " + what + ": " + refusal;
            ByteBuf payload = Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
            bus.publish(new Message(inbox, null, 0, payload));
            payload.release();
        }
    }

    @Override
    public void close() {
        interests.forEach(SubscriptionHandle::close);
        thread.shutdownNow();
    }
}

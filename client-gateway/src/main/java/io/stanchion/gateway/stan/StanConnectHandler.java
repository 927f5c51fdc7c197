package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.service.ReplySender;
import io.stanchion.proto.Login;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.OpenSessionProto;
import io.stanchion.proto.command.OpenSessionReply;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.ConnectResponse;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles streaming connects. If the client ID is in use, the existing session is probed, and replaced only if it is dead. Meanwhile other
 * connects with the same ID are refused. So if many clients connect with the ID of a dead client, exactly one succeeds. A set in this class
 * ensures that on one node, and the session number in the log ensures it across nodes.
 */
final class StanConnectHandler implements Subscriber {
    private static final Logger log = LoggerFactory.getLogger(StanConnectHandler.class);

    /** Maximum length of each name in a session. Every node keeps all sessions in memory. */
    private static final int NAME_LENGTH_MAX = 256;

    /** Use {@code matches}: {@code find} with {@code $} would accept a trailing line end. */
    private static final Pattern CLIENT_ID = Pattern.compile("[a-zA-Z0-9_-]{1," + NAME_LENGTH_MAX + "}");

    private final StanSubjects subjects;
    private final ChannelOwnershipFilter owner;
    private final ReplicatedLog raftLog;
    private final LinkFencingAppender requests;
    private final ReplySender replies;
    private final LivenessProbe livenessProbe;
    private final RecentSessions sessions;
    private final RefusalLogger refusals;
    private final Set<String> checking = ConcurrentHashMap.newKeySet();

    /** @param mayTakeOver whether the client may replace a dead session of another user although it is restricted */
    private record Client(long source, boolean mayTakeOver) {
        static Client of(Message request, String clientId) {
            PublishingClient sender = request.sender();
            return new Client(
                    sender == null ? 0 : sender.source(),
                    StanAuthorizer.mayTakeOver(StanAuthorizer.of(request), clientId));
        }
    }

    StanConnectHandler(
            StanSubjects subjects,
            ChannelOwnershipFilter owner,
            ReplySender replies,
            ReplicatedLog raftLog,
            LinkFencingAppender requests,
            LivenessProbe livenessProbe,
            RecentSessions sessions,
            RefusalLogger refusals) {
        this.sessions = sessions;
        this.refusals = refusals;
        this.subjects = subjects;
        this.owner = owner;
        this.replies = replies;
        this.raftLog = raftLog;
        this.requests = requests;
        this.livenessProbe = livenessProbe;
    }

    @Override
    public boolean deliver(Message message) {
        Caller caller = Caller.of(message);
        ConnectRequest request = StanRequestDecoder.connect(message);
        if (request == null || !isWellFormed(request)) {
            refuse(request, caller, StanErrors.INVALID_CONNECT);
        } else if (!CLIENT_ID.matcher(request.getClientId()).matches()) {
            refuse(request, caller, StanErrors.INVALID_CLIENT_ID);
        } else if (!StanAuthorizer.mayUse(StanAuthorizer.of(message), request.getClientId())) {
            refuse(request, caller, StanErrors.NOT_PERMITTED);
        } else if (checking.contains(request.getClientId())) {
            refuseAfterOthers(request, caller, StanErrors.DUPLICATE_CLIENT);
        } else {
            Client client = Client.of(message, request.getClientId());
            StanAuthorizer.reserve(message, request.getHeartbeatInbox());
            requests.append(
                    caller,
                    ReplicatedLog.NO_CHANNEL,
                    command(request, client, caller, 0),
                    reply -> onFirstReply(request, client, caller, reply));
        }
        return true;
    }

    private static boolean isWellFormed(ConnectRequest request) {
        return StanSubjects.isInbox(Subject.of(request.getHeartbeatInbox()))
                && request.getHeartbeatInbox().length() <= NAME_LENGTH_MAX
                && request.getConnId().size() <= NAME_LENGTH_MAX;
    }

    private void onFirstReply(ConnectRequest request, Client client, Caller caller, ReplyProto reply) {
        OpenSessionReply open = reply.getOpenSession();
        if (open.getRegisteredSession() == 0) {
            answer(request, caller, reply);
        } else if (checking.add(request.getClientId())) {
            livenessProbe.probe(
                    Subject.of(open.getRegisteredHeartbeatInbox()),
                    new Login(open.getRegisteredUser(), open.getRegisteredRestricted()),
                    open.getRegisteredBehindLink(),
                    alive -> onChecked(request, client, caller, open.getRegisteredSession(), alive));
        } else {
            refuseAfterOthers(request, caller, StanErrors.DUPLICATE_CLIENT);
        }
    }

    private void onChecked(ConnectRequest request, Client client, Caller caller, long registered, boolean alive) {
        if (alive) {
            checking.remove(request.getClientId());
            refuse(request, caller, StanErrors.DUPLICATE_CLIENT);
        } else {
            raftLog.append(ReplicatedLog.NO_CHANNEL, command(request, client, caller, registered), reply -> {
                checking.remove(request.getClientId());
                answer(request, caller, reply);
            });
        }
    }

    private static CommandProto command(ConnectRequest request, Client client, Caller caller, long replaces) {
        OpenSessionProto open = OpenSessionProto.newBuilder()
                .setClientId(request.getClientId())
                .setHeartbeatInbox(request.getHeartbeatInbox())
                .setProtocol(request.getProtocol())
                .setConnId(request.getConnId())
                .setPingInterval(request.getPingInterval())
                .setPingMaxOut(request.getPingMaxOut())
                .setReplaces(replaces)
                .setSource(client.source())
                .setUser(caller.login().user())
                .setRestricted(caller.login().isRestricted())
                .setBehindLink(caller.link() != null)
                .addAllInboxPrefixes(inboxPrefixes(request, caller))
                .build();
        CommandProto.Builder command = client.mayTakeOver() ? CommandProto.newBuilder() : caller.newCommand();
        return command.setOpenSession(open).build();
    }

    /** stan.go applies a custom prefix only to responses, so both inboxes count. Without a login there are no other users. */
    private static List<String> inboxPrefixes(ConnectRequest request, Caller caller) {
        if (!caller.login().isAuthenticated()) {
            return List.of();
        }
        Subject reply = caller.replyTo();
        return Stream.of(
                        InboxPrefix.DEFAULT,
                        InboxPrefix.of(Subject.of(request.getHeartbeatInbox())),
                        reply == null ? null : InboxPrefix.of(reply))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private void answer(ConnectRequest request, Caller caller, ReplyProto reply) {
        if (reply.hasRefusal()) {
            refuseAfterOthers(request, caller, StanErrors.of(reply.getRefusal()));
            return;
        }
        log.debug(
                "[Client:{}] Connected (Inbox={})",
                refusals.fullName(request.getClientId()),
                request.getHeartbeatInbox());
        sessions.add(request.getClientId(), reply.getOpenedSession(), request.getHeartbeatInbox());
        replies.send(caller, accepted(request));
    }

    /** For an error that depends on the state of this server, unlike an invalid request or a client that has proved to be alive. */
    private void refuseAfterOthers(ConnectRequest request, Caller caller, String error) {
        owner.refuseAfterOthers(request.getSerializedSize(), () -> refuse(request, caller, error));
    }

    private void refuse(@Nullable ConnectRequest request, Caller caller, String error) {
        refusals.connect(request, error);
        replies.send(caller, ConnectResponse.newBuilder().setError(error).build());
    }

    private ConnectResponse accepted(ConnectRequest request) {
        ConnectResponse.Builder response = ConnectResponse.newBuilder()
                .setPubPrefix(subjects.publishes())
                .setSubRequests(subjects.subscribes())
                .setUnsubRequests(subjects.unsubscribes())
                .setCloseRequests(subjects.closes())
                .setSubCloseRequests(subjects.subscriptionCloses())
                .setProtocol(1);
        if (request.getProtocol() >= 1) {
            // returned unchanged: for the client a negative interval means milliseconds
            response.setPingRequests(subjects.pings())
                    .setPingInterval(request.getPingInterval())
                    .setPingMaxOut(request.getPingMaxOut());
        }
        return response.build();
    }
}

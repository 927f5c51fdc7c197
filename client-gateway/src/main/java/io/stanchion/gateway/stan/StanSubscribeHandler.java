package io.stanchion.gateway.stan;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.RequestClient.Outcome;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.service.AckSink;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.service.ReplySender;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.SubscribeValidator;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.StartDeliveryProto;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.proto.command.SubscribeReply;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.SubscriptionResponse;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates subscriptions in two steps: the first command creates the subscription, the second starts its delivery. The response is sent in
 * between, so no message can overtake it, whichever node delivers.
 */
final class StanSubscribeHandler implements Subscriber {
    /** How long a first delivery waits for a client behind a link to answer a heartbeat. */
    private static final long HEARTBEAT_MILLIS = 2_000;

    private final StanSubjects subjects;
    private final ChannelOwnershipFilter owner;
    private final MessageBus bus;
    private final ReplicatedLog raftLog;
    private final LinkFencingAppender requests;
    private final RequestClient heartbeats;
    private final AckSink acks;
    private final SessionView sessions;
    private final Timers timers;
    private final BooleanSupplier allNodesInTouch;
    private final ReplySender replies;
    private final StanAuthorizer authorizer;
    private final RefusalLogger refusals;

    StanSubscribeHandler(
            StanSubjects subjects,
            ChannelOwnershipFilter owner,
            ReplySender replies,
            LinkFencingAppender requests,
            StanAuthorizer authorizer,
            RefusalLogger refusals,
            StanContext context) {
        this.refusals = refusals;
        this.authorizer = authorizer;
        this.subjects = subjects;
        this.owner = owner;
        this.replies = replies;
        this.bus = context.bus();
        this.raftLog = context.log();
        this.requests = requests;
        this.heartbeats = context.requests();
        this.acks = context.acks();
        this.sessions = context.sessions();
        this.timers = context.timers();
        this.allNodesInTouch = context.allNodesConnected();
    }

    @Override
    public boolean deliver(Message message) {
        Caller caller = Caller.of(message);
        SubscriptionRequest request = StanRequestDecoder.subscribe(message);
        if (request != null && owner.isForeign(request.getSubject())) {
            return true;
        }
        String refusal = request == null ? StanErrors.INVALID_SUBSCRIBE : refusal(request);
        if (request == null || !refusal.isEmpty()) {
            refuse(request, caller, refusal);
            return true;
        }
        Permissions user = StanAuthorizer.of(message);
        if (!authorizer.maySubscribe(user, request.getSubject(), request.getQGroup())
                || !StanAuthorizer.mayUse(user, request.getClientId())) {
            refuse(request, caller, StanErrors.NOT_PERMITTED);
            return true;
        }
        StanAuthorizer.reserve(message, request.getInbox());
        String ackInbox =
                owner.ackInbox(subjects.newAckInbox(request.getClientId(), caller.login()), request.getSubject());
        boolean mayTakeOver = StanAuthorizer.mayTakeOver(user, request.getClientId());
        requests.append(
                caller,
                request.getSubject(),
                command(request, caller, ackInbox, "", mayTakeOver),
                reply -> onFirstReply(request, reply, ackInbox, caller));
        return true;
    }

    /** The error for a request that can be refused locally; empty if the state machine decides. */
    private static String refusal(SubscriptionRequest request) {
        if (!isInboxOrEmpty(request.getInbox()) || isAnyNameTooLong(request)) {
            return StanErrors
                    .INVALID_SUBSCRIBE; // nats-streaming-server accepts these, and would send messages to itself
        }
        // Only the state machine knows whether the settings allow an ack wait in milliseconds. It decides if nothing
        // else is wrong.
        return firstFault(request, true) == Refusal.Code.NONE
                ? ""
                : StanErrors.of(Refusals.of(firstFault(request, false)));
    }

    private static Refusal.Code firstFault(SubscriptionRequest request, boolean ackWaitMillis) {
        Refusal.Code fault = SubscribeValidator.firstError(
                request.getClientId(),
                request.getAckWaitInSecs(),
                ackWaitMillis,
                request.getMaxInFlight(),
                request.getStartPositionValue());
        boolean isChannel = ChannelNames.isValid(request.getSubject());
        return fault == Refusal.Code.NONE && !isChannel ? Refusal.Code.INVALID_CHANNEL : fault;
    }

    private static boolean isInboxOrEmpty(String inbox) {
        return inbox.isEmpty() || StanSubjects.isInbox(Subject.of(inbox));
    }

    /** Names stay in memory on every node. */
    private static boolean isAnyNameTooLong(SubscriptionRequest request) {
        return request.getInbox().length() > ChannelNames.LENGTH_MAX
                || request.getQGroup().length() > ChannelNames.LENGTH_MAX
                || request.getDurableName().length() > ChannelNames.LENGTH_MAX;
    }

    private CommandProto command(
            SubscriptionRequest request, Caller caller, String ackInbox, String replaces, boolean mayTakeOver) {
        SubscribeProto subscribe = SubscribeProto.newBuilder()
                .setClientId(request.getClientId())
                .setChannel(request.getSubject())
                .setQueueGroup(request.getQGroup())
                .setInbox(request.getInbox())
                .setMaxInFlight(request.getMaxInFlight())
                .setAckWaitSecs(request.getAckWaitInSecs())
                .setDurableName(request.getDurableName())
                .setStartPosition(request.getStartPositionValue())
                .setStartSequence(request.getStartSequence())
                .setStartTimeDelta(request.getStartTimeDelta())
                .setAckInbox(ackInbox)
                .setReplaces(replaces)
                .setMayTakeOver(mayTakeOver)
                .setSession(sessions.numberOf(request.getClientId()))
                .build();
        return caller.newCommand().setSubscribe(subscribe).build();
    }

    /**
     * If the durable is in use, checks whether its client is alive. If its inbox has no subscriber on any node in two checks a moment
     * apart, the client is gone and the durable can be resumed.
     */
    private void onFirstReply(SubscriptionRequest request, ReplyProto reply, String ackInbox, Caller caller) {
        String inbox = reply.getSubscribe().getRegisteredInbox();
        if (StanSubjects.isInbox(Subject.of(inbox)) && isForsaken(Subject.of(inbox), caller)) {
            long waitMillis =
                    caller.link() == null ? LivenessProbe.INTEREST_MILLIS : StanService.DUPLICATE_CHECK_MILLIS;
            timers.schedule(waitMillis, () -> onRetryReply(request, reply, ackInbox, caller));
        } else {
            onReply(request, reply, ackInbox, caller);
        }
    }

    private void onRetryReply(SubscriptionRequest request, ReplyProto reply, String ackInbox, Caller caller) {
        if (isForsaken(Subject.of(reply.getSubscribe().getRegisteredInbox()), caller)) {
            String replaces = reply.getSubscribe().getRegisteredAckInbox();
            raftLog.append(
                    request.getSubject(),
                    command(request, caller, ackInbox, replaces, false), // the durable is in the session of this user
                    second -> onReply(request, second, ackInbox, caller));
        } else {
            onReply(request, reply, ackInbox, caller);
        }
    }

    /** The durable is in the session of the caller. Behind a link, its inbox is therefore announced on a link of this node, and not by a peer. */
    private boolean isForsaken(Subject inbox, Caller caller) {
        return bus.isInterestKnown()
                && (caller.link() != null || allNodesInTouch.getAsBoolean())
                && bus.destination(inbox, Message.recipientOf(caller.login())) == null;
    }

    private void onReply(SubscriptionRequest request, ReplyProto reply, String ackInbox, Caller caller) {
        if (reply.getRefusal().getCode() == Refusal.Code.DURABLE_OF_ANOTHER_USER) {
            refusals.durableOfAnotherUser(request, caller.login().user());
            sendError(caller, StanErrors.of(reply.getRefusal()));
            return;
        }
        if (reply.hasRefusal()) {
            refuse(request, caller, StanErrors.of(reply.getRefusal()));
            return;
        }
        SessionLogger.subscribed(refusals.fullName(request.getClientId()), request, reply.getSubscribe());
        boolean isSent = replies.send(
                caller, SubscriptionResponse.newBuilder().setAckInbox(ackInbox).build());
        LinkAsSender link = caller.link();
        if (link == null) {
            startDelivery(request, reply.getSubscribe(), ackInbox, isSent);
        } else {
            afterResponseIsRead(
                    request.getClientId(), link, () -> startDelivery(request, reply.getSubscribe(), ackInbox, isSent));
        }
    }

    /**
     * The leader may deliver through a link to another server, so a delivery could overtake the response. The libraries for Node.js and
     * Python then fail to acknowledge. A heartbeat follows the response on its whole path, so its reply proves that the response has
     * arrived. Without a reply, a round trip on the link covers at least the first server.
     */
    private void afterResponseIsRead(String clientId, LinkAsSender link, Runnable task) {
        Subject inbox = Subject.of(sessions.heartbeatInboxOf(clientId));
        if (!StanSubjects.isInbox(inbox)) {
            link.afterRoundTrip(task); // this replica is behind
            return;
        }
        heartbeats.request(inbox, link.login(), Unpooled.EMPTY_BUFFER, HEARTBEAT_MILLIS, (outcome, answer) -> {
            if (outcome == Outcome.REPLIED) {
                task.run();
            } else {
                link.afterRoundTrip(task);
            }
        });
    }

    private void startDelivery(SubscriptionRequest request, SubscribeReply reply, String ackInbox, boolean isAnswered) {
        StartDeliveryProto start = StartDeliveryProto.newBuilder()
                .setSubscription(reply.getSubscription())
                .setAckInbox(ackInbox)
                .build();
        CommandProto command = CommandProto.newBuilder().setStartDelivery(start).build();
        // Does not force a separate log entry, because the next subscribe would have to wait for that. If the command
        // is lost, the leader starts the delivery after a while.
        raftLog.appendWithNextBatch(request.getSubject(), command, started -> {});
        if (isAnswered && !hasNothingStored(request, reply)) {
            acks.onSubscribeAnswered(ackInbox); // stored messages need not wait for the log
        }
    }

    private static boolean hasNothingStored(SubscriptionRequest request, SubscribeReply reply) {
        return request.getStartPosition() == StartPosition.NewOnly && reply.getHow() == SubscribeReply.How.NEW;
    }

    private void refuse(@Nullable SubscriptionRequest request, Caller caller, String error) {
        refusals.subscribe(request, subjects.subscribes(), error);
        sendError(caller, error);
    }

    private void sendError(Caller caller, String error) {
        replies.send(caller, SubscriptionResponse.newBuilder().setError(error).build());
    }
}

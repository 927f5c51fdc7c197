package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.service.AckSink;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.service.ReplySender;
import io.stanchion.proto.Login;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.CloseSessionProto;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.CloseResponse;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Closes subscriptions and sessions. The log orders the close of a session after the messages of the same client, so its earlier publishes
 * are stored first. The last acks of a subscription are appended before its close. The response to a successful close is an empty payload,
 * because a protobuf message without fields has no bytes.
 */
final class StanCloseHandler {
    /** Maximum number of subscriptions whose last acks are appended before a session ends. */
    private static final int LAST_ACKS_MAX = 100;

    /**
     * Each close repeats the uncommitted acks, so a burst of small requests could fill the heap with copies. While this many bytes of them are
     * unanswered, further acks reach the leader only on their usual path.
     */
    private static final int LAST_ACKS_BYTES_MAX = 1 << 20;

    private final AtomicLong lastAcksBytes = new AtomicLong();

    private final ChannelOwnershipFilter owner;
    private final ReplicatedLog log;
    private final LinkFencingAppender requests;
    private final SessionView sessions;
    private final ReplySender replies;
    private final AckSink acks;
    private final RefusalLogger refusals;

    StanCloseHandler(
            ChannelOwnershipFilter owner,
            ReplySender replies,
            ReplicatedLog log,
            LinkFencingAppender requests,
            AckSink acks,
            SessionView sessions,
            RefusalLogger refusals) {
        this.owner = owner;
        this.refusals = refusals;
        this.acks = acks;
        this.sessions = sessions;
        this.replies = replies;
        this.log = log;
        this.requests = requests;
    }

    boolean onUnsubscribe(Message message) {
        endSubscription(message, true);
        return true;
    }

    boolean onSubscriptionClose(Message message) {
        endSubscription(message, false);
        return true;
    }

    boolean onClose(Message message) {
        Caller caller = Caller.of(message);
        CloseRequest request = StanRequestDecoder.close(message);
        if (request == null) {
            refusals.close(null, StanErrors.INVALID_CLOSE);
            answerClose(caller, StanErrors.INVALID_CLOSE);
            return true;
        }

        if (hasRoomForLastAcks()) {
            acks.uncommitted(LAST_ACKS_MAX).forEach(last -> append(ReplicatedLog.NO_CHANNEL, last));
        }
        CloseSessionProto close = CloseSessionProto.newBuilder()
                .setClientId(request.getClientId())
                .setSession(sessions.numberOf(request.getClientId()))
                .build();
        CommandProto command = caller.newCommand().setCloseSession(close).build();
        requests.append(caller, ReplicatedLog.NO_CHANNEL, command, reply -> {
            if (!reply.hasRefusal()) {
                SessionLogger.closed(
                        refusals.fullName(request.getClientId()),
                        reply.getCloseSession().getHeartbeatInbox());
                answerClose(caller, "");
            } else {
                owner.refuseAfterOthers(request.getSerializedSize(), () -> {
                    refusals.close(request.getClientId(), StanErrors.of(reply.getRefusal()));
                    answerClose(caller, StanErrors.of(reply.getRefusal()));
                });
            }
        });
        return true;
    }

    private boolean hasRoomForLastAcks() {
        return lastAcksBytes.get() < LAST_ACKS_BYTES_MAX;
    }

    private void append(String channel, AckProto last) {
        int bytes = last.getSerializedSize();
        lastAcksBytes.addAndGet(bytes);
        log.append(channel, CommandProto.newBuilder().setAck(last).build(), reply -> lastAcksBytes.addAndGet(-bytes));
    }

    private void endSubscription(Message message, boolean unsubscribe) {
        Caller caller = Caller.of(message);
        UnsubscribeRequest request = StanRequestDecoder.unsubscribe(message);
        if (request == null) {
            refusals.end(null, unsubscribe, StanErrors.INVALID_UNSUBSCRIBE);
            answerUnsubscribe(caller, StanErrors.INVALID_UNSUBSCRIBE);
            return;
        } else if (owner.isForeign(request.getSubject())) {
            return;
        }

        end(request, unsubscribe, caller, reply -> {
            if (reply.hasRefusal()) {
                refusals.end(request, unsubscribe, StanErrors.of(reply.getRefusal()));
            }
            answerUnsubscribe(caller, StanErrors.of(reply.getRefusal()));
        });
    }

    /**
     * Closes a subscription whose user may no longer read the channel. A durable keeps its position.
     *
     * @param then runs when the log has answered
     */
    void revoke(Login login, String channel, String ackInbox, Runnable then) {
        UnsubscribeRequest request = UnsubscribeRequest.newBuilder()
                .setClientId(StanSubjects.clientOf(ackInbox))
                .setSubject(channel)
                .setInbox(ackInbox)
                .build();
        end(request, false, new Caller(login, null, null), reply -> {
            if (!reply.hasRefusal()) {
                refusals.revoked(request.getClientId(), login.user(), channel);
            }
            then.run();
        });
    }

    private void end(UnsubscribeRequest request, boolean unsubscribe, Caller caller, Consumer<ReplyProto> onReply) {
        AckProto last = hasRoomForLastAcks() ? acks.uncommitted(request.getInbox()) : AckProto.getDefaultInstance();
        if (last.getRangesCount() > 0) {
            append(request.getSubject(), last);
        }
        CloseSubscriptionProto close = CloseSubscriptionProto.newBuilder()
                .setClientId(request.getClientId())
                .setChannel(request.getSubject())
                .setInbox(request.getInbox())
                .setUnsubscribe(unsubscribe)
                .build();
        CommandProto command = caller.newCommand().setCloseSubscription(close).build();
        requests.append(caller, request.getSubject(), command, reply -> {
            if (!reply.hasRefusal()) {
                SessionLogger.ended(refusals.fullName(request.getClientId()), request, reply.getCloseSubscription());
            }
            onReply.accept(reply);
        });
    }

    private void answerClose(Caller caller, String error) {
        replies.send(caller, CloseResponse.newBuilder().setError(error).build());
    }

    private void answerUnsubscribe(Caller caller, String error) {
        replies.send(caller, SubscriptionResponse.newBuilder().setError(error).build());
    }
}

package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.service.ReplySender;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.PingSessionProto;
import io.stanchion.proto.stan.Ping;
import io.stanchion.proto.stan.PingResponse;

/**
 * Answers the pings of streaming clients. Some clients give up after three unanswered pings, so a healthy session is answered at once from
 * this node's replica, with or without a leader. All other pings go through the log, because this replica may be behind, and because the
 * leader must know about sessions with missed heartbeats.
 */
final class StanPingHandler implements Subscriber {
    private final LinkFencingAppender log;
    private final SessionView sessions;
    private final ReplySender replies;

    StanPingHandler(ReplySender replies, LinkFencingAppender log, SessionView sessions) {
        this.replies = replies;
        this.log = log;
        this.sessions = sessions;
    }

    @Override
    public boolean deliver(Message message) {
        Caller caller = Caller.of(message);
        Ping ping = StanRequestDecoder.ping(message);
        if (ping == null || message.content().readableBytes() == message.headerBytes()) {
            return true; // nats-streaming-server does not answer either
        }
        if (ping.getConnId().isEmpty()) {
            answer(caller, StanErrors.REPLACED);
        } else if (sessions.health(ping.getConnId(), caller.login()) == SessionView.Health.HEALTHY) {
            answer(caller, "");
        } else {
            PingSessionProto ask =
                    PingSessionProto.newBuilder().setConnId(ping.getConnId()).build();
            CommandProto command = caller.newCommand().setPingSession(ask).build();
            log.append(
                    caller,
                    ReplicatedLog.NO_CHANNEL,
                    command,
                    reply -> answerKnown(caller, StanErrors.of(reply.getRefusal())));
        }
        return true;
    }

    /** Sends only errors that mean the end of the session. The client treats every error that way, but tolerates a missing response. */
    private void answerKnown(Caller caller, String error) {
        if (error.isEmpty() || error.equals(StanErrors.REPLACED)) {
            answer(caller, error);
        }
    }

    private void answer(Caller caller, String error) {
        replies.send(caller, PingResponse.newBuilder().setError(error).build());
    }
}

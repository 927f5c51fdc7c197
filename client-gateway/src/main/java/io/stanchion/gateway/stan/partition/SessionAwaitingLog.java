package io.stanchion.gateway.stan.partition;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.RequestClient.Outcome;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.stan.SessionView;
import io.stanchion.gateway.stan.StanContext;
import io.stanchion.gateway.stan.StanService;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.Login;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.ConnectRequest;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log as the streaming service of a partition uses it. Every partition gets each connect, ping and close, and the client acts on the first
 * response. So a client may use this partition before it has the session, and an error from here would disturb a client of another partition.
 * Publishes and subscribes therefore wait for their session. A ping gets an error only if the client has lost something here: its session, or a
 * publish. Thread-safe.
 */
final class SessionAwaitingLog implements ReplicatedLog {
    /** A duplicate check takes this long at most. Its second command follows without a gap. */
    private static final long DUPLICATE_CHECK_MILLIS = StanService.DUPLICATE_CHECK_MILLIS + 200;

    /** The successor of a dead session may be dead, too, if its client reconnects quickly. */
    private static final int SUCCESSORS_MAX = 3;

    private static final int MISSING_MAX = 1_024;

    private final ReplicatedLog log;
    private final LimitCounters limitCounters;
    private final RequestClient requests;

    /** Takes connection IDs as the log has them, that is, qualified. */
    private final SessionView replica;

    /** Also has the sessions that this node has just opened. */
    private final SessionView view;

    private final SessionDirectory sessions;
    private final PartitionSessionSync lookup;
    private final SessionWaiters waits;
    private final HeldRequests held;

    /** The client IDs whose close is held. A new connect cancels the close, which would otherwise end the new session. */
    private final Set<String> closing = ConcurrentHashMap.newKeySet();

    /** The latest publishers whose session was not found. They do not wait again, and their next ping tells them to reconnect. */
    private final Set<ByteString> missing =
            Collections.synchronizedSet(Collections.newSetFromMap(new LinkedHashMap<>() {
                @Override
                protected boolean removeEldestEntry(Map.Entry<ByteString, Boolean> eldest) {
                    return size() > MISSING_MAX;
                }
            }));

    SessionAwaitingLog(
            StanContext context,
            SessionView view,
            SessionDirectory sessions,
            PartitionSessionSync lookup,
            HeldRequests held) {
        this.log = context.log();
        this.limitCounters = context.memory().limitCounters();
        this.requests = context.requests();
        this.replica = context.sessions();
        this.view = view;
        this.sessions = sessions;
        this.lookup = lookup;
        this.waits = new SessionWaiters(lookup, context.timers());
        this.held = held;
    }

    @Override
    public void publish(ChannelPublication publication) {
        if (!held.hasAny(publication.publisher()) && hasSession(publication)) {
            log.publish(publication);
        } else if (!held.tryAdd(publication.publisher(), new Publish(publication))) {
            publication.onRefused(Refusals.of(onOverloaded()));
        }
    }

    private boolean hasSession(ChannelPublication publication) {
        return publication.connId().isEmpty()
                ? view.numberOf(publication.clientId()) != 0
                : isRegistered(publication.connId());
    }

    private boolean isRegistered(ByteString connId) {
        return replica.health(connId, Login.ANONYMOUS) != SessionView.Health.UNKNOWN;
    }

    @Override
    public void append(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        switch (command.getCommandCase()) {
            case OPEN_SESSION -> open(command, onReply);
            case CLOSE_SESSION -> close(command, onReply);
            case PING_SESSION -> ping(command, onReply);
            case SUBSCRIBE -> {
                if (!held.tryAdd(command.getSubscribe().getClientId(), new Subscribe(channel, command, onReply))) {
                    onReply.accept(refused(onOverloaded()));
                }
            }
            default -> log.append(channel, command, onReply);
        }
    }

    private void open(CommandProto command, Consumer<ReplyProto> onReply) {
        String clientId = command.getOpenSession().getClientId();
        if (command.getOpenSession().getReplaces() == 0) {
            closing.remove(clientId);
        }
        waits.onConnectBegun(clientId);
        log.append(NO_CHANNEL, command, reply -> {
            onReply.accept(reply);
            if (reply.getOpenSession().getRegisteredSession() == 0) {
                waits.onConnectEnded(clientId);
            } else {
                held.delay(DUPLICATE_CHECK_MILLIS, clientId.length(), () -> waits.onConnectEnded(clientId));
            }
        });
    }

    private void close(CommandProto command, Consumer<ReplyProto> onReply) {
        String clientId = command.getCloseSession().getClientId();
        if (!held.hasAny(clientId)) {
            log.append(NO_CHANNEL, command, onReply);
            return;
        }
        closing.add(clientId);
        if (!held.tryAdd(clientId, new Close(command, onReply))) {
            closing.remove(clientId);
            onReply.accept(refused(onOverloaded()));
        }
    }

    private Refusal.Code onOverloaded() {
        limitCounters.record(
                Limit.HELD_REQUESTS,
                "STREAM: refused a request, because too many wait for sessions of other partitions");
        return Refusal.Code.OVERLOADED;
    }

    /** The refusal is not passed to the client. The partitions that know the session answer its ping. */
    private void ping(CommandProto command, Consumer<ReplyProto> onReply) {
        ByteString connId = command.getPingSession().getConnId();
        if (!lookup.isEnabled() || isRegistered(connId) || isLost(connId)) {
            log.append(NO_CHANNEL, command, onReply);
        } else {
            waits.prefetch(connId);
            onReply.accept(refused(Refusal.Code.UNKNOWN_CLIENT));
        }
    }

    private boolean isLost(ByteString publisher) {
        return sessions.hasEnded(publisher) || missing.contains(publisher);
    }

    private static ReplyProto refused(Refusal.Code code) {
        return ReplyProto.newBuilder().setRefusal(Refusals.of(code)).build();
    }

    @Override
    public void appendWithNextBatch(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        log.appendWithNextBatch(channel, command, onReply);
    }

    @Override
    public void flush() {
        log.flush();
    }

    @Override
    public Refusal.Code publishRefusal() {
        return log.publishRefusal();
    }

    @Override
    public boolean isSaturated() {
        return log.isSaturated();
    }

    /** Without a session it is released, too, and the state machine refuses it. */
    private final class Publish implements HeldRequests.Request {
        private final ChannelPublication publication;
        private final AtomicBoolean isHeld = new AtomicBoolean(true);

        Publish(ChannelPublication publication) {
            this.publication = publication;
        }

        /** A record is kept with the rest of its request, which adds a quarter at most. Names are kept as text. Large data has its own limit. */
        @Override
        public long bytes() {
            int names = publication.channel().length() + publication.publisher().length();
            return publication.recordBytes() * 5L / 4 + publication.answerBytes() + 2L * names + id().size();
        }

        private ByteString id() {
            return publication.connId().isEmpty()
                    ? ByteString.copyFromUtf8(publication.clientId())
                    : publication.connId();
        }

        @Override
        public boolean isReady() {
            return hasSession(publication) || isLost(id());
        }

        @Override
        public void prepare(Runnable then) {
            ConnectRequest question = ConnectRequest.newBuilder()
                    .setClientId(publication.publisher())
                    .setConnId(publication.connId())
                    .build();
            waits.await(question, () -> hasSession(publication), then);
        }

        @Override
        public void release() {
            if (!hasSession(publication)) {
                missing.add(id());
            }
            if (isHeld.getAndSet(false)) {
                log.publish(publication);
            }
        }

        @Override
        public void drop() {
            if (isHeld.getAndSet(false)) {
                publication.onDropped();
            }
        }
    }

    /**
     * A subscribe names only the client ID. The registered session may be a dead one, whose successor this partition has missed or is still
     * checking. The subscription would end with that session, unnoticed by the client. So the session has to answer a heartbeat first.
     */
    private final class Subscribe implements HeldRequests.Request {
        private final String channel;
        private final CommandProto command;
        private final Consumer<ReplyProto> onReply;
        private final String clientId;
        private volatile boolean isSessionDead;

        Subscribe(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
            this.channel = channel;
            this.command = command;
            this.onReply = onReply;
            this.clientId = command.getSubscribe().getClientId();
        }

        /** The decoded request is kept, too. */
        @Override
        public long bytes() {
            return 3L * command.getSerializedSize();
        }

        @Override
        public boolean isReady() {
            return false;
        }

        @Override
        public void prepare(Runnable then) {
            confirm(null, SUCCESSORS_MAX, then);
        }

        /**
         * A client that is merely slow keeps its session.
         *
         * @param silentInbox of the session that has not answered the last heartbeat; null at first
         */
        private void confirm(@Nullable String silentInbox, int waitsLeft, Runnable then) {
            String inbox = view.heartbeatInboxOf(clientId);
            probe(inbox, outcome -> {
                if (outcome == Outcome.REPLIED || inbox.equals(silentInbox) || waitsLeft == 0) {
                    isSessionDead = outcome == Outcome.NO_RESPONDERS;
                    then.run();
                } else {
                    awaitSuccessor(inbox, () -> confirm(inbox, waitsLeft - 1, then));
                }
            });
        }

        private void awaitSuccessor(String silentInbox, Runnable then) {
            ConnectRequest question = ConnectRequest.newBuilder()
                    .setClientId(clientId)
                    .setHeartbeatInbox(silentInbox)
                    .build();
            waits.await(
                    question,
                    () -> view.numberOf(clientId) != 0
                            && !view.heartbeatInboxOf(clientId).equals(silentInbox),
                    then);
        }

        private void probe(String heartbeatInbox, Consumer<Outcome> then) {
            if (heartbeatInbox.isEmpty()) {
                then.accept(Outcome.NO_RESPONDERS);
                return;
            }
            requests.request(
                    Subject.of(heartbeatInbox),
                    Login.ANONYMOUS,
                    Unpooled.EMPTY_BUFFER,
                    StanService.DUPLICATE_CHECK_MILLIS,
                    (outcome, reply) -> then.accept(outcome));
        }

        @Override
        public void release() {
            if (isSessionDead) {
                onReply.accept(refused(Refusal.Code.UNKNOWN_CLIENT));
                return;
            }
            CommandProto.Builder current = command.toBuilder();
            current.getSubscribeBuilder().setSession(view.numberOf(clientId));
            log.append(channel, current.build(), onReply);
        }
    }

    /** Waits only for the earlier requests of its client. */
    private final class Close implements HeldRequests.Request {
        private final CommandProto command;
        private final Consumer<ReplyProto> onReply;

        Close(CommandProto command, Consumer<ReplyProto> onReply) {
            this.command = command;
            this.onReply = onReply;
        }

        @Override
        public long bytes() {
            return 3L * command.getSerializedSize();
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void prepare(Runnable then) {
            then.run();
        }

        @Override
        public void release() {
            String clientId = command.getCloseSession().getClientId();
            if (!closing.remove(clientId)) {
                onReply.accept(refused(Refusal.Code.UNKNOWN_CLIENT));
                return;
            }
            CommandProto.Builder current = command.toBuilder();
            long atArrival = command.getCloseSession().getSession(); // may be ahead of the replica
            current.getCloseSessionBuilder().setSession(Math.max(atArrival, view.numberOf(clientId)));
            log.append(NO_CHANNEL, current.build(), onReply);
        }
    }
}

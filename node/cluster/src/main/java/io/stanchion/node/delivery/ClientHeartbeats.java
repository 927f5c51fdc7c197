package io.stanchion.node.delivery;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.RequestClient.Outcome;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.HeartbeatProto;
import io.stanchion.raftsm.effect.Effect.HeartbeatNow;
import io.stanchion.raftsm.effect.Effect.SessionClosed;
import io.stanchion.raftsm.effect.Effect.SessionOpened;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends heartbeats to the streaming clients. The leader reports each missed heartbeat to the log, and the first answer after missed ones;
 * {@code apply} counts the misses, and closes sessions that missed too many. A new leader does not know what its predecessor has reported,
 * so it also reports the first answer of each session. After that a healthy session causes no log entries. Owned by the thread
 * {@code leader-term}.
 */
final class ClientHeartbeats {
    /** Delay before a heartbeat is sent that could not be sent because too many were in flight. */
    static final long UNSENT_RETRY_NANOS = 1_000_000_000L;

    /** If heartbeats are due faster than they time out, a second request is sent in case the first was lost, but no third. */
    private static final int WAITING_MAX = 2;

    private static final Logger logger = LoggerFactory.getLogger(ClientHeartbeats.class);
    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final LeaderSettings settings;
    private final AccountBuses clients;
    private final Proposer proposer;
    private final Mailbox mailbox;
    private final LeaderClocks clocks;
    private final long intervalNanos;
    private final TimeSlicedQueue<Session> turns;
    private final Map<String, Session> sessions = new HashMap<>();
    private final DeadlineQueue<Session> due = new DeadlineQueue<>();

    ClientHeartbeats(
            LeaderSettings settings, AccountBuses clients, Proposer proposer, Mailbox mailbox, LeaderClocks clocks) {
        this.settings = settings;
        this.clients = clients;
        this.proposer = proposer;
        this.mailbox = mailbox;
        this.clocks = clocks;
        this.turns = new TimeSlicedQueue<>(clocks, () -> true, this::ask);
        this.intervalNanos = settings.heartbeatIntervalMillis() * NANOS_PER_MILLI;
    }

    /**
     * Starts with a full interval, because clients may still be reconnecting after a failover. Sessions opened together are spread over one
     * more interval, so that their heartbeats do not stay in step.
     */
    void open(List<SessionOpened> opened) {
        long first = clocks.monotonicNanos() + intervalNanos;
        for (int i = 0; i < opened.size(); i++) {
            open(opened.get(i), first + intervalNanos / opened.size() * i);
        }
    }

    private void open(SessionOpened opened, long firstNanos) {
        Session before = sessions.get(opened.clientId());
        if (before != null && before.number == opened.session()) {
            return; // the session was opened just before the term began, so it was reported twice
        }
        if (before != null) {
            due.remove(before);
        }
        Session session =
                new Session(opened.clientId(), opened.session(), Subject.of(opened.heartbeatInbox()), opened.owner());
        sessions.put(opened.clientId(), session);
        due.set(session, firstNanos);
    }

    void close(SessionClosed closed) {
        Session session = sessions.get(closed.clientId());
        if (session == null || session.number != closed.session()) {
            return;
        }
        sessions.remove(closed.clientId());
        due.remove(session);
        if (closed.timedOut()) {
            logger.error("STREAM: [Client:{}] Timed out on heartbeats", session.clientId);
        }
    }

    void askNow(HeartbeatNow now) {
        Session session = sessions.get(now.clientId());
        if (session != null && session.number == now.session() && session.waiting < WAITING_MAX) {
            due.set(session, clocks.monotonicNanos());
        }
    }

    /** Returns whether more heartbeats are due. An inbox may have any number of subscribers, so accounts take turns. */
    boolean ask() {
        long now = clocks.monotonicNanos();
        for (Session session = due.pollDue(now); session != null; session = due.pollDue(now)) {
            turns.add(QualifiedName.of(session.clientId).account(), session);
        }
        return turns.runSlice();
    }

    /** On the clock of {@link LeaderClocks#monotonicNanos()}, or {@link DeadlineQueue#NONE}. */
    long next() {
        return due.earliest();
    }

    private void ask(Session session) {
        if (!isOpen(session)) {
            return;
        }
        session.waiting++;
        long number = ++session.asked;
        if (!StanSubjects.isInbox(session.inbox)) {
            onOutcome(session, number, Outcome.NO_RESPONDERS);
            return;
        }
        try {
            send(session, number);
        } catch (RuntimeException e) { // no missed heartbeat, because the client is not at fault
            clients.to(session.clientId)
                    .bus()
                    .limitCounters()
                    .faults()
                    .record(Unit.REQUEST, "the heartbeat to client " + session.clientId + " has failed", e);
            session.waiting--;
            due.set(session, clocks.monotonicNanos() + intervalNanos);
        }
    }

    private void send(Session session, long number) {
        AtomicBoolean sent = new AtomicBoolean();
        RequestClient requests = clients.to(session.clientId).requests();
        requests.request(
                session.inbox,
                session.owner,
                Unpooled.EMPTY_BUFFER,
                settings.heartbeatTimeoutMillis(),
                (outcome, reply) -> {
                    boolean unsent = outcome == Outcome.TIMED_OUT && !sent.get();
                    mailbox.post(unsent ? () -> onUnsent(session) : () -> onOutcome(session, number, outcome));
                });
        sent.set(true);
    }

    private void onUnsent(Session session) {
        session.waiting--;
        if (isOpen(session)) {
            due.set(session, clocks.monotonicNanos() + UNSENT_RETRY_NANOS);
        }
    }

    private void onOutcome(Session session, long number, Outcome outcome) {
        session.waiting--;
        boolean isKnown = outcome != Outcome.REPLIED && number <= session.settled;
        if (!isOpen(session) || isKnown) {
            return; // the session is closed, or a timed-out request predates the last recorded outcome
        }
        session.settled = session.asked;
        due.set(session, clocks.monotonicNanos() + intervalNanos);
        if (outcome != Outcome.REPLIED) {
            session.missed++;
            report(session, false);
        } else if (session.missed > 0 || !session.reported) {
            session.missed = 0;
            session.reported = true;
            report(session, true);
        }
    }

    private boolean isOpen(Session session) {
        return sessions.get(session.clientId) == session;
    }

    private void report(Session session, boolean answered) {
        HeartbeatProto heartbeat = HeartbeatProto.newBuilder()
                .setClientId(session.clientId)
                .setSession(session.number)
                .setAnswered(answered)
                .build();
        CommandProto command = CommandProto.newBuilder().setHeartbeat(heartbeat).build();
        proposer.propose(command, reply -> {
            if (reply.hasRefusal()) {
                session.reported = false; // the next answer will be reported again
            }
        });
    }

    private static final class Session {
        final String clientId;
        final long number;
        final Subject inbox;
        final Login owner;
        int missed;
        boolean reported;

        /** The number of requests sent, which is also the ID of the last request. */
        long asked;

        /** Timeouts of requests up to this number are ignored. */
        long settled;

        /** The number of requests in flight. */
        int waiting;

        Session(String clientId, long number, Subject inbox, Login owner) {
            this.clientId = clientId;
            this.number = number;
            this.inbox = inbox;
            this.owner = owner;
        }
    }
}

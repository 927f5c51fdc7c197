package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The pull requests of one consumer. They take turns: after its share of messages, a request goes to the end of the queue. The gateways limit
 * and charge the requests that they have open. Owned by the leader's thread.
 */
final class WaitingPulls implements Receivers {
    /** With fewer messages than this, requests take turns after each message. With more, they get runs, which travel as pages. */
    private static final int RUNS_FROM = 64;

    /** The subscription to an inbox may take another path to the leader than the request, and is awaited for this time. */
    private static final long INTEREST_NANOS = 1_000_000_000L;

    private static final long CONFIRMATION_CHECK_NANOS = 10_000_000L;
    private static final long RETRY_NANOS = 2_000_000L;
    private static final long CHECK_NANOS = 1_000_000_000L;

    /** A timer reads all requests, so timers are at least this far apart for each request. */
    private static final long TIMER_NANOS_PER_PULL = 10_000;

    /** The same for the checks that clients cause. The leader does not limit their time, and a client can cause them for many consumers. */
    private static final long CHECK_NANOS_PER_PULL = 200_000;

    /** Up to this many requests are checked for each query. */
    private static final int CHECKED_PULLS_MAX = 64;

    /** A turn may pass each request that is not ready once, and this many more. */
    private static final int SKIPS_PER_TURN = 1_024;

    /** Ranking this many requests takes as long as passing one that is not ready. */
    private static final int RANKED_PER_SKIP = 16;

    private final long member;
    private final JetStreamSink sink;
    private final Supplier<StatusMessage> heartbeat;
    private Deque<Pull> pulls = new ArrayDeque<>(0);
    private long demand;
    private long nextTimer = Long.MAX_VALUE;
    private long checkedNanos;

    /** No request could take a message in the last turn. The timer tries again. */
    private boolean isBlocked;

    /** How many requests {@link Pull#endsWhenDrained end when the consumer is drained}. */
    private int endingWhenDrained;

    private int skipsLeft;
    private long run;

    /** How many more messages the first request gets in this turn; 0 if it was not checked yet. */
    private long leftOfRun;

    /** Null if the consumer has no priority policy. */
    private @Nullable PriorityGroup priority;

    /** Set while the policy excludes all requests. Then the consumer needs no turn, although it has messages. */
    private @Nullable Standby standby;

    /** The lowest thresholds of the requests; {@code Long.MAX_VALUE} for none. */
    private record Standby(long minPending, long minAckPending) {}

    private static final class Pull {
        final PullRequest request;
        final Runnable onEnded;
        final long expiresNanos;
        Destination inbox;

        /** Replaces the inbox when the subscription in the importing account has arrived over a link. */
        @Nullable
        Destination unconfirmed;

        final long confirmationDueNanos;
        long awaitedUntilNanos;
        long heartbeatNanos;
        long messagesLeft;
        long bytesLeft;
        boolean hasMessages;
        String pinId;

        Pull(Destination inbox, PullRequest request, Runnable onEnded, long nowNanos) {
            this.unconfirmed = request.getImporterInboxUnconfirmed() ? inbox : null;
            this.inbox = unconfirmed == null ? inbox : inbox.withoutImporter();
            this.request = request;
            this.onEnded = onEnded;
            pinId = request.getPinId();
            expiresNanos = after(nowNanos, request.getExpiresNanos());
            awaitedUntilNanos = nowNanos + INTEREST_NANOS;
            confirmationDueNanos = awaitedUntilNanos;
            heartbeatNanos = after(nowNanos, request.getIdleHeartbeatNanos());
            messagesLeft = Math.max(1, Math.min(request.getBatch(), Integer.MAX_VALUE));
            bytesLeft = Math.max(0, request.getMaxBytes());
        }

        private static long after(long nowNanos, long duration) {
            return duration > 0 ? nowNanos + JetStreamMemberState.duration(duration) : Long.MAX_VALUE;
        }

        /** A request with {@code no_wait} does, unless it has a timeout and has no message yet. */
        boolean endsWhenDrained() {
            return request.getNoWait() && (hasMessages || expiresNanos == Long.MAX_VALUE);
        }

        /** A subscription that comes and goes between two checks would leave the request open. */
        long nextTimer(long nowNanos) {
            long next = Math.min(expiresNanos, heartbeatNanos);
            return unconfirmed != null && nowNanos < confirmationDueNanos
                    ? Math.min(next, nowNanos + CONFIRMATION_CHECK_NANOS)
                    : next;
        }

        StatusMessage withRest(StatusMessage status) {
            return status.with("Nats-Pending-Messages", messagesLeft).with("Nats-Pending-Bytes", bytesLeft);
        }
    }

    WaitingPulls(long member, JetStreamSink sink, Supplier<StatusMessage> heartbeat) {
        this.member = member;
        this.sink = sink;
        this.heartbeat = heartbeat;
    }

    /** @param newGroup is called when the consumer gets a priority policy */
    void configure(ConsumerConfig config, Supplier<PriorityGroup> newGroup) {
        if (priority != null) {
            priority.configure(config);
        }
        if (config.getPriorityPolicy() == ConsumerConfig.PriorityPolicy.PRIORITY_NONE) {
            priority = null;
        } else if (priority == null) {
            priority = newGroup.get();
        }
        standby = null;
    }

    /** See {@link PriorityGroup#tryAdmit}. */
    boolean tryAdmit(PullRequest request, long nowNanos) {
        return priority == null || priority.tryAdmit(request, nowNanos);
    }

    void unpin(String group) {
        if (priority != null) {
            priority.unpin(group, "admin");
            standby = null;
        }
    }

    /** Takes over the requests and the pin of a consumer that was reset. This one has no request yet. */
    void takeOver(WaitingPulls former) {
        pulls = former.pulls;
        demand = former.demand;
        endingWhenDrained = former.endingWhenDrained;
        nextTimer = 0;
        former.pulls = new ArrayDeque<>(0);
        if (priority != null && former.priority != null) {
            priority.takePinOf(former.priority);
        }
    }

    /** Whether fewer than {@code max} requests wait, without those whose client is gone. */
    boolean hasRoom(long max, long nowNanos) {
        if (max > 0 && pulls.size() >= max && mayCheck(nowNanos)) {
            check(nowNanos);
        }
        return max <= 0 || pulls.size() < max;
    }

    /** Ends the requests that are over. Heartbeats wait for the timer, because the leader limits the time of timers, but not of requests. */
    private void check(long nowNanos) {
        checkedNanos = nowNanos;
        for (int left = pulls.size(); left > 0; left--) {
            Pull pull = pulls.remove();
            if (!endIfOver(pull, reach(pull), nowNanos)) {
                pulls.add(pull);
            }
        }
    }

    private boolean mayCheck(long nowNanos) {
        return nowNanos - checkedNanos >= CHECK_NANOS_PER_PULL * pulls.size();
    }

    /** @param onEnded called once, when the request has ended in any way */
    void add(Destination inbox, PullRequest request, Runnable onEnded, long nowNanos) {
        Pull pull = new Pull(inbox, request, onEnded, nowNanos);
        reach(pull);
        pulls.add(pull);
        demand += pull.messagesLeft;
        endingWhenDrained += pull.endsWhenDrained() ? 1 : 0;
        standby = null;
        isBlocked = false;
        nextTimer = Math.min(Math.min(nextTimer, nowNanos + CHECK_NANOS), pull.nextTimer(nowNanos));
    }

    @Override
    public long demand() {
        return demand;
    }

    @Override
    public boolean isActive() {
        return !pulls.isEmpty();
    }

    @Override
    public boolean mayBeReady() {
        return !pulls.isEmpty() && !isBlocked && !isOnStandby();
    }

    private boolean isOnStandby() {
        return standby != null
                && priority != null
                && !priority.overflows(standby.minPending, standby.minAckPending, priority.backlog());
    }

    @Override
    public boolean begin(long available, long nowNanos) {
        run = available < RUNS_FROM ? 1 : Math.max(1, available / Math.max(1, pulls.size()));
        leftOfRun = 0;
        skipsLeft = pulls.size() + SKIPS_PER_TURN;
        return ready(priority == null ? 0 : priority.backlog(), nowNanos) != null;
    }

    /** Moves a request that can take a message to the head of the queue; null if there is none. */
    private @Nullable Pull ready(long backlog, long nowNanos) {
        if (priority != null) {
            return readyByRank(priority, backlog, nowNanos);
        } else if (leftOfRun > 0) {
            return pulls.element();
        } else if (skipsLeft <= 0) {
            return null;
        }
        for (int left = pulls.size(); left > 0; left--) {
            Pull pull = pulls.element();
            Destination.Reach reach = reach(pull);
            if (reach == Destination.Reach.READY && nowNanos < pull.expiresNanos) {
                leftOfRun = run;
                return pull;
            }
            pulls.remove();
            skipsLeft--;
            if (!endIfOver(pull, reach, nowNanos)) {
                pulls.add(pull);
            }
        }
        if (!pulls.isEmpty()) {
            block(nowNanos);
        }
        return null;
    }

    private void block(long nowNanos) {
        isBlocked = true;
        nextTimer = Math.min(nextTimer, nowNanos + Math.max(RETRY_NANOS, TIMER_NANOS_PER_PULL * pulls.size()));
    }

    private @Nullable Pull readyByRank(PriorityGroup group, long backlog, long nowNanos) {
        Pull head = pulls.peek();
        if (head == null || (leftOfRun > 0 && group.rank(head.request, head.pinId, backlog) != PriorityGroup.STANDBY)) {
            return head;
        }
        leftOfRun = 0;
        if (skipsLeft <= 0) {
            return null;
        }
        skipsLeft -= pulls.size() / RANKED_PER_SKIP;
        standby = null;
        Pull best = null;
        int bestRank = PriorityGroup.STANDBY;
        boolean isAnyUnready = false;
        for (int left = pulls.size(); left > 0; left--) {
            Pull pull = pulls.remove();
            int rank = group.rank(pull.request, pull.pinId, backlog);
            if (group.isRevoked(pull.pinId)) {
                end(pull, pull.withRest(StatusMessage.PIN_REVOKED));
                continue;
            } else if (rank < bestRank && nowNanos < pull.expiresNanos && reach(pull) == Destination.Reach.READY) {
                best = pull;
                bestRank = rank;
            } else if (rank < bestRank) {
                isAnyUnready = true; // so a client that does not read holds up no lower priority
                skipsLeft--;
            }
            pulls.add(pull);
        }
        if (best != null) {
            pulls.remove(best);
            pulls.addFirst(best);
            leftOfRun = run;
        } else if (isAnyUnready) {
            block(nowNanos);
        } else {
            onDrained();
            standby = new Standby(lowest(PullRequest::getMinPending), lowest(PullRequest::getMinAckPending));
        }
        return best;
    }

    private long lowest(ToLongFunction<PullRequest> threshold) {
        return pulls.stream()
                .map(pull -> pull.request)
                .mapToLong(threshold)
                .filter(value -> value > 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private Destination.Reach reach(Pull pull) {
        if (pull.unconfirmed != null && sink.reach(member, pull.unconfirmed) != Destination.Reach.ABSENT) {
            pull.inbox = pull.unconfirmed;
            pull.unconfirmed = null;
        }
        Destination.Reach reach = sink.reach(member, pull.inbox);
        if (reach != Destination.Reach.ABSENT) {
            pull.awaitedUntilNanos = 0;
        }
        return reach;
    }

    /** Ends a request that has expired or lost its client. The caller removes it from the queue then. */
    private boolean endIfOver(Pull pull, Destination.Reach reach, long nowNanos) {
        if (nowNanos >= pull.expiresNanos) {
            end(pull, pull.withRest(StatusMessage.TIMEOUT));
            return true;
        } else if (reach == Destination.Reach.ABSENT && nowNanos >= pull.awaitedUntilNanos) {
            end(pull, null);
            return true;
        }
        return false;
    }

    @Override
    public boolean trySend(OutgoingMessage message, long nowNanos) {
        Pull pull = ready(message.backlog(), nowNanos);
        while (pull != null && pull.bytesLeft > 0 && message.size() > pull.bytesLeft) {
            end(pulls.remove(), pull.withRest(StatusMessage.TOO_LARGE));
            pull = ready(message.backlog(), nowNanos);
        }
        if (pull == null) {
            return false;
        }

        boolean hasByteLimit = pull.bytesLeft > 0;
        pull.bytesLeft -= hasByteLimit ? message.size() : 0;
        if (priority != null) {
            pull.pinId = priority.pin(pull.request, nowNanos);
            if (!pull.pinId.isEmpty()) {
                // As in nats-server, this header does not count for max_bytes.
                message.addHeader("Nats-Pin-Id", pull.pinId);
            }
        }
        sink.send(member, pull.inbox, message);
        pull.messagesLeft--;
        endingWhenDrained += pull.request.getNoWait() && !pull.endsWhenDrained() ? 1 : 0;
        pull.hasMessages = true;
        pull.heartbeatNanos = Pull.after(nowNanos, pull.request.getIdleHeartbeatNanos());
        demand--;
        if (pull.messagesLeft == 0 || (hasByteLimit && pull.bytesLeft == 0)) {
            end(pulls.remove(), pull.bytesLeft > 0 ? pull.withRest(StatusMessage.BATCH_COMPLETED) : null);
        } else if (--leftOfRun == 0) {
            pulls.add(pulls.remove());
        }
        return true;
    }

    private void end(Pull pull, @Nullable StatusMessage status) {
        if (status != null) {
            sink.send(member, pull.inbox, status);
        }
        demand -= pull.messagesLeft;
        endingWhenDrained -= pull.endsWhenDrained() ? 1 : 0;
        leftOfRun = 0;
        pull.onEnded.run();
    }

    @Override
    public void onDrained() {
        for (Iterator<Pull> all = pulls.iterator(); endingWhenDrained > 0 && all.hasNext(); ) {
            Pull pull = all.next();
            if (pull.endsWhenDrained()) {
                all.remove();
                end(pull, StatusMessage.NO_MESSAGES);
            }
        }
    }

    @Override
    public void onTimer(long nowNanos) {
        if (priority != null) {
            priority.expirePin(nowNanos);
        }
        standby = null;
        isBlocked = false;
        checkedNanos = nowNanos;
        long next = Long.MAX_VALUE;
        for (int left = pulls.size(); left > 0; left--) {
            Pull pull = pulls.remove();
            Destination.Reach reach = reach(pull);
            if (endIfOver(pull, reach, nowNanos)) {
                continue;
            } else if (nowNanos >= pull.heartbeatNanos && pull.request.getNoWait() && pull.hasMessages) {
                end(pull, StatusMessage.NO_MESSAGES); // stalled by max_ack_pending; nats-server ends it here, too
                continue;
            }
            pulls.add(pull);
            if (nowNanos >= pull.heartbeatNanos) {
                pull.heartbeatNanos = Pull.after(nowNanos, pull.request.getIdleHeartbeatNanos());
                if (reach == Destination.Reach.READY) {
                    sink.send(member, pull.inbox, heartbeat.get());
                }
            }
            next = Math.min(next, pull.nextTimer(nowNanos));
        }
        pulls = new ArrayDeque<>(pulls); // a deque never shrinks
        // A member has one watch, so several requests are polled.
        if (pulls.size() != 1 || !sink.tryWatch(member, pulls.element().inbox, Destination.Reach.READY)) {
            next = Math.min(next, nowNanos + CHECK_NANOS);
        }
        nextTimer = pulls.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(next, nowNanos + RETRY_NANOS + TIMER_NANOS_PER_PULL * pulls.size());
    }

    @Override
    public void onSubscribersChanged() {
        nextTimer = Math.min(nextTimer, checkedNanos + CHECK_NANOS);
    }

    @Override
    public long nextTimer() {
        return priority == null ? nextTimer : Math.min(nextTimer, priority.pinExpiresNanos());
    }

    @Override
    public void refresh(long nowNanos) {
        if (pulls.size() <= CHECKED_PULLS_MAX || mayCheck(nowNanos)) {
            check(nowNanos);
        }
    }

    @Override
    public void addTo(ConsumerInfo.Builder info) {
        info.setNumWaiting(pulls.size());
        if (priority != null) {
            priority.addTo(info);
        }
    }

    @Override
    public void close() {
        while (!pulls.isEmpty()) {
            end(pulls.remove(), StatusMessage.DELETED);
        }
    }

    void onShutdown() {
        endAll(StatusMessage.SHUTDOWN);
    }

    /** Without the rest of each request in the status, the Java client pulls again only after it has missed its heartbeats. */
    void endAll(StatusMessage status) {
        while (!pulls.isEmpty()) {
            Pull pull = pulls.remove();
            end(pull, pull.withRest(status));
        }
    }
}

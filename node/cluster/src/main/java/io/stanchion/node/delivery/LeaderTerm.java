package io.stanchion.node.delivery;

import io.stanchion.gateway.core.Term;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.HeartbeatNow;
import io.stanchion.raftsm.effect.Effect.MessageExpiresAt;
import io.stanchion.raftsm.effect.Effect.MessagesExpire;
import io.stanchion.raftsm.effect.Effect.SessionClosed;
import io.stanchion.raftsm.effect.Effect.SessionOpened;
import io.stanchion.raftsm.effect.Effect.TrimUnfinished;
import io.stanchion.thread.ThreadOwner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One term in which this node leads. It delivers messages, watches deadlines and sends heartbeats until it is closed. It can end at
 * any moment: the next leader finds what it needs in the log and at the gateways. A {@link Handover} only removes doubt.
 *
 * <p>The thread {@code leader-term} executes {@link #run()} and owns all state. Other threads use {@link #submit} and the mailbox.
 */
final class LeaderTerm implements Runnable {
    /** Poll interval for backpressured subscribers, and during a handover. */
    private static final long BACKPRESSURE_POLL_NANOS = 1_000_000L;

    private static final long SUBMIT_TIMEOUT_MILLIS = 50;
    private static final Logger logger = LoggerFactory.getLogger(LeaderTerm.class);

    private final long term;

    /** The longest sleep. A longer sleep would be indistinguishable from a {@link PauseDetector pause} of the process. */
    private final long sleepNanosMax;

    private final LeaderContext context;
    private final LeaderClocks clocks;
    private final EffectQueue effects;
    private final Queue<Runnable> mailbox = new ConcurrentLinkedQueue<>();

    /** Tasks taken from the mailbox in the current iteration. */
    private final List<Runnable> received = new ArrayList<>();

    private final Proposer proposer;
    private final TermProposals proposals;
    private final Deliveries deliveries;
    private final IdleChannelMonitor channels;
    private final ClientHeartbeats heartbeats;
    private final PauseDetector pauseDetector;
    private final LeaderLease lease;
    private final ThreadOwner owner = new ThreadOwner();

    /** Gateways whose acks must arrive before this term begins. */
    private final Set<String> awaited = new HashSet<>();

    /** Deliveries pause while there is any. Other threads add to it. */
    private final Queue<Handover> handovers = new ConcurrentLinkedQueue<>();

    private boolean isHandingOver;
    private volatile boolean closed;

    LeaderTerm(long term, LeaderSettings settings, LeaderContext context) {
        this.term = term;
        this.sleepNanosMax = settings.pauseThresholdNanos() / 2;
        this.context = context;
        this.clocks = context.clocks();
        this.effects = new EffectQueue(settings.effectsMax());
        this.proposer = new Proposer(context.log(), this::post);
        this.proposals = new TermProposals(term, settings, proposer, clocks);
        this.channels = new IdleChannelMonitor(proposer, clocks);
        this.heartbeats = new ClientHeartbeats(settings, context.clients(), proposer, this::post, clocks);
        this.pauseDetector = new PauseDetector(settings.pauseThresholdNanos(), proposer, clocks);
        this.lease = new LeaderLease(context.isHeard(), settings.electionNanosMin(), clocks);
        this.deliveries =
                new Deliveries(Term.of(term), settings, context, proposer, this::post, this::mayDeliver, () -> closed);
    }

    long term() {
        return term;
    }

    /** See {@link LeaderTermLifecycle#beginOnlyIf}. Called before {@link #run}. */
    void beginOnlyIf(BooleanSupplier condition) {
        proposals.beginOnlyIf(condition);
    }

    /** See {@link LeaderTermLifecycle#serveJetStream}. Called before {@link #run}. */
    void serveJetStream(JetStreamDeliveryContext served) {
        deliveries.serveJetStream(served);
    }

    /** Proposes these settings instead of those that the term began with. Called from any thread. */
    void reconfigure(LeaderSettings settings) {
        post(() -> {
            proposals.configure(settings.machine());
            deliveries.reconfigure(settings);
        });
    }

    /**
     * Queues the effects of one entry, in log order. Blocks while too many are queued.
     * See {@link EffectQueue} for the exception.
     */
    void submit(List<Effect> ofOneEntry) {
        try {
            while (!closed && !effects.offer(ofOneEntry, SUBMIT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                logger.debug("deliveries of term {} are slower than the log", term);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node stops; the next leader delivers
        }
    }

    /** Queues acks from a gateway. Called from any thread; returns at once. */
    void acknowledge(String nodeId, StanAcks acks, Runnable onCommitted) {
        post(() -> {
            deliveries.acknowledge(acks, onCommitted);
            if (acks.getForwarded().getTerm() == term) {
                deliveries.onForwarded(nodeId, acks.getForwarded());
            }
            if (acks.getAnswersBarrier() != 0) {
                handovers.forEach(handover -> handover.onBarrierAnswered(nodeId, acks.getAnswersBarrier()));
            }
            if (acks.getAnswersTerm() == term && awaited.remove(nodeId) && awaited.isEmpty()) {
                proposals.beginTermNow();
            }
        });
    }

    /** Runs a task on the thread of this term, after the effects of all applied entries. Called from any thread. Returns false if the term is over. */
    boolean execute(Runnable task) {
        post(task);
        return !closed;
    }

    /** Pauses the deliveries until the term ends or the handover is canceled. Called from any thread. */
    Handover beginHandover() {
        Handover handover = new Handover(term, context, deliveries, proposer);
        handovers.add(handover);
        if (closed) {
            handover.done().complete(null);
        }
        wake();
        return handover;
    }

    /** Called from any thread. */
    void cancel(Handover handover) {
        handovers.remove(handover);
        wake();
    }

    private void proceedWithHandovers() {
        List<Handover> present = List.copyOf(handovers);
        if (isHandingOver == present.isEmpty()) {
            isHandingOver = !isHandingOver;
            deliveries.setHandingOver(isHandingOver);
        }
        present.forEach(Handover::proceed);
    }

    /** Ends the term. Returns at once; the thread ends soon after. */
    void close() {
        closed = true;
        wake();
    }

    @Override
    public void run() {
        logger.info("STREAM: leading, term={}", term);
        try {
            begin();
            while (!closed) {
                if (!runOnce()) {
                    awaitEffects();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            if (closed) {
                logger.debug("cut short, term={}", term, e); // caused by the shutdown of a dependency
            } else {
                context.onFault().accept("the leader's work of term " + term + " failed", e);
            }
        } finally {
            closed = true;
            handovers.forEach(handover -> handover.done().complete(null));
            deliveries.close();
            logger.info("STREAM: not leading any more, term={}", term);
        }
    }

    /** Asks the gateways for their acks. The term begins when they have answered. */
    void begin() {
        assert owner.isCurrent();
        awaited.addAll(context.acks().ask(term));
    }

    /** Does what is due, and a bounded part of what is queued. Returns false if there is nothing more to do now. */
    boolean runOnce() {
        assert owner.isCurrent();
        for (Runnable message = mailbox.poll(); message != null; message = mailbox.poll()) {
            received.add(message);
        }
        takeEffects(); // first what the log had applied when the messages were sent
        received.forEach(Runnable::run);
        received.clear();

        proposals.propose();
        channels.fire();
        boolean hasMore = heartbeats.ask();
        hasMore |= deliveries.runOnce();
        if (isHandingOver || !handovers.isEmpty()) {
            proceedWithHandovers();
            hasMore |= !isHandingOver;
        }
        return hasMore || !effects.isEmpty() || !mailbox.isEmpty();
    }

    private boolean mayDeliver() {
        boolean certain = pauseDetector.isCertain() && lease.isValid();
        effects.bound(certain);
        return certain && !closed;
    }

    /** Entries that are applied meanwhile wait for the next iteration, so that a busy log cannot stop requests and deliveries. */
    private void takeEffects() {
        for (int left = effects.size(); left > 0; left--) {
            perform(Objects.requireNonNull(effects.poll()));
        }
    }

    private void perform(List<Effect> ofOneEntry) {
        List<SessionOpened> opened = new ArrayList<>(0);
        for (Effect effect : ofOneEntry) {
            if (effect instanceof SessionOpened session) {
                opened.add(session);
            } else if (effect instanceof TrimUnfinished) {
                proposals.tickNow();
            } else if (effect instanceof MessagesExpire) {
                proposals.keepTicking();
            } else if (effect instanceof MessageExpiresAt expiry) {
                proposals.tickBy(expiry.deadlineNanos());
            } else if (!deliveries.perform(effect) && !channels.perform(effect)) {
                flush(opened);
                performOnSession(effect);
            }
        }
        flush(opened);
    }

    private void performOnSession(Effect effect) {
        if (effect instanceof SessionClosed session) {
            heartbeats.close(session);
        } else if (effect instanceof HeartbeatNow session) {
            heartbeats.askNow(session);
        } else {
            throw new IllegalStateException("no handler for " + effect);
        }
    }

    /** Sessions that were opened together are spread over time together. */
    private void flush(List<SessionOpened> opened) {
        if (!opened.isEmpty()) {
            heartbeats.open(List.copyOf(opened));
            opened.clear();
        }
    }

    private void awaitEffects() throws InterruptedException {

        boolean isPolling = deliveries.isAnyBackpressured()
                || (isHandingOver && handovers.stream().anyMatch(Handover::isRunning));
        long sleepMax = isPolling ? BACKPRESSURE_POLL_NANOS : sleepNanosMax;
        long wait = Math.min(sleepMax, nanosToNextTimer());
        @Nullable List<Effect> next = wait <= 0 ? null : effects.poll(wait);
        if (next != null) {
            perform(next);
        }
    }

    Deliveries deliveries() {
        assert owner.isCurrent();
        return deliveries;
    }

    int monitoredChannels() {
        return channels.size();
    }

    /** The time until the next timer is due. */
    long nanosToNextTimer() {
        long byMonotonic = LongStream.of(
                        deliveries.next(), proposals.next(), heartbeats.next(), pauseDetector.next(), lease.next())
                .min()
                .orElse(DeadlineQueue.NONE);
        long monotonic = byMonotonic == DeadlineQueue.NONE ? sleepNanosMax : byMonotonic - clocks.monotonicNanos();
        long byLog = Math.min(deliveries.nextMemberTimer(), channels.next());
        long log = byLog == DeadlineQueue.NONE ? sleepNanosMax : byLog - clocks.logNanos();
        return Math.max(0, Math.min(monotonic, log));
    }

    private void post(Runnable message) {
        if (!closed) {
            mailbox.add(message);
            wake();
        }
    }

    private void wake() {
        effects.wake();
    }
}

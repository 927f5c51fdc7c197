package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.RequestInfoHeader;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a route or gateway drops the incoming messages of one account, so that other accounts do not wait behind them in the queue of the
 * other server. Owned by the link's event loop.
 *
 * <p>Time is divided into rounds. A round is busy if the link has spent most of it delivering messages or paused, rather than waiting for input.
 * A PING follows each busy round, and its PONG passes through the other server's queue. So the busy rounds without a PONG add up to the delay
 * that this node causes in that queue.
 *
 * <p>The requests of an importer travel in the exporter's account, so each account has a flow for each sender, and only its costly flows are
 * dropped. A client can forge the sender of a message in its own account. So the flows of an account are judged together first, and those that
 * are spared get a limited time.
 */
final class LoadShedder {
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final double BUSY_FRACTION = 0.75;

    /** A longer time counts as this much, because it may include a pause of the process. */
    private static final long STEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    // The delays at which dropping starts and stops (hysteresis).
    // A request and its reply may both wait, and clients time out after 5 s.
    private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);
    private static final long STOP_NANOS = TimeUnit.MILLISECONDS.toNanos(1300);

    private static final long COST_DECAY_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /** The time that an account gets for its other flows, from its first drop until the delay is short again. */
    private static final long SPARED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    /** Further senders in an account share one flow. */
    private static final int FLOWS_MAX = 64;

    /** A flow that has cost less is forgotten, and makes room for another. */
    private static final long FLOW_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

    private final Source source;
    private final LongSupplier nanoTime;

    /** The tenants that have sent a message over the link. */
    private final Map<Subject, Tenant> tenants = new HashMap<>();

    private @Nullable Subject currentAccount;
    private @Nullable Subject currentSender;

    /** Pays for the time since {@link #chargedUntilNanos}. Null after input that is never dropped. */
    private @Nullable Flow current;

    private long chargedUntilNanos;
    private long roundBeganNanos;
    private long roundBusyNanos;

    /** The total length of the rounds whose PING has no PONG yet. */
    private long unansweredNanos;

    /** Grows in busy rounds and shrinks in others. Never above {@link #unansweredNanos}. */
    private long delayNanos;

    private long roundTripNanosMin = Long.MAX_VALUE;

    /** The link that is read. */
    interface Source {
        /** False for an account that the link does not serve, and for what the system account sends itself. */
        boolean mayDrop(Subject account, Subject sender);

        /** Whether another account is in use, so that its messages may wait in the queue unseen. */
        boolean hasActiveTenantBesides(Subject account);

        long roundTripNanos();

        void ping(Runnable onPong);
    }

    private static final class Tenant {
        final Subject account;
        final Map<Subject, Flow> flows = new HashMap<>();
        boolean hasDroppedFlows;

        /** The time spent on flows that are not dropped, since {@link #hasDroppedFlows} was set. */
        long sparedNanos;

        Tenant(Subject account) {
            this.account = account;
        }

        Flow flowOf(Subject sender) {
            boolean hasRoom = flows.size() < FLOWS_MAX || sender.equals(account) || flows.containsKey(sender);
            return flows.computeIfAbsent(hasRoom ? sender : RequestInfoHeader.UNKNOWN_ACCOUNT, key -> new Flow(this));
        }

        boolean hasImporters() {
            return flows.size() > (flows.containsKey(account) ? 1 : 0);
        }

        DoubleStream costsNanos() {
            return flows.values().stream().mapToDouble(flow -> flow.costNanos);
        }

        void stopDropping() {
            hasDroppedFlows = false;
            sparedNanos = 0;
            flows.values().forEach(flow -> flow.isDropped = false);
        }
    }

    private static final class Flow {
        final Tenant tenant;

        /** The time that the link has spent on these messages, with exponential decay. */
        double costNanos;

        boolean isDropped;

        Flow(Tenant tenant) {
            this.tenant = tenant;
        }

        void charge(long nanos) {
            costNanos += nanos;
            if (tenant.hasDroppedFlows && !isDropped) {
                tenant.sparedNanos += nanos;
            }
        }
    }

    LoadShedder(Source source, LongSupplier nanoTime) {
        this.source = source;
        this.nanoTime = nanoTime;
        this.chargedUntilNanos = nanoTime.getAsLong();
        this.roundBeganNanos = chargedUntilNanos;
    }

    /** Input has arrived while the link was waiting for it. No account pays for that wait. */
    void onIdleEnded() {
        chargedUntilNanos = nanoTime.getAsLong();
    }

    /**
     * A message begins. Returns false if it must be dropped.
     *
     * @param sender the importer, for a request to an imported service; otherwise the account itself
     */
    boolean admits(Subject account, Subject sender) {
        if (currentAccount == null
                || currentSender == null
                || !account.equals(currentAccount)
                || !sender.equals(currentSender)) {
            chargeCurrent();
            currentAccount = account;
            currentSender = sender;
            current = source.mayDrop(account, sender) ? flowOf(account, sender) : null;
        }
        return current == null || (!current.isDropped && current.tenant.sparedNanos < SPARED_NANOS_MAX);
    }

    private Flow flowOf(Subject account, Subject sender) {
        return tenants.computeIfAbsent(account, Tenant::new).flowOf(sender);
    }

    /** No account pays for the time of subscriptions, because dropping messages would not save it. */
    void onInterest() {
        chargeCurrent();
        currentAccount = null;
        current = null;
    }

    /** The parser has used up its input, or is paused. The account of the last message pays for a pause. */
    void onParsed() {
        chargeCurrent();
        if (chargedUntilNanos - roundBeganNanos >= ROUND_NANOS) {
            endRound(chargedUntilNanos - roundBeganNanos);
            roundBeganNanos = chargedUntilNanos;
            roundBusyNanos = 0;
        }
    }

    private void chargeCurrent() {
        long now = nanoTime.getAsLong();
        if (current != null) {
            current.charge(Math.min(now - chargedUntilNanos, STEP_NANOS_MAX));
            roundBusyNanos += now - chargedUntilNanos;
        }
        chargedUntilNanos = now;
    }

    private void endRound(long elapsedNanos) {
        boolean isBusy = roundBusyNanos >= BUSY_FRACTION * elapsedNanos;
        long lengthNanos = isBusy ? Math.min(elapsedNanos, STEP_NANOS_MAX) : elapsedNanos;
        roundTripNanosMin = Math.min(roundTripNanosMin, source.roundTripNanos());
        setDelay(isBusy ? delayNanos + lengthNanos : Math.max(0, delayNanos - lengthNanos));
        if (isBusy && delayNanos - roundTripNanosMin >= START_NANOS) {
            dropCostliest();
        }
        if (delayNanos > 0) {
            probe(lengthNanos);
        }
        double decay = Math.exp(-(double) lengthNanos / COST_DECAY_NANOS);
        for (Tenant tenant : tenants.values()) {
            tenant.flows.values().forEach(flow -> flow.costNanos *= decay);
            tenant.flows
                    .values()
                    .removeIf(flow -> flow.costNanos < FLOW_NANOS_MIN && !flow.isDropped && flow != current);
        }
    }

    /** The cost of a dropped account decays slowly, so the other accounts have time to catch up before one of them is the costliest. */
    private void dropCostliest() {
        Tenant costliest = Collections.max(
                tenants.values(),
                Comparator.comparingDouble(tenant -> tenant.costsNanos().sum()));
        if (!costliest.hasImporters() && !source.hasActiveTenantBesides(costliest.account)) {
            return; // nobody else waits, so TCP may hold the other server back
        }
        costliest.hasDroppedFlows = true;
        double costlyNanos = costliest.costsNanos().max().orElse(0) / 2;
        for (Flow flow : costliest.flows.values()) {
            flow.isDropped |= flow.costNanos >= costlyNanos;
        }
    }

    private void probe(long roundNanos) {
        long sentNanos = nanoTime.getAsLong();
        unansweredNanos += roundNanos;
        source.ping(() -> {
            roundTripNanosMin = Math.min(roundTripNanosMin, nanoTime.getAsLong() - sentNanos);
            unansweredNanos -= roundNanos;
            setDelay(Math.min(delayNanos, unansweredNanos));
        });
    }

    private void setDelay(long nanos) {
        delayNanos = nanos;
        if (delayNanos - roundTripNanosMin <= STOP_NANOS) {
            tenants.values().forEach(Tenant::stopDropping);
        }
    }
}

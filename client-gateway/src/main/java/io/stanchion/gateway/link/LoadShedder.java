package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Subject;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a route or gateway drops the incoming messages of one account, so that other accounts do not wait behind them in the queue of the
 * other server. Owned by the link's event loop.
 *
 * <p>Time is divided into rounds. A round is busy if the link has spent most of it delivering messages or paused, rather than waiting for input.
 * A PING follows each busy round, and its PONG passes through the other server's queue. So the busy rounds without a PONG add up to the delay
 * that this node causes in that queue.
 */
final class LoadShedder {
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final double BUSY_FRACTION = 0.75;

    /** A longer time counts as this much, because it may include a pause of the process. */
    private static final long STEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    // The delays at which dropping starts and stops (hysteresis).
    private static final long START_NANOS = TimeUnit.MILLISECONDS.toNanos(600);
    private static final long STOP_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private final Source source;
    private final LongSupplier nanoTime;

    /** The tenants that have sent a message over the link. */
    private final Map<Subject, Tenant> tenants = new HashMap<>();

    private @Nullable Subject currentAccount;

    /** Pays for the time since {@link #chargedUntilNanos}. Null after input that is never dropped. */
    private @Nullable Tenant current;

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
        /** False for the system account, and for an account that the link does not serve. */
        boolean isTenant(Subject account);

        long roundTripNanos();

        void ping(Runnable onPong);

        void onDroppingStarted(Subject account);
    }

    private static final class Tenant {
        final Subject account;

        /** The time that the link has spent on this account, with exponential decay. */
        double costNanos;

        boolean isDropped;

        Tenant(Subject account) {
            this.account = account;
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

    /** A message begins. Returns false if it must be dropped. */
    boolean admits(Subject account) {
        if (currentAccount == null || !account.equals(currentAccount)) {
            chargeCurrent();
            currentAccount = account;
            current = tenants.get(account);
            if (current == null && source.isTenant(account)) {
                current = new Tenant(account);
                tenants.put(account, current);
            }
        }
        return current == null || !current.isDropped;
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
            current.costNanos += Math.min(now - chargedUntilNanos, STEP_NANOS_MAX);
            roundBusyNanos += now - chargedUntilNanos;
        }
        chargedUntilNanos = now;
    }

    private void endRound(long elapsedNanos) {
        boolean isBusy = roundBusyNanos >= BUSY_FRACTION * elapsedNanos;
        long lengthNanos = isBusy ? Math.min(elapsedNanos, STEP_NANOS_MAX) : elapsedNanos;
        roundTripNanosMin = Math.min(roundTripNanosMin, source.roundTripNanos());
        setDelay(isBusy ? delayNanos + lengthNanos : Math.max(0, delayNanos - lengthNanos));
        if (isBusy && delayNanos - roundTripNanosMin >= START_NANOS && tenants.size() > 1) {
            dropCostliest();
        }
        if (delayNanos > 0) {
            probe(lengthNanos);
        }
        double decay = Math.exp(-(double) lengthNanos / START_NANOS);
        tenants.values().forEach(tenant -> tenant.costNanos *= decay);
    }

    /** The cost of a dropped account decays slowly, so the other accounts have time to catch up before one of them is the costliest. */
    private void dropCostliest() {
        Tenant costliest = Collections.max(tenants.values(), Comparator.comparingDouble(tenant -> tenant.costNanos));
        if (!costliest.isDropped) {
            costliest.isDropped = true;
            source.onDroppingStarted(costliest.account);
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
            tenants.values().forEach(tenant -> tenant.isDropped = false);
        }
    }
}

package io.stanchion.chaos.workload;

import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.HistoryWriter;
import io.stanchion.chaos.history.Phase;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One subscription of the streaming client, from subscribing to its end, in the history. Messages come on a thread of
 * the client library. An acknowledgement is in the history before it is sent, so the server never settles a message
 * that the history shows as unacknowledged.
 */
final class ChaosSubscriber {
    private final SubscriberPlan plan;
    private final String party;
    private final Duration timeout;
    private final HistoryWriter history;
    private final Random random;
    private final AtomicBoolean omits;
    private volatile @Nullable Subscription subscription;

    /**
     * @param party names this subscription among all of a run, those of the same durable included
     * @param timeout how long to wait for the confirmation
     */
    ChaosSubscriber(
            SubscriberPlan plan,
            String party,
            Duration timeout,
            HistoryWriter history,
            long seed,
            AtomicBoolean omits) {
        this.timeout = timeout;
        this.plan = plan;
        this.party = party;
        this.history = history;
        this.random = new Random(seed);
        this.omits = omits;
    }

    /** True if the server agreed. */
    boolean trySubscribe(StreamingConnection connection) throws InterruptedException {
        return trySubscribe(connection, options().build());
    }

    /**
     * For a subscriber whose response may get lost. The library holds a delivery until the response or the timeout, and with it all other
     * subscriptions of the same dispatcher.
     */
    boolean trySubscribeOnSeparateThread(StreamingConnection connection) throws InterruptedException {
        return trySubscribe(connection, options().dispatcher("separate").build());
    }

    private boolean trySubscribe(StreamingConnection connection, SubscriptionOptions options)
            throws InterruptedException {
        long operation = history.nextOperation();
        history.append(event(Phase.INVOKE, Action.SUBSCRIBE, operation).withNote(plan.write()));
        try {
            subscription = plan.isGroup()
                    ? connection.subscribe(plan.channel(), plan.group(), this::onMessage, options)
                    : connection.subscribe(plan.channel(), this::onMessage, options);
            history.append(event(Phase.OK, Action.SUBSCRIBE, operation));
            return true;
        } catch (InterruptedException e) {
            history.append(event(Phase.INFO, Action.SUBSCRIBE, operation).withNote("interrupted"));
            throw e;
        } catch (IOException | TimeoutException | RuntimeException e) {
            history.append(event(Phase.INFO, Action.SUBSCRIBE, operation).withNote(String.valueOf(e.getMessage())));
            return false;
        }
    }

    private SubscriptionOptions.Builder options() {
        SubscriptionOptions.Builder options = new SubscriptionOptions.Builder()
                .manualAcks()
                .maxInFlight(plan.maxInFlight())
                .ackWait(Duration.ofSeconds(plan.ackWaitSeconds()))
                .subscriptionTimeout(timeout);
        if (plan.isDurable()) {
            options.durableName(plan.durable());
        }
        switch (plan.start()) {
            case ALL -> options.deliverAllAvailable();
            case LAST -> options.startWithLastReceived();
            case SEQUENCE -> options.startAtSequence(SubscriberPlan.FIRST_SEQUENCE);
            case TIME -> options.startAtTimeDelta(SubscriberPlan.TIME_DELTA);
            case NEW -> {} // the default of the protocol
        }
        return options;
    }

    private void onMessage(Message message) {
        Event seen = event(Phase.INFO, Action.DELIVER, 0)
                .stored(message.getSequence(), message.getTimestamp(), message.isRedelivered());
        history.append(MessageStamp.tryRead(message.getData())
                .map(stamp -> seen.message(stamp.writer(), stamp.counter()))
                .orElse(seen.withNote("an unknown payload")));
        if (plan.refuses(message.getSequence())) {
            return;
        }
        if (!message.isRedelivered() && omits.get() && random.nextInt(100) < plan.omittedPercent()) {
            return;
        }
        long delayMillis = omits.get() ? plan.ackDelayMillis(System.currentTimeMillis()) : 0;
        if (delayMillis > 0) { // the thread of the library also serves the other subscriptions
            CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS)
                    .execute(() -> acknowledge(message));
        } else {
            acknowledge(message);
        }
    }

    private void acknowledge(Message message) {
        history.append(event(Phase.INFO, Action.ACK, 0).stored(message.getSequence(), Event.NONE, false));
        try {
            message.ack();
        } catch (IOException | IllegalStateException e) {
            return; // the connection is gone, and the message comes again
        }
    }

    /** Closes or unsubscribes; a closed durable stays on the server. Returns true if the server confirmed. */
    boolean tryClose(Action how) {
        Subscription leaving = subscription;
        if (leaving == null) {
            return false;
        }
        long operation = history.nextOperation();
        history.append(event(Phase.INVOKE, how, operation));
        try {
            leaving.close(how == Action.UNSUBSCRIBE);
            history.append(event(Phase.OK, how, operation));
            return true;
        } catch (IOException | RuntimeException e) {
            // The library interrupts its caller on a timeout. The interrupt must not affect the next operation.
            Thread.interrupted();
            history.append(event(Phase.INFO, how, operation).withNote(String.valueOf(e.getMessage())));
            return false;
        }
    }

    private Event event(Phase phase, Action action, long operation) {
        return history.event(phase, action, operation).on(plan.channel(), party);
    }
}

package io.stanchion.gateway.mqtt;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.proto.mqtt.SubscriptionConsumer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reads the push consumer of one subscription in the order of the stream. Owned by the connection's event loop.
 *
 * <p>JetStream repeats a lost delivery after newer ones, which MQTT forbids. So the reader accepts only consecutive consumer sequences. After a gap it
 * resets the consumer, and waits for delivery 1. It can therefore also drop deliveries for which the session has no room. It then lowers
 * {@code max_ack_pending} to fit the size of the messages, so that the acks of the client set the pace.
 */
final class ConsumerReader {
    private static final long RESTART_MILLIS_MAX = 2_000;

    /** Deliveries from before a reset have arrived by then. */
    private static final long RESET_MILLIS = 1_000;

    /** What a lowered window aims at. */
    private static final int WINDOW_BYTES = 2 << 20;

    /** A lowered window may double after this many messages. */
    private static final int SAMPLE_MESSAGES = 64;

    // The tokens of an ack subject, from its end
    private static final int DELIVERIES = 5;
    private static final int STREAM_SEQUENCE = 4;
    private static final int CONSUMER_SEQUENCE = 3;

    final long number;
    final String name;

    private final SessionContext context;
    private final OutboundMessages outbound;
    private final MqttSubscription subscription;
    private final String creator;
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();
    private @Nullable SubscriptionHandle interest;
    private volatile State state = State.NEW;
    private String clientId = "";
    private int window;
    private int sampledMessages;
    private long sampledBytes;
    private boolean isChecking;
    private long restartMillis = 1;

    /** Each message up to this stream sequence is in flight or done. */
    private long position;

    /** Like {@link #position}, for what this connection has seen. */
    private long seen;

    private long nextDelivery = 1;

    /** The stream sequence of the latest delivery 1. */
    private long numberedFrom;

    /** The stream sequence at which the consumer has started again. */
    private long resetTo;

    private int openResets;

    private enum State {
        NEW,
        /** The user may not have the subscription. The consumer keeps its messages. */
        SUSPENDED,
        READING,
        RESTARTING,
        CLOSED
    }

    ConsumerReader(
            SessionContext context,
            OutboundMessages outbound,
            MqttSubscription subscription,
            SessionRecord session,
            long number,
            long position) {
        this.context = context;
        this.outbound = outbound;
        this.subscription = subscription;
        this.number = number;
        this.position = position;
        this.window = context.options.ackPendingMax();
        this.name = StoredSession.consumerName(session.getId(), number);
        this.creator = session.getCreator();
    }

    long position() {
        return position;
    }

    /** Creates the consumer, or applies the present options to it. */
    CompletableFuture<Boolean> put(String ofClient) {
        clientId = ofClient;
        return context.store.putConsumer(newSettings().build());
    }

    /** The window becomes at most {@code wanted}, and holds about {@link #WINDOW_BYTES}. */
    private void resize(int wanted, long messageBytes) {
        int fitting = (int)
                Math.min(context.options.ackPendingMax(), Math.max(2, Math.min(wanted, WINDOW_BYTES / messageBytes)));
        sampledMessages = 0;
        sampledBytes = 0;
        if (fitting != window) {
            window = fitting;
            context.after(
                    context.store.putConsumer(newSettings().setMustExist(true).build()), done -> {});
        }
    }

    private SubscriptionConsumer.Builder newSettings() {
        return SubscriptionConsumer.newBuilder()
                .setName(name)
                .setClientId(clientId)
                .setPattern(UnsafeByteOperations.unsafeWrap(subscription.pattern.array()))
                .setCreator(creator)
                .setAckWaitNanos(context.options.ackWait().toNanos())
                .setWindow(window)
                .setInactiveThresholdNanos(context.options.inactiveThreshold().toNanos());
    }

    void suspend() {
        state = State.SUSPENDED;
        stopListening();
        context.client.warn(
                "the session has a subscription that this user may not have, and its backlog grows until consumer_inactive_threshold; permit the filter and reconnect, or unsubscribe");
    }

    boolean isSuspended() {
        return state == State.SUSPENDED;
    }

    /** Starts reading a consumer that has delivered nothing, or is suspended. Has no effect later. */
    void start() {
        if (state == State.NEW) {
            state = State.READING;
            listen();
        } else if (isSuspended()) {
            restart();
        }
    }

    /** Starts reading at the first unacknowledged message. */
    void restart() {
        if (state == State.CLOSED) {
            return;
        }
        state = State.RESTARTING;
        if (!context.client.isWritable()) {
            context.schedule(SessionContext.RETRY_MILLIS, this::restart);
            return;
        }
        listen();
        context.after(context.store.awaitLeader(), done -> {
            if (state == State.RESTARTING) {
                state = State.READING;
                nextDelivery = 1;
                openResets++;
                context.after(context.store.resetConsumer(name), this::onReset);
            }
        });
    }

    /** A delivery 1 from before the reset may have been taken and acknowledged. Its successors must not hide the loss of the new delivery 1. */
    private void onReset(long sequence) {
        openResets--;
        resetTo = sequence;
        if (numberedFrom < resetTo) {
            nextDelivery = 1;
        }
    }

    private void listen() {
        if (interest == null && !context.isClosed()) {
            interest =
                    context.listen(Subject.of(MqttStore.deliverSubject(name)), creator, this::onDelivery, this::onLoss);
        }
    }

    private void onLoss(int messageBytes) {
        if (messageBytes > 0) {
            backOff(messageBytes);
        } else if (state == State.READING) {
            restart();
        }
    }

    private void stopListening() {
        if (interest != null) {
            interest.close();
            interest = null;
        }
    }

    void close() {
        state = State.CLOSED;
        stopListening();
    }

    /** Any thread. */
    private void onDelivery(Message delivery) {
        Message stored = JetStreamDelivery.forClient(delivery);
        Subject ack = stored.reply();
        if (state != State.READING || ack == null || !JetStreamDelivery.isAckSubject(ack)) {
            return;
        }
        ApplicationMessage head = ApplicationMessage.ofStored(
                stored.subject().array(), stored.headers().toByteString(), ByteString.EMPTY);
        ApplicationMessage message =
                ApplicationMessage.of(head.subject(), ApplicationMessage.payloadOf(stored), head.qos(), false);
        int bytes = (context.store.isRemote() ? windowBytes(message) : message.heapBytes()) + ack.heapBytes();
        if (context.tryBuffer(bytes)) {
            Runnable release = message.largePayload() == null ? () -> {} : context.hold(message.keep());
            context.execute(() -> {
                checkOrder(message, ack);
                outbound.afterOutput(() -> {
                    context.unbuffer(bytes);
                    release.run();
                });
            });
        } else if (!hasOverflowed.getAndSet(true)) {
            context.execute(() -> {
                hasOverflowed.set(false);
                backOff(bytes);
            });
        }
    }

    private static long numberIn(Subject ack, int tokenFromEnd) {
        int start = ack.length();
        for (int dots = 0; dots < tokenFromEnd; ) {
            dots += ack.byteAt(--start) == '.' ? 1 : 0;
        }
        long value = 0;
        for (int i = start + 1; ack.byteAt(i) != '.'; i++) {
            value = 10 * value + ack.byteAt(i) - '0';
        }
        return value;
    }

    private void checkOrder(ApplicationMessage message, Subject ack) {
        long sequence = numberIn(ack, STREAM_SEQUENCE);
        if (state != State.READING || sequence < resetTo) {
            return;
        } else if (!context.client.publisher().permissions().subscribe().permits(subscription.pattern)) {
            suspend(); // the permissions have changed during this connection
            return;
        }
        long delivery = numberIn(ack, CONSUMER_SEQUENCE);
        if (delivery == 1) {
            numberedFrom = sequence;
            outbound.confirmOwnership(); // a successor also resets the consumer
        }
        if (delivery == nextDelivery || delivery == 1) {
            nextDelivery = delivery + 1;
            take(message, sequence, numberIn(ack, DELIVERIES));
        } else if (nextDelivery > 1) {
            restart();
        } else if (!isChecking) {
            awaitFirstDelivery(); // either this delivery is from before the reset, or delivery 1 is lost
        }
    }

    /** When thousands of devices resume, a reset can wait for seconds. Another one would only lengthen that queue. */
    private void awaitFirstDelivery() {
        isChecking = true;
        context.schedule(RESET_MILLIS, () -> {
            isChecking = false;
            if (openResets > 0) {
                awaitFirstDelivery();
            } else if (state == State.READING && nextDelivery == 1) {
                restart();
            }
        });
    }

    private void take(ApplicationMessage message, long sequence, long deliveries) {
        if (seen < Math.min(sequence, position)) {
            outbound.abandonBetween(number, seen, sequence);
        }
        boolean isNew = sequence > position;
        if (isNew || (!outbound.trySettle(number, sequence) && (sequence > seen || deliveries > 1))) {
            if (!context.client.isWritable() || (isNew && !outbound.trySend(message, subscription, number, sequence))) {
                backOff(windowBytes(message));
                return;
            } else if (isNew) {
                onSent(sequence, windowBytes(message));
            } else {
                outbound.repeat(message, number, sequence);
            }
        }
        seen = Math.max(seen, sequence);
    }

    private static int windowBytes(ApplicationMessage message) {
        return Math.max(message.heapBytes(), message.payloadBytes());
    }

    private void onSent(long sequence, int bytes) {
        position = sequence;
        restartMillis = 1;
        if (window < context.options.ackPendingMax()) {
            sampledBytes += bytes;
            if (++sampledMessages >= Math.max(window, SAMPLE_MESSAGES)) {
                resize(2 * window, sampledBytes / sampledMessages);
            }
        }
    }

    /** Without a subscriber the leader stops sending. */
    private void backOff(int messageBytes) {
        if (state == State.READING) {
            state = State.RESTARTING;
            stopListening();
            resize(window / 2, messageBytes);
            restartMillis = Math.min(RESTART_MILLIS_MAX, 4 * restartMillis);
            outbound.afterOutput(() -> context.schedule(restartMillis, this::restart));
        }
    }
}

package io.stanchion.gateway.core;

import io.netty.buffer.ByteBuf;
import io.stanchion.proto.Login;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests of the node itself. All replies come to one subscription, {@code _INBOX.<nuid>.*}, as in the clients. Thread-safe; never
 * blocks.
 */
public final class RequestClient implements AutoCloseable {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final MessageBus bus;
    private final Timers timers;
    private final int pendingMax;
    private final String inboxPrefix;
    private final SubscriptionHandle interest;
    private final Map<Subject, Pending> pending = new ConcurrentHashMap<>();
    private final AtomicLong number = new AtomicLong();

    /** How a request ended. */
    public enum Outcome {
        REPLIED,
        /** The subject has no subscriber in the cluster. The local router reports this before {@link #request} returns. */
        NO_RESPONDERS,
        /**
         * The request timed out, or this object was closed. Reported before {@link #request} returns if the request was not sent, because
         * too many are pending or the bus is disconnected.
         */
        TIMED_OUT
    }

    /** Receives the outcome of a request, once, on any thread; must not block. */
    @FunctionalInterface
    public interface ReplyHandler {
        /**
         * @param reply only with {@link Outcome#REPLIED}; borrowed, see {@link Message}
         */
        void onOutcome(Outcome outcome, @Nullable Message reply);
    }

    /** @param pendingMax maximum number of pending requests */
    public RequestClient(MessageBus bus, Timers timers, int pendingMax) {
        this.bus = bus;
        this.timers = timers;
        this.pendingMax = pendingMax;
        this.inboxPrefix = "_INBOX." + Nuid.next() + ".";
        this.interest = bus.subscribe(Subject.of(inboxPrefix + "*"), null, SubscriptionScope.CLUSTER, this::onReply);
    }

    /**
     * Sends a request; the first reply counts.
     *
     * @param owner the user of the target session. Only that user gets the request, and restricted users cannot reply in its name
     * @param payload borrowed; the caller releases it after the call
     */
    public void request(Subject subject, Login owner, ByteBuf payload, long timeoutMillis, ReplyHandler handler) {
        if (pending.size() >= pendingMax || !bus.isConnected()) {
            handler.onOutcome(Outcome.TIMED_OUT, null);
            return;
        }
        Subject inbox = newInbox();
        pending.put(
                inbox,
                new Pending(owner, handler, timers.schedule(timeoutMillis, () -> end(inbox, Outcome.TIMED_OUT))));
        if (!bus.publish(Message.to(owner, subject, inbox, payload))) {
            end(inbox, Outcome.NO_RESPONDERS);
        }
    }

    /** The random part prevents a client from directing the reply of an unrestricted responder or a system service to this inbox. */
    private Subject newInbox() {
        long secret = RANDOM.nextLong() & Long.MAX_VALUE;
        return Subject.of(inboxPrefix + Long.toString(number.incrementAndGet(), Character.MAX_RADIX) + "-"
                + Long.toString(secret, Character.MAX_RADIX));
    }

    /** Completes all pending requests as timed out. */
    @Override
    public void close() {
        interest.close();
        pending.keySet().forEach(inbox -> end(inbox, Outcome.TIMED_OUT));
    }

    private boolean onReply(Message message) {
        Pending request = pending.get(message.subject());
        if (request == null || !request.isAnsweredBy(message) || !pending.remove(message.subject(), request)) {
            return false; // a duplicate reply, a late reply, or a reply of another user
        }
        request.timer.cancel();
        if (NoResponders.isStatusOf(message)) {
            request.handler.onOutcome(Outcome.NO_RESPONDERS, null);
        } else {
            request.handler.onOutcome(Outcome.REPLIED, message);
        }
        return true;
    }

    private void end(Subject inbox, Outcome outcome) {
        Pending request = pending.remove(inbox);
        if (request != null) {
            request.timer.cancel();
            request.handler.onOutcome(outcome, null);
        }
    }

    private record Pending(Login owner, ReplyHandler handler, Timers.Timer timer) {
        /** A client can name the reply subject as its inbox, so a message of the streaming service does not count as a reply. */
        boolean isAnsweredBy(Message reply) {
            PublishingClient sender = reply.sender();
            return sender == null ? reply.recipient() == null : sender.login().mayActFor(owner);
        }
    }
}

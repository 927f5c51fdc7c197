package io.stanchion.gateway.core.trace;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides which of the messages that enter this node in one account are traced, and where their events go. Thread-safe. */
public final class Tracer {
    static final int DESTINATION_BYTES_MAX = 512;

    /** Enough for 32 servers in a row. */
    private static final int HOP_LENGTH_MAX = 64;

    /** Another server would take an event on these subjects for a request, with the rights of its link. */
    private static final List<Subject> RESERVED = List.of(Subject.of("$"), Subject.of("_STAN."), Subject.of("_GR_."));

    /** 4 MB of events in a second. An event can be 500 times as large as its message, and no publisher waits for the events of other nodes. */
    private static final long NANOS_PER_EVENT_BYTE = 250;

    private static final long BURST_NANOS = 1_000_000_000;

    private final String account;
    private final LimitCounters limitCounters;
    private final TracingServer server;
    private final Consumer<Message> events;
    private final Supplier<MemoryCharge> newCharge;
    private final LongSupplier nanoTime;

    /** A leaky bucket: when the events so far would be sent at the permitted rate. */
    private final AtomicLong drainedAtNanos;

    private volatile @Nullable TraceSampling sampling;

    /**
     * @param events publishes an event, on any thread
     * @param newCharge for an event that waits for a stream
     */
    public Tracer(
            String account,
            TracingServer server,
            Consumer<Message> events,
            Supplier<MemoryCharge> newCharge,
            LongSupplier nanoTime,
            LimitCounters limitCounters) {
        this.account = account;
        this.server = server;
        this.events = events;
        this.newCharge = newCharge;
        this.nanoTime = nanoTime;
        this.limitCounters = limitCounters;
        this.drainedAtNanos = new AtomicLong(nanoTime.getAsLong());
    }

    /** @param changed null if the account ignores {@code traceparent} */
    public void setSampling(@Nullable TraceSampling changed) {
        sampling = changed;
    }

    /** Whether events may be sent to this subject at all. */
    public static boolean isDestination(Subject subject) {
        return isWellFormed(subject) && RESERVED.stream().noneMatch(subject::startsWith);
    }

    /** A blank would end up in the control lines of other clients. */
    private static boolean isWellFormed(Subject subject) {
        return subject.length() <= DESTINATION_BYTES_MAX
                && subject.isPattern()
                && subject.isLiteral()
                && subject.toString().chars().allMatch(c -> c > ' ');
    }

    /** Whether a publisher gets a permissions violation for this destination. A malformed one only turns tracing off, as in nats-server. */
    public static boolean isForbidden(Subject destination, Permissions publisher) {
        return isWellFormed(destination)
                && !(isDestination(destination) && publisher.publish().permits(destination));
    }

    /** Returns null for an ordinary message. Any other one must be routed through {@link #run}. */
    public @Nullable TraceHeaders read(Message message) {
        int bytes = message.headerBytes();
        TraceHeaders found = bytes == 0
                ? null
                : TraceHeaderScanner.scan(message, sampling != null && bytes <= TraceHeaders.BYTES_MAX);
        Subject reply = message.reply();
        // nats-server stores a message with Nats-Trace-Only and a disabled destination. Its delivery must arrive.
        boolean isStored =
                found != null && found.destination() == null && reply != null && JetStreamDelivery.isAckSubject(reply);
        return isStored ? null : found;
    }

    /**
     * Routes a message of a client, a link or another node, and sends the event of this node.
     *
     * @param publisher without the permission to publish to the destination, there is no event here or on a later server
     */
    public void run(
            Message message,
            TraceHeaders read,
            TraceEndpoint ingress,
            Permissions publisher,
            Consumer<MessageTrace> routing) {
        boolean isFirst = ingress.kind() == TraceEndpoint.Kind.CLIENT;
        String hop = isFirst ? "" : read.hop();
        Subject destination = read.isSampled() ? sample(hop) : read.destination();
        TraceEvent event = null;
        if (destination != null
                && isDestination(destination)
                && publisher.publish().permits(destination)
                && hop.length() <= HOP_LENGTH_MAX
                && checkBudget()
                && (isFirst || TraceHeaders.areUnambiguous(message))) {
            event = new TraceEvent(server, account, message, ingress, newCharge.get(), destination, this::send);
        }
        MessageTrace trace =
                new MessageTrace(new TraceHeaders(read.destination(), read.isOnly(), hop, read.isSampled()), event, "");
        if (message.headerBytes() > TraceHeaders.BYTES_MAX) {
            trace.onRefused("Not delivered because a traced message can have 64 KB of headers at most");
        } else if (event != null || !read.isOnly()) {
            routing.accept(trace);
        }
        if (event != null) {
            event.onRouted();
        }
    }

    /** Sends another kind of event that a client has caused, or drops it if the account has used up its rate of events. */
    public void sendWithinBudget(Subject subject, Supplier<String> json, Consumer<Message> publish) {
        if (checkBudget()) {
            Message event = new Message(
                    subject, null, 0, Unpooled.wrappedBuffer(json.get().getBytes(StandardCharsets.UTF_8)));
            charge(event);
            Backpressure.export(() -> publish.accept(event));
        }
    }

    private boolean checkBudget() {
        boolean isLeft = drainedAtNanos.get() - nanoTime.getAsLong() < BURST_NANOS;
        if (!isLeft) {
            limitCounters.record(
                    Limit.TRACE_EVENTS, "dropped an event; trace or sample fewer messages account={}", account);
        }
        return isLeft;
    }

    private void send(Message event) {
        charge(event);
        events.accept(event);
    }

    private void charge(Message event) {
        long now = nanoTime.getAsLong();
        long nanos = NANOS_PER_EVENT_BYTE * event.content().readableBytes();
        drainedAtNanos.updateAndGet(drained -> now + Math.max(0, drained - now) + nanos);
    }

    /** The first server decides for all. */
    private @Nullable Subject sample(String hop) {
        TraceSampling present = sampling;
        return present != null && (!hop.isEmpty() || present.draw()) ? present.destination() : null;
    }
}

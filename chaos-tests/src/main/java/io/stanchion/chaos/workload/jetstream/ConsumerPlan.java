package io.stanchion.chaos.workload.jetstream;

import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.chaos.workload.MessageStamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A durable consumer of the workload, with explicit acks.
 *
 * @param writer the only writer whose messages pass the filter, or {@link #ANY_WRITER}
 */
public record ConsumerPlan(String name, String stream, int writer) {
    static final int ANY_WRITER = -1;

    /**
     * Has a pinned client, and is reset to its ack floor at random. Such a reset may repeat acknowledged messages, but must skip none, whenever it
     * takes effect.
     */
    public static final ConsumerPlan PINNED = new ConsumerPlan("pinned", Streams.LOG, 0);

    /** Has order per key, if the server knows it. Each writer is a key. */
    public static final ConsumerPlan KEYED = new ConsumerPlan("keyed", Streams.LOG, ANY_WRITER);

    /** All client processes pull from each of these. */
    static final List<ConsumerPlan> PULL = List.of(
            new ConsumerPlan("pull", Streams.LOG, ANY_WRITER),
            new ConsumerPlan("workers", Streams.JOBS, ANY_WRITER),
            PINNED,
            KEYED);

    /** A push consumer with a window of one, so that its node prefetches. The first client process reads it. */
    static final ConsumerPlan SERIAL = new ConsumerPlan("serial", Streams.LOG, ANY_WRITER);

    /** The queue group of the bridge. NATS Streaming creates it, so {@link #all} does not have it. */
    public static final ConsumerPlan SHARED =
            new ConsumerPlan(BridgePlan.SHARED_CONSUMER, BridgePlan.CHANNEL_STREAM, ANY_WRITER);

    private static final Duration ACK_WAIT = Duration.ofSeconds(2);

    public static List<ConsumerPlan> all() {
        List<ConsumerPlan> all = new ArrayList<>(PULL);
        IntStream.range(0, ClientPlan.PROCESSES).forEach(process -> all.add(pushTo(process)));
        all.add(SERIAL);
        return all;
    }

    /** The push consumer of a client process. It has the messages of the next process, which prefers another node. */
    static ConsumerPlan pushTo(int process) {
        return new ConsumerPlan("push-" + process, Streams.LOG, (process + 1) % ClientPlan.PROCESSES);
    }

    /** The name in the history of the ordered consumer of a client process, which reads all of {@link Streams#LOG}. */
    public static String orderedOf(int process) {
        return "ordered-" + process;
    }

    /** The name in the history of the watch of a client process, which reads all keys. */
    public static String watchOf(int process) {
        return "watch-" + process;
    }

    public boolean isPull() {
        return PULL.contains(this) || equals(SHARED);
    }

    public boolean matches(MessageStamp message) {
        return writer == ANY_WRITER || writer == message.writer();
    }

    /** Each pull of this consumer has a random priority, if the server knows priority groups. */
    boolean isPrioritized() {
        return equals(PULL.get(0));
    }

    ConsumerConfiguration toConfiguration() {
        return ConsumerConfiguration.builder()
                .durable(name)
                .ackPolicy(AckPolicy.Explicit)
                .ackWait(ACK_WAIT)
                .maxAckPending(equals(SERIAL) ? Long.valueOf(1) : null)
                .filterSubject(writer == ANY_WRITER ? null : Streams.subjectOf(stream, writer))
                .deliverSubject(isPull() ? null : "deliver." + name)
                .build();
    }
}

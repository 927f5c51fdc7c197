package io.stanchion.chaos.workload;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The options of a subscriber. Written into the history with the subscription, so that a checker knows what was asked
 * for.
 *
 * @param durable empty for a subscription that ends with its session
 * @param group queue group, or empty
 * @param ackWaitSeconds the protocol knows whole seconds only
 * @param omittedPercent the percentage of messages that are not acknowledged on their first delivery
 */
public record SubscriberPlan(
        String name,
        String channel,
        String durable,
        String group,
        Start start,
        int maxInFlight,
        int ackWaitSeconds,
        int omittedPercent) {
    /** Start positions of the protocol. */
    public enum Start {
        ALL,
        NEW,
        LAST,
        /** From sequence {@link #FIRST_SEQUENCE}. */
        SEQUENCE,
        /** From {@link #TIME_DELTA} ago. */
        TIME
    }

    static final String REJECTING = "picky";
    private static final int REFUSED_PART = 25;

    static final String PAUSING = "pausing";
    private static final long PAUSE_MILLIS = 1_500;
    private static final long PAUSE_PERIOD_MILLIS = 2_500;

    public static final long FIRST_SEQUENCE = 10;
    public static final Duration TIME_DELTA = Duration.ofSeconds(2);

    /** The setting with which nodes turn the messages that a subscriber {@link #refuses} into dead letters. */
    public static String deadLetters(int deliveriesMax) {
        return "dead_letters: [{ durable: " + REJECTING + ", max_deliveries: " + deliveriesMax + " }]";
    }

    /** Whether the rule of {@link #deadLetters} applies to this subscriber. */
    public boolean hasDeadLetters() {
        return durable.equals(REJECTING);
    }

    /** Whether this subscriber never acknowledges the message, however often it comes. */
    public boolean refuses(long sequence) {
        return hasDeadLetters() && sequence % REFUSED_PART == 0;
    }

    /** How long this subscriber delays an ack at this time of the wall clock. All members of its group pause together. */
    long ackDelayMillis(long nowMillis) {
        return durable.equals(PAUSING) ? Math.max(0, PAUSE_MILLIS - nowMillis % PAUSE_PERIOD_MILLIS) : 0;
    }

    /** Whether this subscriber may get messages that were prefetched for another member of its group. */
    public boolean hasGroupPrefetch() {
        return isGroup() && maxInFlight <= DeliveryPath.SMALL_WINDOW_MAX;
    }

    /** Whether this is a member of the queue group that also has members of JetStream. */
    public boolean isShared() {
        return isGroup() && channel.equals(BridgePlan.CHANNEL);
    }

    public boolean isDurable() {
        return !durable.isEmpty();
    }

    public boolean isGroup() {
        return !group.isEmpty();
    }

    /** As one line of text. */
    public String write() {
        return "name=" + name + " channel=" + channel + " durable=" + durable + " group=" + group + " start=" + start
                + " inflight=" + maxInFlight + " ackwait=" + ackWaitSeconds + " omitted=" + omittedPercent;
    }

    public static SubscriberPlan read(String line) {
        Map<String, String> fields = new HashMap<>();
        for (String field : line.split(" ", -1)) {
            String[] pair = field.split("=", 2);
            fields.put(pair[0], pair[1]);
        }
        return new SubscriberPlan(
                text(fields, "name"),
                text(fields, "channel"),
                text(fields, "durable"),
                text(fields, "group"),
                Start.valueOf(text(fields, "start")),
                Integer.parseInt(text(fields, "inflight")),
                Integer.parseInt(text(fields, "ackwait")),
                Integer.parseInt(text(fields, "omitted")));
    }

    private static String text(Map<String, String> fields, String key) {
        String value = fields.get(key);
        if (value == null) {
            throw new IllegalArgumentException("no " + key + " in a subscription's line: " + fields);
        }
        return value;
    }
}

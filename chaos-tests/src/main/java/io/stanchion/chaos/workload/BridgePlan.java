package io.stanchion.chaos.workload;

import io.stanchion.chaos.cluster.ClusterRequirements;
import java.util.List;

/**
 * The objects that both protocols use, for the clients and for the checkers. Every client process publishes to the exposed channel and to the view
 * with both protocols. The history names a message by its channel, whichever protocol has carried it.
 */
public final class BridgePlan {
    /** An exposed channel. */
    public static final String CHANNEL = ClusterRequirements.EXPOSED_PREFIX + ".channel";

    /** The name of {@link #CHANNEL} in JetStream. */
    public static final String CHANNEL_STREAM = CHANNEL.replace('.', ':');

    /** A stream with the subjects {@link #VIEW} and {@link #BESIDE_VIEW}. */
    public static final String VIEWED_STREAM = "VIEWED";

    public static final String VIEW = ClusterRequirements.EXPOSED_PREFIX + ".viewed.own";

    /** Only JetStream uses this subject. Its messages are the gaps of the view. */
    public static final String BESIDE_VIEW = ClusterRequirements.EXPOSED_PREFIX + ".viewed.other";

    public static final List<String> SUBJECTS = List.of(CHANNEL, VIEW, BESIDE_VIEW);

    /** The name in JetStream of the queue group that has members of both protocols. */
    public static final String SHARED_CONSUMER = "q:shared:mixed";

    /** The process that pulls from the shared group. It is also a subscriber, so the group exists before its first pull. */
    public static final int PULLING_PROCESS = 1;

    /** Above the writers of the other workloads. */
    private static final int FIRST_WRITER = 100;

    private static final int OMITTED_PERCENT = 3;

    private BridgePlan() {}

    /** Whether the messages of this channel are a part of {@link #VIEWED_STREAM}, so that their sequences have gaps. */
    public static boolean isInViewedStream(String channel) {
        return channel.equals(VIEW) || channel.equals(BESIDE_VIEW);
    }

    /** The stream that has the messages of a channel of the history. The other streams appear under their own names. */
    public static String streamOf(String channel) {
        return channel.equals(CHANNEL) ? CHANNEL_STREAM : isInViewedStream(channel) ? VIEWED_STREAM : channel;
    }

    static int streamingWriter(int process, String channel) {
        return FIRST_WRITER + 2 * (process * SUBJECTS.size() + SUBJECTS.indexOf(channel));
    }

    public static int jetStreamWriter(int process, String channel) {
        return streamingWriter(process, channel) + 1;
    }

    /** A member of the shared group. */
    public static SubscriberPlan member(String name) {
        return subscriber(name, CHANNEL, "shared", "mixed", 8);
    }

    /** Each process subscribes to {@link #CHANNEL}, which creates the channel before the process uses it as a stream. */
    static List<SubscriberPlan> subscribersOf(ClientPlan client) {
        String name = client.name() + "-bridge";
        return switch (client.number()) {
            case 0 -> List.of(member(name), subscriber(name + "-view", VIEW, "viewer", "", 4));
            case PULLING_PROCESS -> List.of(member(name));
            default -> List.of(subscriber(name, CHANNEL, "reader", "", 32));
        };
    }

    private static SubscriberPlan subscriber(String name, String channel, String durable, String group, int window) {
        return new SubscriberPlan(
                name,
                channel,
                durable,
                group,
                SubscriberPlan.Start.ALL,
                window,
                ClientPlan.ACK_WAIT_SECONDS,
                OMITTED_PERCENT);
    }
}

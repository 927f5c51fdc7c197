package io.stanchion.chaos.upgrade;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.Message;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.workload.LogFiller;
import io.stanchion.chaos.workload.StreamingSession;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A channel with a durable and a durable queue group, which no client uses between {@link #write} and {@link #verify}. The load rewrites its own
 * subscriptions all the time, so only idle ones show that the records of an earlier build are read correctly.
 */
final class IdleChannel {
    private static final int DELIVERED = 6;
    private static final int STORED = 10;
    private static final Set<Long> PENDING = Set.of(3L, 5L);
    private static final String GROUP = "workers";

    private final ProcessCluster cluster;
    private final String name;
    private final String channel;
    private List<String> messages = List.of();

    private IdleChannel(ProcessCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
        this.channel = LogFiller.CHANNEL + "." + name;
    }

    static IdleChannel write(ProcessCluster cluster, String name) throws Exception {
        IdleChannel idle = new IdleChannel(cluster, name);
        try (StreamingSession session = idle.connect()) {
            StreamingConnection client = session.streaming();
            idle.publish(client, 1, DELIVERED);
            idle.leavePending(client, null);
            idle.leavePending(client, GROUP);
            idle.publish(client, DELIVERED + 1, STORED);
            idle.messages = idle.replay(client);
        }
        return idle;
    }

    /** Resumes the subscriptions, so it works only once. */
    void verify() throws Exception {
        try (StreamingSession session = connect()) {
            StreamingConnection client = session.streaming();
            assertThat(replay(client)).as("the messages of %s", channel).isEqualTo(messages);
            publish(client, STORED + 1, STORED + 1);
            assertResumes(client, null);
            assertResumes(client, GROUP);
        }
    }

    private void leavePending(StreamingConnection client, @Nullable String group) throws Exception {
        List<Message> received = new CopyOnWriteArrayList<>();
        Subscription subscription = client.subscribe(channel, group, received::add, durable());
        await().until(() -> received.size() == DELIVERED);
        for (Message message : received) {
            if (!PENDING.contains(message.getSequence())) {
                message.ack();
            }
        }
        subscription.close();
    }

    private void assertResumes(StreamingConnection client, @Nullable String group) throws Exception {
        assertThat(receive(client, group, durable(), STORED + 1))
                .as("the deliveries of %s to the %s", channel, group == null ? "durable" : "queue group")
                .map(message -> message.getSequence() + (message.isRedelivered() ? " again" : ""))
                .containsExactly("3 again", "5 again", "7", "8", "9", "10", "11");
    }

    private List<String> replay(StreamingConnection client) throws Exception {
        return receive(client, null, fromStart().build(), STORED).stream()
                .map(message -> message.getSequence() + " " + message.getTimestamp() + " "
                        + new String(message.getData(), UTF_8))
                .toList();
    }

    private List<Message> receive(
            StreamingConnection client, @Nullable String group, SubscriptionOptions options, long lastSequence)
            throws Exception {
        List<Message> received = new CopyOnWriteArrayList<>();
        Subscription subscription = client.subscribe(channel, group, received::add, options);
        await("message " + lastSequence + " of " + channel)
                .until(() -> received.stream().anyMatch(message -> message.getSequence() == lastSequence));
        subscription.close();
        return received;
    }

    private void publish(StreamingConnection client, int first, int last) throws Exception {
        for (int i = first; i <= last; i++) {
            client.publish(channel, ("message " + i).getBytes(UTF_8));
        }
    }

    private static SubscriptionOptions durable() {
        return fromStart().durableName("idle").build();
    }

    /** No ack wait expires during a test. */
    private static SubscriptionOptions.Builder fromStart() {
        return new SubscriptionOptions.Builder()
                .deliverAllAvailable()
                .manualAcks()
                .ackWait(Duration.ofMinutes(20))
                .subscriptionTimeout(TIMEOUT);
    }

    private StreamingSession connect() throws Exception {
        return StreamingSession.open(
                cluster.clusterId(), name, cluster.urlsFrom(cluster.nodes().get(0)), TIMEOUT);
    }
}

package io.stanchion.chaos.upgrade;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueOptions;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.impl.Headers;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.workload.Connections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** As {@link IdleChannel}, for JetStream: a stream with a gap, a consumer with unacknowledged messages, and a bucket with a history. */
final class IdleStream {
    private static final JetStreamOptions OPTIONS =
            JetStreamOptions.builder().requestTimeout(TIMEOUT).build();
    private static final String CONSUMER = "idle";
    private static final int DELIVERED = 6;
    private static final int STORED = 10;
    private static final long DELETED = 8;
    private static final Set<Long> PENDING = Set.of(3L, 5L);

    private final ProcessCluster cluster;
    private final String name;
    private List<String> description = List.of();

    private IdleStream(ProcessCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    static IdleStream write(ProcessCluster cluster, String name) throws Exception {
        IdleStream idle = new IdleStream(cluster, name);
        try (Connection nats = idle.connect()) {
            idle.writeStream(nats);
            idle.leavePending(nats);
            idle.writeBucket(nats);
            idle.description = idle.describe(nats);
        }
        return idle;
    }

    /** Continues with the stream, the consumer and the bucket, so it works only once. */
    void verify() throws Exception {
        try (Connection nats = connect()) {
            assertThat(describe(nats)).as("the stream and the bucket %s", name).isEqualTo(description);
            assertThat(publish(nats, 2))
                    .as("the answer to a message ID from before the upgrade")
                    .returns(true, PublishAck::isDuplicate)
                    .returns(2L, PublishAck::getSeqno);
            assertThat(publish(nats, STORED + 1).getSeqno()).isEqualTo(STORED + 1);
            assertThat(consumeRest(nats))
                    .as("the delivery counts of %s, by sequence", name)
                    .isEqualTo(Map.of(3L, 2L, 5L, 2L, 7L, 1L, 9L, 1L, 10L, 1L, 11L, 1L));
            assertThat(bucket(nats).update("kept", "third", 2)).isEqualTo(5);
        }
    }

    private void writeStream(Connection nats) throws Exception {
        JetStreamManagement management = nats.jetStreamManagement(OPTIONS);
        management.addStream(StreamConfiguration.builder()
                .name(name)
                .subjects(name + ".*")
                .maxMessages(100)
                .duplicateWindow(Duration.ofHours(1))
                .build());
        for (int i = 1; i <= STORED; i++) {
            publish(nats, i);
        }
        management.deleteMessage(name, DELETED, false);
    }

    private void leavePending(Connection nats) throws Exception {
        nats.jetStreamManagement(OPTIONS)
                .addOrUpdateConsumer(
                        name,
                        ConsumerConfiguration.builder()
                                .durable(CONSUMER)
                                .ackWait(Duration.ofSeconds(2))
                                .build());
        for (Message message : subscribe(nats).fetch(DELIVERED, TIMEOUT)) {
            if (!PENDING.contains(message.metaData().streamSequence())) {
                message.ackSync(TIMEOUT);
            }
        }
    }

    private void writeBucket(Connection nats) throws Exception {
        nats.keyValueManagement(KeyValueOptions.builder(OPTIONS).build())
                .create(KeyValueConfiguration.builder()
                        .name(name)
                        .maxHistoryPerKey(5)
                        .build());
        KeyValue bucket = bucket(nats);
        bucket.put("kept", "first");
        bucket.put("kept", "second");
        bucket.put("deleted", "first");
        bucket.delete("deleted");
    }

    /** Named fields only, because a later build may add others. */
    private List<String> describe(Connection nats) throws Exception {
        JetStreamManagement management = nats.jetStreamManagement(OPTIONS);
        StreamInfo stream = management.getStreamInfo(name);
        StreamConfiguration config = stream.getConfiguration();
        ConsumerInfo consumer = management.getConsumerInfo(name, CONSUMER);
        List<String> lines = new ArrayList<>();
        lines.add("stream created=%s subjects=%s max_msgs=%d duplicate_window=%s messages=%d"
                .formatted(
                        stream.getCreateTime(),
                        config.getSubjects(),
                        config.getMaxMsgs(),
                        config.getDuplicateWindow(),
                        stream.getStreamState().getMsgCount()));
        lines.add("consumer ack_wait=%s delivered=%d ack_floor=%d num_ack_pending=%d num_pending=%d"
                .formatted(
                        consumer.getConsumerConfiguration().getAckWait(),
                        consumer.getDelivered().getStreamSequence(),
                        consumer.getAckFloor().getStreamSequence(),
                        consumer.getNumAckPending(),
                        consumer.getNumPending()));
        for (long sequence = 1; sequence <= STORED; sequence++) {
            if (sequence != DELETED) {
                MessageInfo message = management.getMessage(name, sequence);
                lines.add("message %s %s %s %s"
                        .formatted(
                                message.getSubject(),
                                message.getTime(),
                                message.getHeaders().get("Nats-Msg-Id"),
                                new String(message.getData(), UTF_8)));
            }
        }
        for (String key : List.of("kept", "deleted")) {
            for (KeyValueEntry entry : bucket(nats).history(key)) {
                lines.add("key %s %d %s %s"
                        .formatted(key, entry.getRevision(), entry.getOperation(), entry.getValueAsString()));
            }
        }
        return lines;
    }

    /** Returns the delivery count of each message at its first arrival. On a slow machine, a message may expire before its ack. */
    private Map<Long, Long> consumeRest(Connection nats) throws Exception {
        JetStreamSubscription subscription = subscribe(nats);
        Map<Long, Long> counts = new TreeMap<>();
        while (!counts.keySet().containsAll(PENDING) || !counts.containsKey(STORED + 1L)) {
            List<Message> next = subscription.fetch(1, TIMEOUT);
            assertThat(next).as("the next message of %s after %s", name, counts).isNotEmpty();
            Message message = next.get(0);
            counts.putIfAbsent(
                    message.metaData().streamSequence(), message.metaData().deliveredCount());
            message.ackSync(TIMEOUT);
        }
        return counts;
    }

    private PublishAck publish(Connection nats, int number) throws Exception {
        return nats.jetStream(OPTIONS)
                .publish(
                        name + "." + number % 2,
                        new Headers().put("Nats-Msg-Id", "id-" + number),
                        ("message " + number).getBytes(UTF_8));
    }

    private JetStreamSubscription subscribe(Connection nats) throws Exception {
        return nats.jetStream(OPTIONS).subscribe(null, PullSubscribeOptions.bind(name, CONSUMER));
    }

    private KeyValue bucket(Connection nats) throws Exception {
        return nats.keyValue(name, KeyValueOptions.builder(OPTIONS).build());
    }

    private Connection connect() throws Exception {
        return Connections.open(name, cluster.urlsFrom(cluster.nodes().get(0)));
    }
}

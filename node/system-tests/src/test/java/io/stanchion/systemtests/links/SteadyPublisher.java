package io.stanchion.systemtests.links;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.streaming.StreamingConnection;
import io.stanchion.proto.stan.PubAck;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Publishes the numbers from 0 at a fixed rate, whether they are answered or not, and records the answers. Thread-safe. */
final class SteadyPublisher implements AutoCloseable {
    private static final String END = "end";
    private static final int BURST = 5;
    private static final long PAUSE_MILLIS = 20;
    private static final int PROGRESS = 50;

    private final Connection connection;
    private final String subject;
    private final PubMsg template;
    private final String inbox;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger next = new AtomicInteger();
    private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Integer> refused = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastAckNanos = new AtomicLong();
    private final AtomicLong pauseNanosMax = new AtomicLong();

    /** @param clientId of an open session */
    SteadyPublisher(Connection connection, String clusterId, String clientId, String channel) {
        this.connection = connection;
        this.subject = "_STAN.pub." + clusterId + "." + channel;
        this.template =
                PubMsg.newBuilder().setClientId(clientId).setSubject(channel).build();
        this.inbox = connection.createInbox();
        connection.createDispatcher(this::onAnswer).subscribe(inbox);
        var unused = timer.scheduleWithFixedDelay(this::publish, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void publish() {
        for (int i = 0; i < BURST; i++) {
            String number = Integer.toString(next.getAndIncrement());
            PubMsg message = template.toBuilder()
                    .setGuid(number)
                    .setData(ByteString.copyFromUtf8(number))
                    .build();
            connection.publish(subject, inbox, message.toByteArray());
        }
    }

    private void onAnswer(Message answer) {
        if (answer.isStatusMessage()) {
            return; // no responders
        }
        PubAck ack = parse(answer);
        if (ack.getError().isEmpty()) {
            long now = System.nanoTime();
            long before = lastAckNanos.getAndSet(now);
            pauseNanosMax.accumulateAndGet(before == 0 ? 0 : now - before, Math::max);
            acknowledged.add(Integer.valueOf(ack.getGuid()));
        } else {
            refused.add(Integer.valueOf(ack.getGuid()));
        }
    }

    private static PubAck parse(Message answer) {
        try {
            return PubAck.parseFrom(answer.getData());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits until some messages are acknowledged that are published from now on. */
    void awaitProgress() {
        int first = next.get();
        await().until(() ->
                acknowledged.stream().filter(number -> number >= first).count() >= PROGRESS);
    }

    /** Waits until some more messages are published, whether they are answered or not. */
    void awaitPublishes() {
        int first = next.get();
        await().until(() -> next.get() >= first + PROGRESS);
    }

    /** The longest time without an ack. */
    Duration longestPause() {
        return Duration.ofNanos(pauseNanosMax.get());
    }

    /** Checks the channel against the answers so far, and returns its messages. Reads at a node, because a link may lose any request. */
    List<String> assertStoredOnceAndInOrder(TestCluster cluster) throws Exception {
        Set<Integer> acknowledgedBefore = Set.copyOf(acknowledged);
        List<String> stored = readAll(cluster);
        List<Integer> numbers = stored.stream().map(Integer::valueOf).toList();
        assertThat(numbers).doesNotHaveDuplicates().isSorted().containsAll(acknowledgedBefore);
        assertThat(refused).as("refused, but stored").noneMatch(Set.copyOf(numbers)::contains);
        return stored;
    }

    private List<String> readAll(TestCluster cluster) throws Exception {
        try (StanClients near = new StanClients(cluster)) {
            String channel = template.getSubject();
            StreamingConnection reader = near.open("reader-of-" + channel, cluster.awaitLeader());
            reader.publish(channel, END.getBytes(UTF_8));
            Received stored = new Received();
            ClusterTestBase.subscribe(
                    reader, channel, stored, ClusterTestBase.options().deliverAllAvailable());
            await().until(() -> stored.texts().contains(END));
            return stored.textsBySequence().stream()
                    .filter(text -> !text.equals(END))
                    .toList();
        }
    }

    @Override
    public void close() throws InterruptedException {
        timer.shutdown();
        assertThat(timer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }
}

package io.stanchion.chaos.failover;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes that are told to stop while clients with default options publish through them, many messages on their way at a time. */
@InSuite(Suite.OPERATIONS)
class PlannedStopIT {

    /** Less than the clients' own limit, so that the test notices the publishes that they time out. */
    private static final int IN_FLIGHT = 64;

    /** After so many messages: nodes that start need the processors, too. */
    private static final long BREAK_NANOS = 50_000_000L;

    private ProcessCluster cluster;
    private final List<Load> loads = new ArrayList<>();

    @BeforeEach
    void startCluster() throws Exception {
        cluster = ProcessCluster.startOfSize(3);
        for (NodeProcess node : cluster.nodes()) {
            loads.add(new Load(node));
        }
    }

    @AfterEach
    void stopCluster() {
        loads.forEach(Load::stop);
        cluster.close();
    }

    @Test
    void shouldAnswerEveryPublishWhenAllNodesAreRestartedInTurn() throws Exception {
        awaitProgress();
        for (NodeProcess node : cluster.nodes()) {
            assertThat(node.terminate(TIMEOUT)).as(node.id()).isZero();
            node.start();
            node.awaitReady(TIMEOUT);
            awaitProgress();
        }
        assertEverythingAnswered();
    }

    @Test
    void shouldAnswerEveryPublishWhenTheLeaderLeavesAsALameDuck() throws Exception {
        awaitProgress();
        NodeProcess leader = cluster.awaitLeader(TIMEOUT);
        assertThat(leader.enterLameDuckMode(TIMEOUT)).isZero();
        awaitProgress();
        assertEverythingAnswered();
    }

    private void awaitProgress() {
        for (Load load : loads) {
            long before = load.answered.get();
            await().until(() -> load.answered.get() > before + 500);
        }
    }

    private void assertEverythingAnswered() throws Exception {
        for (Load load : loads) {
            load.stop();
            assertThat(load.inFlight.tryAcquire(IN_FLIGHT, TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("all publishes are answered")
                    .isTrue();
            assertThat(load.errors).isEmpty();
            load.assertStoredInOrder();
            load.connection.close();
            load.nats.close();
        }
    }

    /** A client that knows one node and learns of the others from it. */
    private final class Load {
        final Semaphore inFlight = new Semaphore(IN_FLIGHT);
        final AtomicLong answered = new AtomicLong();
        final Queue<Object> errors = new ConcurrentLinkedQueue<>();
        final Connection nats;
        final StreamingConnection connection;
        private final String channel;
        private final Thread thread;
        private volatile boolean stopped;

        Load(NodeProcess node) throws Exception {
            // The default timeout of 2 s is too short for a busy machine.
            nats = Nats.connect(new io.nats.client.Options.Builder()
                    .server(node.clientUrl())
                    .connectionTimeout(TIMEOUT)
                    .build());
            connection = NatsStreaming.connect(
                    cluster.clusterId(),
                    "load-" + node.id(),
                    new Options.Builder().natsConn(nats).connectWait(TIMEOUT).build());
            channel = "channel-" + node.id();
            thread = new Thread(this::publish, "load-" + node.id());
            thread.start();
        }

        private void publish() {
            long number = 0;
            try {
                while (!stopped) {
                    for (int i = 0; i < IN_FLIGHT; i++) {
                        inFlight.acquire();
                        byte[] payload =
                                ByteBuffer.allocate(128).putLong(++number).array();
                        connection.publish(channel, payload, this::onAnswer);
                    }
                    LockSupport.parkNanos(BREAK_NANOS);
                }
            } catch (Exception e) {
                errors.add(e);
            }
        }

        private void onAnswer(String guid, Exception problem) {
            if (problem != null) {
                errors.add(problem);
            }
            answered.incrementAndGet();
            inFlight.release();
        }

        void assertStoredInOrder() throws Exception {
            AtomicLong last = new AtomicLong();
            Queue<String> misplaced = new ConcurrentLinkedQueue<>();
            long stored = answered.get();
            connection.subscribe(
                    channel,
                    message -> {
                        long number = ByteBuffer.wrap(message.getData()).getLong();
                        if (number != message.getSequence()) {
                            misplaced.add(number + " is stored as " + message.getSequence());
                        }
                        last.accumulateAndGet(message.getSequence(), Math::max);
                    },
                    new SubscriptionOptions.Builder()
                            .deliverAllAvailable()
                            .subscriptionTimeout(TIMEOUT)
                            .build());
            await().until(() -> last.get() >= stored);
            assertThat(misplaced).isEmpty();
        }

        void stop() {
            stopped = true;
        }
    }
}

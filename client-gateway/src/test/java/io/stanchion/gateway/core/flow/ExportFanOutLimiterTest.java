package io.stanchion.gateway.core.flow;

import static io.stanchion.gateway.core.flow.ExportFanOutLimiter.MATCHES_MAX;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.ImporterResubscribeLimit;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ExportFanOutLimiterTest {
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private long nanos;
    private final ResumableTaskQueue exporter =
            new ResumableTaskQueue(new TimeSliceScheduler(loop.eventLoop(), () -> nanos), Backpressure.Policy.CLIENT);
    private final List<Client> connected = new ArrayList<>();
    private final Map<String, ImporterResubscribeLimit> probations = new HashMap<>();

    private final class Client implements SubscriptionOwner {
        private final String account;
        private final int subscriptions;

        Client(String account, int subscriptions) {
            this.account = account;
            this.subscriptions = subscriptions;
        }

        @Override
        public ImporterResubscribeLimit probation() {
            return probations.computeIfAbsent(account, name -> new ImporterResubscribeLimit(() -> nanos));
        }

        @Override
        public boolean isDisconnected() {
            return !connected.contains(this);
        }

        @Override
        public void disconnectForFanOut() {
            connected.remove(this);
        }
    }

    private Client connect(String account, int subscriptions) {
        Client client = new Client(account, subscriptions);
        connected.add(client);
        return client;
    }

    private void pass(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void exportMessage() {
        Object message = new Object();
        connected.forEach(client -> ExportFanOutLimiter.onExported(message, client, client.subscriptions));
    }

    private void publish(int messages, int busyMillis, int waitingMillis, int idleMillis) {
        for (int i = 0; i < messages; i++) {
            exporter.execute(() -> {
                exportMessage();
                pass(busyMillis);
            });
            pass(waitingMillis);
            while (!exporter.isEmpty()) {
                loop.runPendingTasks();
            }
            pass(idleMillis);
        }
    }

    private void floodFor(int millis) {
        publish(millis / 5, 5, 0, 0);
    }

    @Test
    void shouldDisconnectOnlyTheLargestConnectionsOfAnImporterThatHoldsUpTheExporter() {
        Client small = connect("eve", 200);
        connect("eve", 400);
        connect("eve", 5_000);
        Client other = connect("ann", MATCHES_MAX);

        floodFor(1020);

        assertThat(connected).containsExactly(small, other);
    }

    @Test
    void shouldKeepThousandsOfClientsWithOneSubscriptionEach() {
        for (int i = 0; i < ExportFanOutLimiter.CONNECTIONS_MAX + 10; i++) {
            connect("ann", 1);
        }

        publish(30, 100, 0, 0);

        assertThat(connected).hasSize(ExportFanOutLimiter.CONNECTIONS_MAX);
    }

    @Test
    void shouldServeAnyFanOutWhileTheExporterHasTimeToSpare() {
        Client large = connect("ann", 30_000);

        publish(1_000, 5, 0, 6);

        assertThat(connected).containsExactly(large);
    }

    @Test
    void shouldNotTakeTheTurnsOfOthersForTimeToSpare() {
        connect("eve", 30_000);

        publish(40, 10, 30, 0);

        assertThat(connected).isEmpty();
    }

    @Test
    void shouldTolerateShortBurstsAndAPauseOfTheProcess() {
        Client large = connect("ann", 30_000);

        for (int i = 0; i < 10; i++) {
            floodFor(1000);
            pass(2_000);
        }
        publish(1, 2_000, 0, 0);
        floodFor(100);

        assertThat(connected).containsExactly(large);
    }

    @Test
    void shouldNotAddUpTheMessagesOfOneOperation() {
        Client small = connect("ann", MATCHES_MAX);

        for (int i = 0; i < 400; i++) {
            exporter.execute(() -> {
                exportMessage();
                exportMessage();
                pass(5);
            });
            loop.runPendingTasks();
        }

        assertThat(connected).containsExactly(small);
    }

    @Test
    void shouldNotTakeRepeatedLongOperationsForPausesOfTheProcess() {
        connect("eve", 1_000_000);

        publish(11, 300, 0, 0);

        assertThat(connected).isEmpty();
    }

    @Test
    void shouldAlsoProtectTheMessagesOfTheClusterItself() throws InterruptedException {
        connect("eve", 30_000);
        int messages = 110;
        CountDownLatch published = new CountDownLatch(messages);
        FanOutQueue queue = new FanOutQueue(
                message -> {
                    exportMessage();
                    pass(10);
                    published.countDown();
                },
                () -> nanos,
                MemoryPlan.ofWholeHeap());

        for (int i = 0; i < messages; i++) {
            queue.add(new Message(Subject.of("news"), null, 0, Unpooled.EMPTY_BUFFER));
        }

        assertThat(published.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(connected).isEmpty();
    }
}

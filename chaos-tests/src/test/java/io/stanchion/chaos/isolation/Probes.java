package io.stanchion.chaos.isolation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.history.StallMeter;
import io.stanchion.chaos.workload.StreamingSession;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The clients of the bystander's account. Each probe repeats one everyday task on a thread of its own, at one node after the other. Together
 * they need every thread that accounts share. Thread-safe.
 */
final class Probes {
    private static final long REST_MILLIS = 100;
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final StallMeter clock = StallMeter.ofThisProcess();
    private final List<StreamingSession> sessions = new ArrayList<>();
    private final Semaphore deliveries = new Semaphore(0);
    private final List<Probe> probes =
            List.of(this::echo, this::store, this::read, this::consume, this::stream, this::connect);
    private final List<ScheduledExecutorService> threads = new ArrayList<>();
    private final AtomicReference<Wait> longest = new AtomicReference<>(Wait.NONE);
    private final AtomicInteger consumers = new AtomicInteger();

    /**
     * The time of one round trip. An error counts as an endless wait.
     *
     * @param millis without the time in which this process could not run
     * @param wallMillis with that time; for an error, the time until it occurred
     */
    record Wait(String operation, long millis, long wallMillis) {
        static final Wait NONE = new Wait("none", 0, 0);
    }

    private interface Probe {
        void run(StreamingSession session) throws Exception;
    }

    Probes(ProcessCluster cluster) throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            sessions.add(StreamingSession.open(
                    cluster.clusterId(), "probe-" + node.id(), List.of(Accounts.url(node, Accounts.BYSTANDER)), LIMIT));
        }
        for (StreamingSession session : sessions) {
            Connection nats = session.nats();
            nats.createDispatcher(message -> nats.publish(message.getReplyTo(), message.getData()))
                    .subscribe("echo." + sessions.indexOf(session));
        }
        StreamingSession first = sessions.get(0);
        first.streaming().subscribe("orders", message -> deliveries.release());
        request(first, "$JS.API.STREAM.CREATE.B", "{'name':'B','subjects':['b.>'],'max_msgs_per_subject':10}");
        store(first);
        probes.forEach(this::repeat);
    }

    /** Waits for the round trips in progress, and returns the longest one since the last call. */
    Wait takeLongest() {
        threads.forEach(thread -> CompletableFuture.runAsync(() -> {}, thread).join());
        return Objects.requireNonNull(longest.getAndSet(Wait.NONE));
    }

    /** Whether each node has served the probes a few times, and so has loaded the classes for them. */
    boolean isWarm() {
        return consumers.get() > 3 * sessions.size();
    }

    void stop() throws InterruptedException {
        threads.forEach(ExecutorService::shutdownNow);
        for (StreamingSession session : sessions) {
            session.abandon();
        }
    }

    private void repeat(Probe probe) {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        threads.add(thread);
        AtomicInteger turn = new AtomicInteger();
        Runnable once = () -> {
            long start = System.nanoTime();
            try {
                probe.run(sessions.get(turn.getAndIncrement() % sessions.size()));
            } catch (Exception e) {
                add(new Wait(e.toString(), Long.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)));
            }
        };
        var unused = thread.scheduleWithFixedDelay(once, 0, REST_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void echo(StreamingSession session) throws Exception {
        request(session, "echo." + (sessions.indexOf(session) + 1) % sessions.size(), "");
    }

    private void store(StreamingSession session) throws Exception {
        request(session, "b.key", "value");
    }

    private void read(StreamingSession session) throws Exception {
        request(session, "$JS.API.STREAM.MSG.GET.B", "{'last_by_subj':'b.key'}");
        request(session, "$JS.API.STREAM.INFO.B", "{'subjects_filter':'b.*'}");
    }

    private void consume(StreamingSession session) throws Exception {
        String consumer = "B.c" + consumers.incrementAndGet();
        request(
                session,
                "$JS.API.CONSUMER.CREATE." + consumer,
                "{'stream_name':'B','config':{'ack_policy':'explicit','filter_subject':'b.*','inactive_threshold':60000000000}}");
        // A delivery has the subject of the stored message, so the library cannot match it with a request.
        var inbox = session.nats().subscribe(session.nats().createInbox());
        session.nats().publish("$JS.API.CONSUMER.MSG.NEXT." + consumer, inbox.getSubject(), new byte[0]);
        Message message = checked("pull", timed("pull", () -> inbox.nextMessage(LIMIT)));
        inbox.unsubscribe();
        request(session, message.getReplyTo(), "+ACK");
        request(session, "$JS.API.CONSUMER.DELETE." + consumer, "");
    }

    private void stream(StreamingSession session) throws Exception {
        boolean isDelivered = timed("streaming publish and delivery", () -> {
            session.streaming().publish("orders", new byte[1]);
            return deliveries.tryAcquire(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        });
        if (!isDelivered) {
            throw new TimeoutException("no streaming delivery");
        }
    }

    private void connect(StreamingSession session) throws Exception {
        timed("connect", () -> Nats.connect(session.nats().getOptions())).close();
    }

    private void request(StreamingSession session, String subject, String body) throws Exception {
        checked(
                subject,
                timed(
                        subject,
                        () -> session.nats().request(subject, Frames.json(body).getBytes(US_ASCII), LIMIT)));
    }

    private static Message checked(String operation, @Nullable Message reply) throws IOException {
        if (reply == null || reply.isStatusMessage()) {
            throw new IOException(operation + ": " + (reply == null ? "no reply" : reply.getStatus()));
        }
        String text = new String(reply.getData(), US_ASCII);
        if (text.contains("\"error\"")) {
            throw new IOException(operation + ": " + text);
        }
        return reply;
    }

    private <T> T timed(String operation, Callable<T> roundTrip) throws Exception {
        long start = clock.runningNanos();
        long wallStart = System.nanoTime();
        T result = roundTrip.call();
        add(new Wait(
                operation,
                TimeUnit.NANOSECONDS.toMillis(clock.runningNanos() - start),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - wallStart)));
        return result;
    }

    private void add(Wait wait) {
        longest.accumulateAndGet(wait, (old, next) -> next.millis > old.millis ? next : old);
    }
}

package io.stanchion.chaos.isolation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.isolation.Observation.Wait;
import io.stanchion.chaos.workload.Connections;
import io.stanchion.chaos.workload.StreamingSession;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The clients of the bystander's account. Each probe repeats one everyday task on a thread of its own, at one node after the other. Together
 * they need every thread that accounts share. Called by one thread.
 */
final class Probes {
    private static final long REST_MILLIS = 100;

    /** Longer than the timeout of a client, so that a failure shows how long the wait was. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final ProcessCluster cluster;
    private final List<StreamingSession> sessions = new ArrayList<>();
    private final NumberedMessages channel = new NumberedMessages("channel");
    private final NumberedMessages stream = new NumberedMessages("stream");
    private final List<Probe> probes =
            List.of(this::echo, this::store, this::read, this::consume, this::stream, this::connect);
    private final List<ScheduledExecutorService> threads = new ArrayList<>();
    private final BlockingQueue<Wait> waits = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> errors = new LinkedBlockingQueue<>();
    private final AtomicInteger consumers = new AtomicInteger();
    private long observedNanos = System.nanoTime();
    private long observedTerm;

    /** One probe publishes these messages, one at a time. The numbers keep a repeated delivery from hiding a lost one. */
    private static final class NumberedMessages {
        private final String name;
        private final BlockingQueue<String> delivered = new LinkedBlockingQueue<>();
        private long last;

        NumberedMessages(String name) {
            this.name = name;
        }

        String next() {
            return Long.toString(++last);
        }

        void onDelivery(byte[] payload) {
            delivered.add(new String(payload, US_ASCII));
        }

        String awaitLast() throws IOException, InterruptedException {
            while (true) {
                String number = delivered.poll(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
                if (number == null) {
                    throw new IOException(
                            "message " + last + " of the " + name + " is lost: acknowledged, but not delivered");
                } else if (Long.parseLong(number) == last) {
                    return number;
                }
            }
        }
    }

    private interface Probe {
        void run(StreamingSession session) throws Exception;
    }

    Probes(ProcessCluster cluster) throws Exception {
        this.cluster = cluster;
        for (NodeProcess node : cluster.nodes()) {
            sessions.add(open(node));
        }
        for (StreamingSession session : sessions) {
            Connection nats = session.nats();
            nats.createDispatcher(message -> nats.publish(message.getReplyTo(), message.getData()))
                    .subscribe("echo." + sessions.indexOf(session));
        }
        StreamingSession first = sessions.get(0);
        first.streaming().subscribe("orders", message -> channel.onDelivery(message.getData()));
        request(first, "$JS.API.STREAM.CREATE.B", "{'name':'B','subjects':['b.>'],'max_msgs_per_subject':10}");
        first.nats()
                .createDispatcher(message -> stream.onDelivery(message.getData()))
                .subscribe("stored");
        request(
                first,
                "$JS.API.CONSUMER.CREATE.B.all",
                "{'stream_name':'B','config':{'durable_name':'all','ack_policy':'none','deliver_subject':'stored'}}");
        store(first);
        probes.forEach(this::repeat);
    }

    private StreamingSession open(NodeProcess node) throws IOException, InterruptedException {
        String name = "probe-" + node.id();
        Connection nats = Nats.connect(Connections.options(name, List.of(Accounts.url(node, Accounts.BYSTANDER)))
                .connectionTimeout(LIMIT)
                .pingInterval(Options.DEFAULT_PING_INTERVAL)
                .build());
        nats.addConnectionListener((connection, event) -> {
            if (event == ConnectionListener.Events.DISCONNECTED) {
                errors.add(name + " has lost its connection");
            }
        });
        return StreamingSession.open(
                cluster.clusterId(),
                name,
                nats,
                LIMIT,
                (session, cause) -> errors.add(name + " has lost its session: " + cause));
    }

    /** Waits for the round trips in progress, and returns what has happened since the last call. */
    Observation observe() throws IOException {
        threads.forEach(thread -> CompletableFuture.runAsync(() -> {}, thread).join());
        long term = 0;
        for (NodeProcess node : cluster.nodes()) {
            term = Math.max(term, node.storedTerm());
        }
        Observation observation = new Observation(observedNanos, drain(waits), drain(errors), term - observedTerm);
        observedNanos = System.nanoTime();
        observedTerm = term;
        return observation;
    }

    private static <T> List<T> drain(BlockingQueue<T> queue) {
        List<T> items = new ArrayList<>();
        queue.drainTo(items);
        return items;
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
            try {
                probe.run(sessions.get(turn.getAndIncrement() % sessions.size()));
            } catch (Exception e) {
                errors.add(e.toString());
            }
        };
        var unused = thread.scheduleWithFixedDelay(once, 0, REST_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void echo(StreamingSession session) throws Exception {
        request(session, "echo." + (sessions.indexOf(session) + 1) % sessions.size(), "");
    }

    private void store(StreamingSession session) throws Exception {
        timed("JetStream publish and delivery", () -> {
            request(session, "b.key", stream.next());
            return stream.awaitLast();
        });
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
        timed("streaming publish and delivery", () -> {
            session.streaming().publish("orders", channel.next().getBytes(US_ASCII));
            return channel.awaitLast();
        });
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
        long start = System.nanoTime();
        try {
            return roundTrip.call();
        } finally {
            waits.add(new Wait(operation, start, System.nanoTime()));
        }
    }
}

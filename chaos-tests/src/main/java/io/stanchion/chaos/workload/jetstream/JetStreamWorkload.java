package io.stanchion.chaos.workload.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.HistoryWriter;
import io.stanchion.chaos.history.Pacer;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.chaos.workload.Connections;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JetStream clients of one client process. Requests start at the rate of a {@link Pacer}, each on a thread of its own, so they continue while a node is
 * silent. The main thread of the process calls the methods.
 *
 * <p>The main connection fails over to other nodes. Half of the Key-Value requests use connections that are pinned to one node, so that every node
 * gets requests whenever it accepts clients.
 */
public final class JetStreamWorkload {
    /** How long {@link #drain} tries. */
    public static final Duration DRAIN_LIMIT = Duration.ofSeconds(60);

    private static final Logger log = LoggerFactory.getLogger(JetStreamWorkload.class);

    /** One JetStream request starts for this many NATS Streaming publishes. */
    private static final int PUBLISHES_PER_REQUEST = 5;

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    /** After this many requests, one more publishes to the next of these channels, and another sends a batch or an increment. */
    private static final int BRIDGE_EVERY = 5;

    private static final List<String> BRIDGE_CYCLE =
            List.of(BridgePlan.CHANNEL, BridgePlan.VIEW, BridgePlan.CHANNEL, BridgePlan.BESIDE_VIEW);

    /** After this many requests, one more publishes to each of the {@link TimedStreams}, and to the {@link FailingQueue}. */
    private static final int TIMED_EVERY = 10;

    private final ClientPlan plan;
    private final AtomicBoolean stopped;
    private final Recorder recorder;
    private final Random random;

    /** For publishes and Key-Value requests, which wait as long as those of NATS Streaming. */
    private final JetStreamOptions loadOptions;

    /** For all other requests. They are repeated, so a lost one should not block its thread for long. */
    private final JetStreamOptions options;

    private final Connection connection;
    private final Map<String, StreamPublisher> publishers = new HashMap<>();
    private final List<StreamPublisher> timed;
    private final KeyValueClient keyValue;
    private final List<KeyValueClient> pinned = new CopyOnWriteArrayList<>();
    private final List<DurableReader> readers = new ArrayList<>();
    private final List<OrderedReader> orderedReaders;
    private final AtomicLong lastWatched = new AtomicLong();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** A step that needs the server. */
    @FunctionalInterface
    private interface Step<T> {
        T run() throws IOException, JetStreamApiException, InterruptedException;
    }

    /**
     * Creates the streams. Waits until the server serves JetStream.
     *
     * @param stopped becomes true at the end of the load
     */
    public JetStreamWorkload(ClientPlan plan, HistoryWriter history, AtomicBoolean stopped)
            throws IOException, InterruptedException {
        this.plan = plan;
        this.stopped = stopped;
        recorder = new Recorder(history, stopped);
        random = new Random(plan.seed());
        loadOptions = optionsWith(plan.timeout());
        options = optionsWith(plan.timeout().dividedBy(2));
        String name = plan.name() + "-jetstream";
        connection = Nats.connectReconnectOnConnect(Connections.options(name, plan.urls())
                .connectionListener((source, change) -> recorder.note(
                        Action.CONNECTION_EVENT, event -> event.on("", name).withNote(String.valueOf(change))))
                .build());
        keyValue = untilSuccess(() -> {
            Streams.create(connection, options);
            return new KeyValueClient(connection, loadOptions, plan.number(), recorder);
        });
        List<String> timedStreams = untilSuccess(() -> TimedStreams.create(connection.jetStreamManagement(options)));
        JetStream jetStream = connection.jetStream(loadOptions);
        for (String stream : List.of(Streams.LOG, Streams.JOBS)) {
            publishers.put(stream, new StreamPublisher(jetStream, stream, plan.number(), recorder));
        }
        for (String channel : BridgePlan.SUBJECTS) {
            int writer = BridgePlan.jetStreamWriter(plan.number(), channel);
            publishers.put(channel, new StreamPublisher(jetStream, channel, writer, recorder));
        }
        publishers.put(FailingQueue.QUEUE, untilSuccess(() -> {
            FailingQueue.start(connection, options);
            return new StreamPublisher(jetStream, FailingQueue.QUEUE, plan.number(), recorder);
        }));
        timed = timedStreams.stream()
                .map(stream -> new StreamPublisher(jetStream, stream, plan.number(), recorder))
                .toList();
        orderedReaders = Stream.concat(OrderedPlan.OF_LOG.stream(), OrderedPlan.OF_BRIDGE.stream())
                .filter(consumer -> consumer.process() == plan.number())
                .map(consumer -> new OrderedReader(consumer, recorder))
                .toList();
    }

    private StreamPublisher publisherOf(String channel) {
        return Objects.requireNonNull(publishers.get(channel));
    }

    private JetStreamOptions optionsWith(Duration timeout) {
        return JetStreamOptions.builder()
                .domain(plan.isBehindLink() ? ClusterRequirements.JETSTREAM_DOMAIN : null)
                .requestTimeout(timeout)
                .build();
    }

    /** Creates the consumers and starts the load. Call it after the process has subscribed with NATS Streaming. */
    public void start() throws InterruptedException {
        for (ConsumerPlan consumer : ConsumerPlan.PULL) {
            startReader(consumer);
        }
        startReader(ConsumerPlan.pushTo(plan.number()));
        if (plan.number() == 0) {
            startReader(ConsumerPlan.SERIAL);
            threads.execute(new BackupClient(connection, loadOptions, stopped));
        }
        if (plan.number() == BridgePlan.PULLING_PROCESS) {
            startReader(ConsumerPlan.SHARED);
        }
        for (OrderedReader reader : orderedReaders) {
            untilSuccess(() -> reader.subscribe(connection, options));
        }
        untilSuccess(() -> {
            KeyValueClient watcher = new KeyValueClient(connection, options, plan.number(), recorder);
            watcher.watch(ConsumerPlan.watchOf(plan.number()), lastWatched::set);
            return watcher;
        });
        // The list of each process begins with the node of its number.
        for (int i = 0; plan.number() + i < plan.urls().size(); i += ClientPlan.PROCESSES) {
            int index = i;
            var unused = threads.submit(() -> pinned.add(connectPinned(index)));
        }
        threads.execute(this::requestAll);
    }

    private void startReader(ConsumerPlan consumer) throws InterruptedException {
        DurableReader reader = new DurableReader(consumer, connection, options, recorder, random.nextLong(), stopped);
        readers.add(untilSuccess(() -> {
            reader.start(threads);
            return reader;
        }));
    }

    /** Blocks until the node accepts clients, which a standby server may never do. The connection outlasts a pause of the node. */
    private KeyValueClient connectPinned(int index) throws IOException, InterruptedException {
        Connection toOneNode = Nats.connectReconnectOnConnect(
                Connections.options(plan.name() + "-pinned", List.of(plan.urls().get(index)))
                        .ignoreDiscoveredServers()
                        .reconnectWait(RETRY_INTERVAL)
                        .pingInterval(Options.DEFAULT_PING_INTERVAL)
                        .build());
        int writer = ClientPlan.PROCESSES + plan.number() + index;
        return untilSuccess(() -> new KeyValueClient(toOneNode, loadOptions, writer, recorder));
    }

    private void requestAll() {
        BatchPublisher batches = new BatchPublisher(connection, loadOptions, plan.number(), recorder);
        StreamPublisher logPublisher = publisherOf(Streams.LOG);
        List<Runnable> cycle = List.of(
                logPublisher::publishWithId,
                () -> anyKeyValue().get(anyKey()),
                () -> anyKeyValue().put(anyKey()),
                logPublisher::publishWithoutId,
                () -> anyKeyValue().getAndCompareAndSet(anyKey()),
                publisherOf(Streams.JOBS)::publishWithoutId,
                () -> anyKeyValue().get(anyKey()),
                () -> logPublisher.repeat(random),
                () -> anyKeyValue().compareAndSet(anyKey()),
                () -> anyKeyValue().get(anyKey()));
        Pacer pacer = new Pacer((double) plan.perSecond() / PUBLISHES_PER_REQUEST);
        for (int i = 0; !stopped.get(); i++) {
            threads.execute(cycle.get(i % cycle.size()));
            if (i % BRIDGE_EVERY == 0) {
                String channel = BRIDGE_CYCLE.get(i / BRIDGE_EVERY % BRIDGE_CYCLE.size());
                threads.execute(publisherOf(channel)::publishWithoutId);
                threads.execute(batches::publishNext);
            }
            if (i % TIMED_EVERY == 0) {
                timed.forEach(publisher -> threads.execute(publisher::publishWithTimer));
                threads.execute(publisherOf(FailingQueue.QUEUE)::publishWithoutId);
            }
            pacer.awaitNext();
        }
    }

    private KeyValueClient anyKeyValue() {
        List<KeyValueClient> connected =
                pinned.stream().filter(KeyValueClient::isConnected).toList();
        return connected.isEmpty() || random.nextBoolean() ? keyValue : connected.get(random.nextInt(connected.size()));
    }

    private String anyKey() {
        return Streams.KEYS.get(random.nextInt(Streams.KEYS.size()));
    }

    /** Moves the main connection back to the preferred server. */
    public void returnToFirstServer() throws IOException, InterruptedException {
        Connections.moveTo(plan.urls().get(0), connection, plan.timeout());
    }

    /**
     * Waits until the consumers of this process have all messages of the load. Call it after all processes have stopped. It keeps writing
     * meanwhile, because an ordered consumer notices a lost message only when the next one arrives.
     */
    public void drain() {
        Recorder.Request request = recorder.invoke(Action.DRAIN, UnaryOperator.identity());
        BooleanSupplier isOver = Await.deadline(DRAIN_LIMIT);
        while (!isOver.getAsBoolean()) {
            if (tryDrain()) {
                request.append(Phase.OK, UnaryOperator.identity());
                return;
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    private boolean tryDrain() {
        StreamPublisher logPublisher = publisherOf(Streams.LOG);
        logPublisher.publishWithId();
        Map<OrderedReader, Long> markers = new HashMap<>();
        orderedReaders.forEach(
                reader -> markers.put(reader, publisherOf(reader.channel()).publishWithoutId()));
        long revision = keyValue.put(anyKey());
        return logPublisher.repeatConfirmed(random)
                && keyValue.get(anyKey())
                && !markers.containsValue(0L)
                && revision > 0
                && Await.tryUntil(
                        options.getRequestTimeout().dividedBy(2),
                        () -> markers.entrySet().stream()
                                        .allMatch(marker -> marker.getKey().lastSequence() >= marker.getValue())
                                && lastWatched.get() >= revision
                                && areReadersDone());
    }

    private boolean areReadersDone() {
        try {
            for (DurableReader reader : readers) {
                if (!reader.isDone()) {
                    LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
                    return false;
                }
            }
            JetStreamManagement streams = connection.jetStreamManagement(options);
            if (!TimedStreams.haveAllFired(streams) || !FailingQueue.isEmpty(streams)) {
                return false;
            }
            long published = streams.getStreamInfo(Streams.LOG).getStreamState().getLastSequence();
            return streams.getStreamInfo(Streams.COPY).getStreamState().getLastSequence() >= published;
        } catch (IOException | JetStreamApiException e) {
            log.debug("no information about a consumer or a stream", e);
            return false;
        }
    }

    /** The controller of the round limits the time. */
    private static <T> T untilSuccess(Step<T> step) throws InterruptedException {
        while (true) {
            try {
                return step.run();
            } catch (IOException | JetStreamApiException e) {
                log.warn("JetStream is not ready: {}", e.toString());
                TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL.toMillis());
            }
        }
    }
}

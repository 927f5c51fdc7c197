package io.stanchion.chaos.workload;

import io.nats.client.Connection;
import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.HistoryWriter;
import io.stanchion.chaos.history.Pacer;
import io.stanchion.chaos.history.StallMeter;
import io.stanchion.chaos.history.StallRecorder;
import io.stanchion.chaos.workload.jetstream.JetStreamWorkload;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client process with permanent subscribers, writers, a transient subscriber, a client with short sessions, and the
 * {@link JetStreamWorkload}. Reads the commands of {@link ClientProcess} from standard input, and answers on standard output.
 * Exits with its parent, at the end of the input.
 */
public final class ClientMain {
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(40);
    private static final long REST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int TRANSIENT_LIFETIME = 200;

    /**
     * In each cycle of this many publishes, one goes to each channel and the rest to the last one, so that only it
     * reaches its limits.
     */
    private static final int CYCLE = 10;

    /** After this many publishes, one more goes to a channel of the bridge. */
    private static final int BRIDGE_EVERY = 25;

    private final ClientPlan plan;
    private final HistoryWriter history;
    private final List<ChaosPublisher> publishers = new ArrayList<>();
    private final List<ChaosPublisher> bridgePublishers = new ArrayList<>();
    private final AtomicBoolean omits = new AtomicBoolean(true);
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final AtomicBoolean lost = new AtomicBoolean();
    private final AtomicInteger parties = new AtomicInteger();
    private final @Nullable MisbehavingClient misbehaving;
    private volatile @Nullable ChaosClient client;
    private @Nullable ChaosSubscriber transientSubscriber;
    private int generation;

    /** Behind a link, changes the transient subscriber. The publishing thread uses the two fields above only while this is not alive. */
    private volatile Thread subscriberChange = new Thread(() -> {});

    private ClientMain(ClientPlan plan, HistoryWriter history, HistoryWriter misbehavingHistory) {
        this.plan = plan;
        this.history = history;
        int writers = ClientPlan.PROCESSES * ClientPlan.CHANNELS.size();
        misbehaving = plan.number() == 0
                ? new MisbehavingClient(
                        ClientPlan.MISBEHAVING, plan, writers, ClientPlan.CHANNELS.get(1), misbehavingHistory)
                : null;
        for (int i = 0; i < ClientPlan.CHANNELS.size(); i++) {
            int writer = plan.number() * ClientPlan.CHANNELS.size() + i;
            publishers.add(new ChaosPublisher(writer, ClientPlan.CHANNELS.get(i), history, plan.seed() + i));
        }
        for (String channel : List.of(BridgePlan.CHANNEL, BridgePlan.VIEW)) {
            int writer = BridgePlan.streamingWriter(plan.number(), channel);
            bridgePublishers.add(new ChaosPublisher(writer, channel, history, plan.seed() + writer));
        }
    }

    public static void main(String[] args) throws Exception {
        System.setProperty("com.google.protobuf.use_unsafe_pre22_gencode", "true");
        ClientPlan plan = ClientPlan.fromArguments(args);
        StallRecorder stalls = StallRecorder.start(plan.historyDirectory(), plan.name());
        try (stalls;
                HistoryWriter history = new HistoryWriter(plan.historyFile(), plan.name());
                HistoryWriter misbehavingHistory = new HistoryWriter(
                        plan.historyFile().resolveSibling(ClientPlan.MISBEHAVING + plan.number() + History.SUFFIX),
                        ClientPlan.MISBEHAVING)) {
            new ClientMain(plan, history, misbehavingHistory).run();
        }
        System.exit(0); // threads of the client library may still reconnect
    }

    private void run() throws IOException, InterruptedException {
        // A view needs its stream before its first subscriber, and the consumers of an exposed channel need the
        // channel.
        Optional<JetStreamWorkload> jetStream =
                plan.hasJetStream() ? Optional.of(new JetStreamWorkload(plan, history, stopped)) : Optional.empty();
        open();
        if (jetStream.isPresent()) {
            jetStream.get().start();
        }
        System.out.println("ready");
        Thread publishing = new Thread(this::publishAll, "publish");
        publishing.setDaemon(true);
        publishing.start();
        Thread churn = new Thread(new SessionChurn(plan, history, stopped)::run, "session-churn");
        churn.setDaemon(true);
        churn.start();
        MisbehavingClient misbehavingClient = misbehaving;
        if (misbehavingClient != null) {
            Thread misbehavingThread = new Thread(() -> misbehavingClient.run(stopped), ClientPlan.MISBEHAVING);
            misbehavingThread.setDaemon(true);
            misbehavingThread.start();
        }
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String order = orders.readLine(); order != null && !order.equals("quit"); order = orders.readLine()) {
            if (order.equals("drain")) {
                jetStream.ifPresent(JetStreamWorkload::drain);
                System.out.println("drained");
                continue;
            }
            if (order.equals("rest")) {
                announceRest();
                continue;
            }
            if (order.equals("return")) {
                returnToFirstServer();
                if (jetStream.isPresent()) {
                    jetStream.get().returnToFirstServer();
                }
            }
            if (!order.equals("stop")) {
                System.out.println(tryAwaitAcknowledgement() ? "published" : "no publish was acknowledged");
                continue;
            }
            omits.set(false);
            stopped.set(true);
            publishing.join();
            Await.tryUntil(
                    SETTLE_LIMIT,
                    () -> !churn.isAlive()
                            && !subscriberChange.isAlive()
                            && publishers.stream().allMatch(ChaosPublisher::isSettled)
                            && bridgePublishers.stream().allMatch(ChaosPublisher::isSettled)
                            && (misbehavingClient == null || misbehavingClient.isSettled()));
            System.out.println("stopped");
        }
    }

    private boolean tryAwaitAcknowledgement() {
        return Await.tryUntil(SETTLE_LIMIT, publishers.get(0).nextAcknowledgement());
    }

    /** Holds the publishing thread meanwhile, so that the reconnect loses no request. */
    private void returnToFirstServer() throws IOException, InterruptedException {
        String first = plan.urls().get(0);
        synchronized (publishers) {
            Connection nats = Objects.requireNonNull(client).nats();
            if (!lost.get() && !first.equals(nats.getConnectedUrl())) {
                Await.tryUntil(
                        plan.timeout(),
                        () -> Stream.concat(publishers.stream(), bridgePublishers.stream())
                                .allMatch(ChaosPublisher::isLastAnswered));
                Connections.moveTo(first, nats, plan.timeout());
            }
        }
    }

    /** In the background, because deliveries may never end. The controller limits the time. */
    private void announceRest() {
        Quiescence quiescence = new Quiescence(plan.historyDirectory(), StallMeter.ofThisProcess()::runningNanos);
        Thread waiting = new Thread(
                () -> {
                    while (!quiescence.isReached()) {
                        LockSupport.parkNanos(REST_POLL_NANOS);
                    }
                    System.out.println("resting");
                },
                "rest");
        waiting.setDaemon(true);
        waiting.start();
    }

    private void open() throws InterruptedException {
        while (true) {
            lost.set(false);
            ChaosClient fresh = new ChaosClient(plan, plan.name(), history, () -> lost.set(true));
            if (fresh.tryOpen() && subscribePermanently(fresh)) {
                client = fresh;
                return;
            }
            fresh.abandon();
        }
    }

    private boolean subscribePermanently(ChaosClient fresh) throws InterruptedException {
        for (SubscriberPlan permanent : plan.permanentSubscribers()) {
            if (!newSubscriber(permanent).trySubscribe(fresh.streaming())) {
                return false;
            }
        }
        return true;
    }

    private ChaosSubscriber newSubscriber(SubscriberPlan subscriber) {
        int number = parties.incrementAndGet();
        return new ChaosSubscriber(
                subscriber, subscriber.name() + "#" + number, plan.timeout(), history, plan.seed() + number, omits);
    }

    private void publishAll() {
        Pacer pacer = new Pacer(plan.perSecond());
        for (int round = 0; !stopped.get(); round++) {
            try {
                synchronized (publishers) {
                    publishOne(round);
                }
            } catch (InterruptedException e) {
                lost.set(true); // only the library interrupts, after a timeout
            }
            pacer.awaitNext();
        }
    }

    private void publishOne(int round) throws InterruptedException {
        if (lost.get()) {
            reopen();
        }
        ChaosClient current = Objects.requireNonNull(client);
        publishers.get(Math.min(round % CYCLE, publishers.size() - 1)).publish(current.streaming());
        if (plan.hasJetStream() && round % BRIDGE_EVERY == 0) {
            bridgePublishers.get(round / BRIDGE_EVERY % bridgePublishers.size()).publish(current.streaming());
        }
        if (round % TRANSIENT_LIFETIME == TRANSIENT_LIFETIME - 1) {
            if (plan.isBehindLink()) {
                changeSubscriberInBackground(current, round / TRANSIENT_LIFETIME);
            } else {
                nextTransientSubscriber(current, round / TRANSIENT_LIFETIME);
            }
        }
    }

    /** A lost request blocks its thread until the timeout. Publishing must continue, or no load would meet the end of an outage. */
    private void changeSubscriberInBackground(ChaosClient current, int round) {
        if (subscriberChange.isAlive()) {
            return;
        }
        subscriberChange = new Thread(
                () -> {
                    try {
                        nextTransientSubscriber(current, round);
                    } catch (InterruptedException e) { // only the library interrupts, after a timeout
                        transientSubscriber = null;
                        generation++;
                    }
                },
                "transient-subscriber");
        subscriberChange.setDaemon(true);
        subscriberChange.start();
    }

    private void reopen() throws InterruptedException {
        subscriberChange.join();
        ChaosClient old = client;
        if (old != null) {
            old.abandon();
        }
        transientSubscriber = null;
        open();
    }

    /**
     * A transient durable is closed once and unsubscribed the next time. A failure to subscribe is only recorded in the
     * history.
     */
    private void nextTransientSubscriber(ChaosClient current, int round) throws InterruptedException {
        if (transientSubscriber != null
                && !transientSubscriber.tryClose(round % 4 == 1 ? Action.CLOSE : Action.UNSUBSCRIBE)) {
            generation++;
        }
        ChaosSubscriber next = newSubscriber(plan.transientSubscriber(round, generation));
        boolean isSubscribed = plan.isBehindLink()
                ? next.trySubscribeOnSeparateThread(current.streaming())
                : next.trySubscribe(current.streaming());
        transientSubscriber = isSubscribed ? next : null;
        if (transientSubscriber == null) {
            generation++;
        }
    }
}

package io.stanchion.chaos.workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/**
 * What one client process does, passed to it as arguments.
 *
 * @param number of the process among those of a run; determines its behaviour
 * @param urls servers in order of preference
 * @param isBehindLink whether that server is linked to the cluster, so that requests get lost while the connection stays open
 * @param hasJetStream whether the process also runs the JetStream and bridge workloads
 * @param perSecond publishes of the process in a second, all writers together
 * @param timeoutSeconds how long a publish waits for its acknowledgement, and a request for its answer
 */
public record ClientPlan(
        int number,
        String clusterId,
        List<String> urls,
        boolean isBehindLink,
        boolean hasJetStream,
        Path historyFile,
        long seed,
        int perSecond,
        int timeoutSeconds) {
    /** The name of the {@link MisbehavingClient}, which runs in process 0. */
    public static final String MISBEHAVING = "misbehaving";

    /** Channels of the workload; the last one gets most of the messages, and so comes to the limit of their number. */
    public static final List<String> CHANNELS = List.of("orders", "events", "heavy", "aged", "small");

    /** How many client processes a run has. */
    public static final int PROCESSES = 3;

    static final int ACK_WAIT_SECONDS = 2;

    public ClientPlan {
        urls = List.copyOf(urls);
    }

    public String name() {
        return "client-" + number;
    }

    /** The client process in which a process of the history runs. */
    public static String hostOf(String process) {
        return process.equals(MISBEHAVING) ? "client-0" : process;
    }

    Path historyDirectory() {
        return Objects.requireNonNull(historyFile.toAbsolutePath().getParent());
    }

    public Duration timeout() {
        return Duration.ofSeconds(timeoutSeconds);
    }

    List<String> toArguments() {
        return List.of(
                Integer.toString(number),
                clusterId,
                String.join(",", urls),
                Boolean.toString(isBehindLink),
                Boolean.toString(hasJetStream),
                historyFile.toString(),
                Long.toString(seed),
                Integer.toString(perSecond),
                Integer.toString(timeoutSeconds));
    }

    static ClientPlan fromArguments(String[] args) {
        return new ClientPlan(
                Integer.parseInt(args[0]),
                args[1],
                List.of(args[2].split(",", -1)),
                Boolean.parseBoolean(args[3]),
                Boolean.parseBoolean(args[4]),
                Path.of(args[5]),
                Long.parseLong(args[6]),
                Integer.parseInt(args[7]),
                Integer.parseInt(args[8]));
    }

    /**
     * The subscribers that stay for the whole run. Their parameters are random, but each run has durables, groups and
     * plain subscriptions.
     */
    List<SubscriberPlan> permanentSubscribers() {
        Random random = new Random(seed);
        List<SubscriberPlan> plans = new ArrayList<>();
        String channel = CHANNELS.get(number % 2);
        plans.add(new SubscriberPlan(
                name() + "-durable",
                channel,
                "d" + number,
                "",
                SubscriberPlan.Start.ALL,
                durableWindow(random),
                ACK_WAIT_SECONDS,
                random.nextInt(4)));
        plans.add(new SubscriberPlan(
                name() + "-member",
                "orders",
                "workers",
                "pool",
                SubscriberPlan.Start.ALL,
                16,
                ACK_WAIT_SECONDS,
                random.nextInt(3)));
        plans.add(new SubscriberPlan(
                name() + "-plain",
                CHANNELS.get((number + 1) % 2),
                "",
                "",
                number % 2 == 0 ? SubscriberPlan.Start.ALL : SubscriberPlan.Start.SEQUENCE,
                plainWindow(random),
                ACK_WAIT_SECONDS,
                0));
        plans.add(new SubscriberPlan(
                name() + "-crew",
                "events",
                "",
                "crew",
                SubscriberPlan.Start.NEW,
                2 * DeliveryPath.SMALL_WINDOW_MAX,
                ACK_WAIT_SECONDS,
                random.nextInt(3)));
        plans.add(batchWorker());
        if (hasJetStream) {
            plans.addAll(BridgePlan.subscribersOf(this));
        }
        if (isBehindLink && number == 1) {
            plans.add(witness());
        }
        if (number == 0) {
            plans.add(new SubscriberPlan(
                    name() + "-picky",
                    "orders",
                    SubscriberPlan.REJECTING,
                    "",
                    SubscriberPlan.Start.ALL,
                    64,
                    ACK_WAIT_SECONDS,
                    0));
        }
        return plans;
    }

    /** A member of a queue group on the busiest channel. Its pauses build up a backlog, so that nodes prefetch for it. */
    private SubscriberPlan batchWorker() {
        return new SubscriberPlan(
                name() + "-batch",
                "heavy",
                SubscriberPlan.PAUSING,
                "batch",
                SubscriberPlan.Start.ALL,
                number == 0 ? 2 : 1,
                2 * ACK_WAIT_SECONDS,
                0);
    }

    /** Rounds with links are long, and trim most messages of the last channel. The checkers know them from these deliveries. */
    private SubscriberPlan witness() {
        String channel = CHANNELS.get(CHANNELS.size() - 1);
        return new SubscriberPlan(
                name() + "-witness", channel, "", "", SubscriberPlan.Start.ALL, 1024, ACK_WAIT_SECONDS, 0);
    }

    private int durableWindow(Random random) {
        return switch (number) {
            case 0 -> random.nextInt(DeliveryPath.SMALL_WINDOW_MAX + 1, 128);
            case 1 -> random.nextInt(2, DeliveryPath.SMALL_WINDOW_MAX + 1);
            default -> 1024; // the default of the client libraries
        };
    }

    private int plainWindow(Random random) {
        return switch (number) {
            case 0 -> random.nextInt(2, DeliveryPath.SMALL_WINDOW_MAX + 1);
            case 1 -> random.nextInt(DeliveryPath.SMALL_WINDOW_MAX + 1, 128);
            default -> 1;
        };
    }

    /**
     * A subscriber that stays for a short time. The round determines its start position.
     *
     * @param generation of durables: a durable whose close is unconfirmed must be assumed to be still in use
     */
    SubscriberPlan transientSubscriber(int round, int generation) {
        SubscriberPlan.Start[] starts = SubscriberPlan.Start.values();
        return new SubscriberPlan(
                name() + "-visitor-" + round,
                CHANNELS.get(round % CHANNELS.size()),
                round % 2 == 0 ? "v" + number + "-" + generation : "",
                "",
                starts[(round + round / CHANNELS.size()) % starts.length],
                round / 4 % 2 == 0 ? 4 : 32,
                ACK_WAIT_SECONDS,
                5);
    }
}

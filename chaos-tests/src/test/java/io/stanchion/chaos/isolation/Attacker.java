package io.stanchion.chaos.isolation;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.workload.Connections;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Carries out one {@link Attack}. The server must accept its stream and consumers, and may refuse, throttle or disconnect the rest. */
final class Attacker {
    static final int CONSUMERS = 10;
    static final int FURTHER_STREAMS = 19;
    static final int IDLE_STREAMS = 200;

    private static final Duration FLOOD = Duration.ofSeconds(3);
    private static final Duration STEP_LIMIT = Duration.ofSeconds(15);
    private static final Duration BACKLOG_LIMIT = Duration.ofMinutes(2);
    private static final int SUBSCRIPTIONS = 30_000;
    private static final int CONNECTIONS_PER_NODE = 16;
    private static final int WINDOW_BYTES = 2 << 20;

    private final Attack attack;
    private final String user;
    private final NodeProcess leader;
    private final List<NodeProcess> followers;
    private final Connection nats;
    private final List<Socket> sockets = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private int idleStreams;

    Attacker(Attack attack, ProcessCluster cluster, String user) throws IOException, InterruptedException {
        this.attack = attack;
        this.user = user;
        leader = cluster.awaitLeader(TIMEOUT);
        followers = cluster.followersOf(leader);
        // An attack can slow this connection down for many seconds, and its PINGs wait behind its messages.
        nats = Nats.connect(Connections.options(user, List.of(leader.clientUrl()))
                .userInfo(user, user)
                .pingInterval(Options.DEFAULT_PING_INTERVAL)
                .build());
    }

    /** Deletes the streams at the end, which is a part of the attack. */
    void run() throws IOException, InterruptedException {
        try {
            assertThat(call(
                            "STREAM.CREATE.T",
                            "{'name':'T','subjects':['t.>'],'allow_direct':true,'allow_rollup_hdrs':true,"
                                    + attack.policy().json + "}"))
                    .contains("did_create");
            open(followers.get(0), Stream.of("SUB out.> all\r\n"));
            if (attack.policy() == Attack.Policy.INTEREST) {
                addReaders(); // without a consumer, the stream keeps no message
                fill();
            } else {
                fill();
                addReaders();
            }
            if (attack.policy() == Attack.Policy.SOURCED) {
                addSourcingStreams();
            } else if (attack.policy() == Attack.Policy.CROWDED) {
                addIdleStreams();
            }
            flood();
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
            threads.shutdown();
            deleteStream("T");
            IntStream.range(0, FURTHER_STREAMS).forEach(i -> deleteStream("S" + i));
            IntStream.range(0, idleStreams).forEach(i -> deleteStream("I" + i));
            nats.close();
        }
    }

    private void fill() throws InterruptedException {
        Attack.Content content = attack.content();
        byte[] payload = content.payload.getBytes(US_ASCII);
        int window = WINDOW_BYTES / Math.max(payload.length, 1024);
        long deadline = System.nanoTime() + STEP_LIMIT.toNanos();
        request("t.keep", "");
        for (int n = 1; n <= content.messages && System.nanoTime() - deadline < 0; n++) {
            if (n % window == 0) {
                request(content.subject(n), content.payload);
            } else {
                nats.publish(content.subject(n), payload);
            }
        }
        request("t.keep", "");
        if (content == Attack.Content.PURGED_SUBJECTS) {
            call("STREAM.PURGE.T", "{'filter':'t.a.*'}");
        }
    }

    private void addReaders() throws IOException, InterruptedException {
        switch (attack.readers()) {
            case NONE -> {}
            case SUBSCRIPTIONS -> subscribe(n -> "");
            case QUEUE_GROUPS -> subscribe(n -> " group" + n);
            case PULL_CONSUMERS, LAST_PER_SUBJECT, REDELIVERIES -> {
                for (int i = 1; i < CONSUMERS; i++) {
                    nats.publish(
                            "$JS.API.CONSUMER.CREATE.T.c" + i,
                            Frames.INBOX,
                            attack.consumerJson().getBytes(US_ASCII));
                }
                String reply = call("CONSUMER.CREATE.T.c0", attack.consumerJson());
                if (attack.policy() != Attack.Policy.WORK_QUEUE) { // which takes only one of them
                    assertThat(reply)
                            .as("without consumers, %s tests nothing", attack)
                            .doesNotContain("\"code\":400");
                }
            }
        }
    }

    /** Every other subscription gets the replies, so that the services of the server cause a fan-out, too. */
    private void subscribe(IntFunction<String> group) throws IOException {
        open(
                followers.get(0),
                IntStream.range(0, SUBSCRIPTIONS)
                        .mapToObj(n -> "SUB "
                                + (n % 2 == 0 ? "out.>" : attack.filters().get(n)) + group.apply(n) + " " + n
                                + "\r\n"));
    }

    private void addSourcingStreams() throws IOException {
        open(leader, IntStream.range(0, FURTHER_STREAMS).mapToObj(own -> {
            String sources =
                    Frames.array(FURTHER_STREAMS, other -> "{'name':'" + (other == own ? "T" : "S" + other) + "'}");
            return Frames.api(
                    "STREAM.CREATE.S" + own, "{'name':'S" + own + "','max_bytes':5000000,'sources':" + sources + "}");
        }));
    }

    /** Each has as many subjects as it may, and they begin like those of {@link Request#CREATE_STREAM}. Stops at the first refusal. */
    private void addIdleStreams() throws InterruptedException {
        boolean isDeep = attack.content() == Attack.Content.DEEP_SUBJECTS;
        String tail = ".*" + ".a".repeat(isDeep ? 240 : 2);
        String reply;
        do {
            String name = "I" + idleStreams++;
            String subjects = Frames.array(isDeep ? 128 : 1024, n -> "'s.t.a." + name + "-" + n + tail + "'");
            reply = call("STREAM.CREATE." + name, "{'name':'" + name + "','subjects':" + subjects + "}");
        } while (idleStreams < IDLE_STREAMS && reply.contains("did_create"));
    }

    /**
     * The request fails until the nodes have worked off a part of the flood, or dropped it. If the stream stayed, its queued purges and reads would
     * run for minutes, and a later attack would be that of several accounts.
     */
    private void deleteStream(String name) {
        await().atMost(BACKLOG_LIMIT)
                .until(
                        () -> call("STREAM.DELETE." + name, ""),
                        reply -> reply.contains("success") || reply.contains("stream not found"));
    }

    private void flood() throws IOException {
        List<NodeProcess> targets = switch (attack.clients()) {
            case ONE_AT_LEADER -> List.of(leader);
            case ONE_AT_FOLLOWER -> List.of(followers.get(1));
            case MANY_AT_EACH_NODE ->
                Stream.concat(Stream.of(leader), followers.stream())
                        .flatMap(node -> Stream.generate(() -> node).limit(CONNECTIONS_PER_NODE))
                        .toList();
        };
        AtomicInteger repetitions = new AtomicInteger();
        for (NodeProcess node : targets) {
            open(node, Stream.generate(() -> nextFrames(repetitions)));
        }
        await().during(FLOOD).until(() -> repetitions.get() > 0);
    }

    /** One thread at a time builds frames, so that the attacker leaves CPU time for the nodes on the same machine. */
    private synchronized String nextFrames(AtomicInteger repetitions) {
        return attack.request().frames(attack, repetitions.getAndIncrement());
    }

    /** Opens a connection that writes the frames as fast as the node reads them, and discards all input. Its I/O errors are expected. */
    private void open(NodeProcess node, Stream<String> frames) throws IOException {
        Socket socket = new Socket(node.host(), node.clientPort());
        sockets.add(socket);
        socket.setSoLinger(true, 0); // closing discards what is not sent yet
        var unusedReader = threads.submit(() -> socket.getInputStream().transferTo(OutputStream.nullOutputStream()));
        var unusedWriter = threads.submit(() -> {
            OutputStream out = new BufferedOutputStream(socket.getOutputStream());
            out.write(Accounts.connectLine(user).getBytes(US_ASCII));
            for (var each = frames.iterator(); each.hasNext(); ) {
                out.write(each.next().getBytes(US_ASCII));
            }
            out.flush();
            return socket;
        });
    }

    private String call(String operation, String body) throws InterruptedException {
        return request("$JS.API." + operation, Frames.json(body));
    }

    /** Prints refusals, because they explain why an attack was harmless. */
    private String request(String subject, String payload) throws InterruptedException {
        Message reply = nats.request(subject, payload.getBytes(US_ASCII), STEP_LIMIT);
        String text = reply == null ? "error: no reply" : new String(reply.getData(), US_ASCII);
        if (text.contains("error") && !subject.contains("STREAM.DELETE")) {
            System.out.println(subject + ": " + text);
        }
        return text;
    }
}

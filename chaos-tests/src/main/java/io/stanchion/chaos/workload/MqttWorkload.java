package io.stanchion.chaos.workload;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.history.Pacer;
import io.stanchion.testkit.RawMqttClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A publisher and a subscriber with persistent sessions, for QoS 1 and for QoS 2. Each has a thread, and moves to the next node after an error, after
 * silence, and now and then in the middle of an exchange.
 */
public final class MqttWorkload implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MqttWorkload.class);
    private static final int PER_SECOND = 10;
    private static final int SILENCE_MILLIS = 3_000;
    private static final int PACKETS_PER_CONNECTION = 100;
    private static final int SESSION_PRESENT = 0x100;

    private final ProcessCluster cluster;
    private final List<MqttLedger> ledgers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean isClosed;

    public MqttWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    public void start(long seed) {
        for (int qos = 1; qos <= 2; qos++) {
            MqttLedger ledger = new MqttLedger(qos);
            ledgers.add(ledger);
            threads.execute(new Reader(qos, ledger, new Random(seed + qos)));
        }
    }

    /** Waits until each subscriber has all that was acknowledged so far, and a later message. A timeout is a violation. */
    public void awaitProgress(Duration limit) {
        for (MqttLedger ledger : ledgers) {
            long last = ledger.acknowledged();
            if (ledger.violation().isEmpty() && !Await.tryUntil(limit, () -> ledger.hasReceivedAfter(last))) {
                ledger.report("no message arrived after message " + last + ", which was acknowledged");
            }
        }
    }

    /** The first violation of each QoS. */
    public List<String> violations() {
        return ledgers.stream().flatMap(ledger -> ledger.violation().stream()).toList();
    }

    @Override
    public void close() {
        stop();
    }

    /** The clients leave after their present step. */
    public void stop() {
        isClosed = true;
        threads.shutdown();
    }

    private abstract class Device implements Runnable {
        final int qos;
        final String topic;
        final MqttLedger ledger;
        final Random random;
        final Pacer pacer = new Pacer(PER_SECOND);
        private boolean hasSession;

        Device(int qos, MqttLedger ledger, Random random) {
            this.qos = qos;
            this.topic = "mqtt/" + qos;
            this.ledger = ledger;
            this.random = random;
        }

        abstract void step(RawMqttClient client) throws IOException;

        @Override
        public void run() {
            for (int attempt = qos; !isClosed; attempt++) {
                pacer.awaitNext();
                NodeProcess node = cluster.nodes().get(attempt % cluster.nodes().size());
                try (Socket socket = new Socket()) {
                    socket.connect(
                            new InetSocketAddress(node.host(), node.monitor().mqttPort()), SILENCE_MILLIS);
                    use(new RawMqttClient(socket, SILENCE_MILLIS));
                } catch (IOException e) {
                    log.debug("an MQTT client leaves node {}: {}", node.id(), e.toString());
                } catch (AssertionError | RuntimeException e) {
                    ledger.report(e.toString());
                }
            }
        }

        private void use(RawMqttClient client) throws IOException {
            String clientId = getClass().getSimpleName() + qos;
            int result =
                    client.connect(RawMqttClient.PERSISTENT, clientId).read().id();
            if ((result & ~SESSION_PRESENT) != 0) {
                throw new IOException("refused with code " + result);
            } else if (hasSession && result != SESSION_PRESENT) {
                ledger.report("the session of " + clientId + " is lost");
            }
            hasSession = true;
            while (!isClosed) {
                step(client);
            }
        }

        void mayLeave(RawMqttClient client) throws IOException {
            client.flush();
            if (random.nextInt(PACKETS_PER_CONNECTION) == 0) {
                throw new IOException("on purpose");
            }
        }
    }

    /** Uses one packet ID for all messages, so a stale state of the server shows at once. */
    private final class Writer extends Device {
        private long number = 1;
        private int flags;
        private boolean isReleasing;

        Writer(Reader reader) {
            super(reader.qos, reader.ledger, new Random(reader.random.nextLong()));
        }

        @Override
        void step(RawMqttClient client) throws IOException {
            if (isReleasing) {
                mayLeave(client.send(RawMqttClient.PUBREL, 1));
                client.expect("PUBCOMP 1");
                isReleasing = false;
            }
            pacer.awaitNext();
            client.publish(topic, Long.toString(number), qos, flags, 1);
            flags = RawMqttClient.DUP;
            mayLeave(client);
            client.expect(qos == 1 ? "PUBACK 1" : "PUBREC 1");
            ledger.onAcknowledged(number++);
            flags = 0;
            isReleasing = qos == 2;
        }
    }

    private final class Reader extends Device {
        private final Set<Integer> unreleased = new HashSet<>();
        private boolean isSubscribed;

        Reader(int qos, MqttLedger ledger, Random random) {
            super(qos, ledger, random);
        }

        @Override
        void step(RawMqttClient client) throws IOException {
            if (!isSubscribed) {
                if (!client.subscribe(topic, qos).read().body().equals("0" + qos)) {
                    throw new IOException("the subscription is refused");
                }
                isSubscribed = true;
                threads.execute(new Writer(this));
            }
            RawMqttClient.Packet packet = client.read();
            int answer = qos == 1 ? RawMqttClient.PUBACK : RawMqttClient.PUBREC;
            if (!packet.isPublish()) {
                unreleased.remove(packet.id());
                answer = RawMqttClient.PUBCOMP;
            } else if (qos == 1 || unreleased.add(packet.id())) {
                ledger.onReceived(Long.parseLong(packet.body()));
            }
            mayLeave(client);
            client.send(answer, packet.id());
        }
    }
}

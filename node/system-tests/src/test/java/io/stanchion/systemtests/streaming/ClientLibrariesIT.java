package io.stanchion.systemtests.streaming;

import static io.stanchion.testkit.ExternalProgram.STAN_CLIENT_GO;
import static io.stanchion.testkit.ExternalProgram.STAN_CLIENT_NODE;
import static io.stanchion.testkit.ExternalProgram.STAN_CLIENT_PYTHON;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.streaming.Message;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.Subscription;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LinkKind;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The streaming libraries for Go, Java, Node.js and Python as clients of a real server behind a link.
 *
 * <p>Each library runs the same session: it connects, publishes three messages, subscribes to a durable, acknowledges three messages, and
 * closes the subscription and the connection. The programs in {@code .ci/clients} take the URL, the cluster ID, and one name for the client
 * and its channel.
 */
@InSuite(Suite.REFERENCE)
@Execution(CONCURRENT)
class ClientLibrariesIT {
    private static final int COUNT = 3;

    private enum Library {
        GO,
        JAVA,
        NODE,
        PYTHON
    }

    @ParameterizedTest
    @MethodSource("io.stanchion.systemtests.fixture.LinkedCluster#all")
    void shouldPublishResumeADurableAndClose(LinkKind kind, Version version) throws Exception {
        try (LinkedCluster linked = LinkedCluster.start(kind, version, 1)) {
            for (Library library : Library.values()) {
                assertThat(runSession(library, linked)).as("%s", library).containsExactly(1L, 2L, 3L);
                assertThat(runSession(library, linked)).as("%s", library).containsExactly(4L, 5L, 6L);
            }
        }
    }

    /** Returns the acknowledged sequences. */
    private static List<Long> runSession(Library library, LinkedCluster linked) throws Exception {
        String url = linked.reference().url();
        String clusterId = linked.cluster().clusterId();
        return switch (library) {
            case GO -> runProgram(STAN_CLIENT_GO, url, clusterId, "go");
            case JAVA -> runJava(url, linked);
            case NODE -> runProgram(STAN_CLIENT_NODE, url, clusterId, "node");
            case PYTHON -> runProgram(STAN_CLIENT_PYTHON, url, clusterId, "python");
        };
    }

    private static List<Long> runProgram(ExternalProgram program, String... arguments) throws Exception {
        return ChildProcess.run(program.command(arguments))
                .lines()
                .filter(line -> line.startsWith("acked "))
                .map(line -> Long.valueOf(line.substring("acked ".length())))
                .toList();
    }

    private static List<Long> runJava(String url, LinkedCluster linked) throws Exception {
        Options options = new Options.Builder()
                .natsConn(linked.connect(url))
                .connectWait(TIMEOUT)
                .build();
        try (StreamingConnection session =
                NatsStreaming.connect(linked.cluster().clusterId(), "java", options)) {
            for (int i = 0; i < COUNT; i++) {
                session.publish("java", new byte[1]);
            }
            BlockingQueue<Long> acked = new LinkedBlockingQueue<>();
            Subscription subscription = session.subscribe(
                    "java",
                    message -> acked.add(ack(message)),
                    new SubscriptionOptions.Builder()
                            .durableName("durable")
                            .deliverAllAvailable()
                            .manualAcks()
                            .build());
            List<Long> sequences = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                sequences.add(RawNatsClient.take(acked, "a delivery"));
            }
            subscription.close();
            return sequences;
        }
    }

    private static long ack(Message message) {
        try {
            message.ack();
            return message.getSequence();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.MessageInfo;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Mirrors and sources across leader changes and restarts, and with large messages. */
@InSuite(Suite.JETSTREAM)
@Execution(CONCURRENT)
class JetStreamCopyFailoverIT {
    private static final int ROUNDS = 4;
    private static final int PAIRS = 1_500;

    @Test
    void shouldCopyEachMessageOnceWhileLeadersFail() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED, 3)) {
            try (JetStreamClient js = connect(cluster)) {
                js.createStream();
                js.createNamed("M", "'mirror':{'name':'S','filter_subject':'s.a'}")
                        .succeeds();
                js.createNamed("T", "'sources':[{'name':'M'}]").succeeds();
            }
            for (int round = 0; round < ROUNDS; round++) {
                try (JetStreamClient js = connect(cluster)) {
                    for (int i = 0; i < PAIRS; i++) {
                        js.send("s.a", null, "a".repeat(1_000));
                        js.send("s.b", null, "b");
                    }
                    js.publish("s.b", "last").has("'seq':" + (round + 1) * (2 * PAIRS + 1));
                }
                TestNode stopped = cluster.stopLeader();
                cluster.awaitLeader();
                cluster.restart(stopped);
            }
            try (JetStreamClient js = connect(cluster)) {
                assertCopies(js);
                js.restartServer();
                assertCopies(js);
            }
            assertThat(cluster.faults()).isEmpty();
        }
    }

    private static JetStreamClient connect(TestCluster cluster) throws IOException {
        return new JetStreamClient(
                new JetStreamServer.Nodes(cluster), cluster.awaitFollower().clientPort());
    }

    private static void assertCopies(JetStreamClient js) throws IOException {
        long last = ROUNDS * (2L * PAIRS + 1) - 2;
        eventually(() -> js.api("STREAM.INFO.M")
                .has("'mirror':{'lag':0},'state':{'messages':" + ROUNDS * PAIRS + ",'last_seq':" + last + "}"));
        eventually(() ->
                assertThat(js.api("STREAM.INFO.T").number("/sources/0/lag")).isZero());
        js.api("STREAM.INFO.T").has("'state':{'messages':" + ROUNDS * PAIRS + "}");
        assertThat(js.api("STREAM.MSG.GET.M", "'seq':101").json().get("message"))
                .isEqualTo(js.getMessage(101).json().get("message"));
        js.api("CONSUMER.CREATE.M.C", "'stream_name':'M','config':{'name':'C','ack_policy':'none'}")
                .succeeds();
        js.ask("$JS.API.CONSUMER.MSG.NEXT.M.C", "{'batch':3}").receives(1, 3, 5);
        js.api("CONSUMER.DELETE.M.C").succeeds();
    }

    @Test
    void shouldCopyAndRepublishALargeMessage() throws Exception {
        byte[] large = new byte[3 << 20];
        new SplittableRandom(1).nextBytes(large);
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED + "max_payload: 8MB\n", 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            js.createStream();
            js.createNamed("R", "'subjects':['rep.>']").succeeds();
            Connection library = js.library();
            Subscription republished = library.subscribe("rep.s.large");
            library.publish("s.a", "before".getBytes(UTF_8));
            library.publish("s.large", large);
            assertThat(library.request("s.a", "after".getBytes(UTF_8), Timeouts.TIMEOUT))
                    .isNotNull();
            js.createNamed("M", "'mirror':{'name':'S'},'allow_direct':true").succeeds();
            js.createNamed("T", "'sources':[{'name':'M'}],'republish':{'dest':'rep.>'}")
                    .succeeds();

            Message message = republished.nextMessage(Timeouts.TIMEOUT);
            assertThat(message.getData()).isEqualTo(large);
            assertThat(message.getHeaders().getFirst("Nats-Stream-Source")).startsWith("M 2 ");
            eventually(() -> js.api("STREAM.INFO.T").has("'state':{'messages':3}"));
            eventually(() -> js.api("STREAM.INFO.R").has("'state':{'messages':3}"));
            js.api("STREAM.DELETE.S").succeeds();
            JetStreamOptions patient =
                    JetStreamOptions.builder().requestTimeout(Timeouts.TIMEOUT).build();
            MessageInfo mirrored = library.jetStreamManagement(patient).getMessage("M", 2);
            assertThat(mirrored.getData()).isEqualTo(large);
        }
    }
}

package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.systemtests.fixture.ComparedServer;
import io.stanchion.systemtests.fixture.JetStreamServer.Kind;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestOperator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** JetStream through imports that JWTs define. The importer has clients at one node only, so no login makes the other nodes read its JWT. */
@InSuite(Suite.REFERENCE)
class JwtImportsIT {
    private static final String LIMITS =
            ",'limits':{'subs':-1,'data':-1,'payload':-1,'conn':-1,'imports':-1,'exports':-1,'wildcards':true,'disk_storage':-1,'streams':-1,'consumer':-1}";
    private static final String EXPORTS =
            ",'exports':[{'type':'stream','subject':'orders.>'},{'type':'stream','subject':'pushed'},{'type':'service','subject':'$JS.API.>','response_type':'Stream'}]";
    private static final String IMPORTS =
            ",'imports':[{'type':'stream','account':'%1$s','subject':'orders.%2$s'},{'type':'stream','account':'%1$s','subject':'pushed'},"
                    + "{'type':'service','account':'%1$s','subject':'$JS.API.>','local_subject':'shop.API.>'}]";

    private final TestOperator system = new TestOperator();
    private final TestOperator shop = system.withNewAccount();
    private final TestOperator guest = system.withNewAccount();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private ComparedServer server;

    @TempDir
    private Path directory;

    JwtImportsIT() throws Exception {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private void start(Kind kind) throws Exception {
        server = ComparedServer.start(kind, "jwts", "", node -> """
                operator: %s
                system_account: %s
                resolver { type: full, dir: '%s' }
                resolver_preload { %2$s: %s, %s: %s }
                """.formatted(
                        system.operatorJwt(""),
                        system.accountId(),
                        directory.resolve("node" + node),
                        system.accountJwt(),
                        shop.accountId(),
                        shop.accountJwt(1, JsonReply.quoted(LIMITS + EXPORTS))));
        resources.add(server);
        pushGuest(kind, 1, "eu");
    }

    /** Returns when all nodes have confirmed the JWT. */
    private void pushGuest(Kind kind, long issuedAt, String region) throws Exception {
        Connection operator = connect(system, 0);
        Subscription answers = operator.subscribe(operator.createInbox());
        String jwt = guest.accountJwt(issuedAt, JsonReply.quoted(LIMITS + IMPORTS.formatted(shop.accountId(), region)));
        operator.publish("$SYS.REQ.CLAIMS.UPDATE", answers.getSubject(), jwt.getBytes(UTF_8));
        for (int i = 0; i < ComparedServer.nodeCount(kind); i++) {
            assertThat(answers.nextMessage(TIMEOUT).getData()).asString(UTF_8).contains("jwt updated");
        }
    }

    private Connection connect(TestOperator account, int node) throws Exception {
        Connection connection = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + server.port(node))
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .authHandler(Nats.staticCredentials(account.credentials()))
                .build());
        resources.add(0, connection);
        return connection;
    }

    private JetStreamManagement createStream(TestOperator account, String subject) throws Exception {
        JetStreamManagement streams = connect(account, 0)
                .jetStreamManagement(
                        JetStreamOptions.builder().requestTimeout(TIMEOUT).build());
        await().ignoreExceptions()
                .untilAsserted(() -> streams.addStream(StreamConfiguration.builder()
                        .name("S")
                        .subjects(subject)
                        .build()));
        return streams;
    }

    private void publishAtEachNode(JetStreamManagement importer, long expectedCount, String... subjects)
            throws Exception {
        for (int node = 0; node < 3; node++) {
            Connection publisher = connect(shop, node);
            for (String subject : subjects) {
                publisher.publish(subject, new byte[1]);
            }
            publisher.flush(TIMEOUT);
        }
        eventually(() -> assertThat(importer.getStreamInfo("S").getStreamState().getMsgCount())
                .isEqualTo(expectedCount));
    }

    @ParameterizedTest
    @EnumSource
    void shouldStoreImportedMessagesAlsoAfterAPushAndARestart(Kind kind) throws Exception {
        start(kind);
        JetStreamManagement importer = createStream(guest, "orders.>");
        publishAtEachNode(importer, 3, "orders.us", "orders.eu");

        pushGuest(kind, 2, "us");
        publishAtEachNode(importer, 6, "orders.eu", "orders.us");
        assertThat(importer.getLastMessage("S", "orders.eu").getSeq()).isEqualTo(3);

        server.killLeader();
        server.recover();
        publishAtEachNode(importer, 9, "orders.us");
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepMessagesForTheAbsentWorkersOfAnImporter(Kind kind) throws Exception {
        start(kind);
        JetStreamManagement exporter = createStream(shop, "jobs");
        exporter.addOrUpdateConsumer(
                "S",
                ConsumerConfiguration.builder()
                        .durable("PULL")
                        .ackWait(Duration.ofHours(1))
                        .build());
        exporter.addOrUpdateConsumer(
                "S",
                ConsumerConfiguration.builder()
                        .durable("PUSH")
                        .deliverSubject("pushed")
                        .ackWait(Duration.ofHours(1))
                        .build());
        Connection gone = connect(guest, 0);
        pull(gone);
        await().until(() -> exporter.getConsumerInfo("S", "PULL").getNumWaiting() == 1);
        pushGuest(kind, 2, "us");
        gone.close();
        await().until(() -> exporter.getConsumerInfo("S", "PULL").getNumWaiting() == 0);
        Connection bystander = connect(shop, 0);
        bystander.subscribe(">");
        bystander.flush(TIMEOUT);

        exporter.jetStream().publish("jobs", new byte[1]);

        assertThat(exporter.getConsumerInfo("S", "PUSH").getNumPending()).isOne();
        Connection worker = connect(guest, 0);
        for (Subscription deliveries : List.of(pull(worker), worker.subscribe("pushed"))) {
            Message job = deliveries.nextMessage(TIMEOUT);
            assertThat(job.metaData().deliveredCount()).isOne();
        }
    }

    private static Subscription pull(Connection worker) {
        Subscription inbox = worker.subscribe(worker.createInbox());
        worker.publish("shop.API.CONSUMER.MSG.NEXT.S.PULL", inbox.getSubject(), new byte[] {'5'});
        return inbox;
    }
}

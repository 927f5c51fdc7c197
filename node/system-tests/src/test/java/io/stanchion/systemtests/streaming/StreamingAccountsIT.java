package io.stanchion.systemtests.streaming;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Three nodes with streaming in two accounts, whose clients use the same names for everything. */
@Execution(CONCURRENT)
@InSuite(Suite.STREAMING)
class StreamingAccountsIT {
    private static final String ACCOUNTS = """
            accounts {
              SHOP { users: [{ user: ann, password: pw }] }
              BILLING {
                users: [
                  { user: bob, password: pw }
                  { user: carl, password: pw, permissions { channels { publish: bills, subscribe: bills } } }
                ]
              }
              STORE { users: [{ user: eve, password: pw }] }
            }
            """;

    private TestCluster cluster;
    private StanClients shop;
    private StanClients billing;
    private StanClients store;

    @BeforeEach
    void start() throws IOException {
        cluster = TestCluster.startWith(
                TestCluster.LONG_LOGIN_TIMEOUT + ACCOUNTS, 3, List.of("account: SHOP", "more_accounts: [BILLING]"));
        shop = new StanClients(cluster, "ann");
        billing = new StanClients(cluster, "bob");
        store = new StanClients(cluster, "eve");
    }

    @AfterEach
    void stop() throws Exception {
        shop.close();
        billing.close();
        store.close();
        cluster.close();
    }

    private static Received subscribe(StreamingConnection session) throws Exception {
        Received received = new Received();
        SubscriptionOptions durable = durable().build();
        session.subscribe("orders", received, durable);
        return received;
    }

    private static SubscriptionOptions.Builder durable() {
        return options().durableName("worker").deliverAllAvailable();
    }

    private static void publish(StreamingConnection session, String... texts) throws Exception {
        for (String text : texts) {
            session.publish("orders", text.getBytes(UTF_8));
        }
    }

    @Test
    void shouldKeepAccountsApartAlsoWhenTheLeaderDies() throws Exception {
        TestNode leader = cluster.awaitLeader();
        StreamingConnection ofShop = shop.open("client", cluster.awaitFollower());
        StreamingConnection ofBilling = billing.open("client", leader);
        Received inShop = subscribe(ofShop);
        Received inBilling =
                ClusterTestBase.subscribe(ofBilling, "orders", durable().manualAcks());
        publish(ofShop, "s1", "s2");
        publish(ofBilling, "b1");
        inShop.awaitTexts("s1", "s2");
        inBilling.awaitTexts("b1");

        assertThat(cluster.stopLeader()).isSameAs(leader);
        StanClients.awaitReconnect(ofBilling, leader);
        publish(ofBilling, "b2", "b3");
        publish(ofShop, "s3");
        inShop.awaitTextsOnceOrMore("s1", "s2", "s3");
        inBilling.awaitTextsOnceOrMore("b1", "b2", "b3");
        assertThat(inShop.sequences()).contains(1L, 2L, 3L);
        assertThat(inBilling.sequences()).contains(1L, 2L, 3L);

        inBilling.ackAll();
        ofBilling.close();
        publish(ofShop, "s4");
        await().untilAsserted(() -> assertThat(inShop.texts()).endsWith("s4"));
        ofBilling = billing.open("client", cluster.awaitFollower());
        publish(ofBilling, "b4");
        Received again = subscribe(ofBilling);
        again.awaitTexts("b4"); // the durable has kept its position
    }

    @Test
    void shouldShowOperatorsTheAccountBeforeEachName() throws Exception {
        publish(shop.open("client", cluster.awaitLeader()), "s1", "s2");
        subscribe(billing.open("client", cluster.awaitFollower()));
        TestNode asked = cluster.awaitFollower();

        assertThat(Shell.run(asked, "publish", "BILLING/orders", "b1").status()).isZero();
        assertThat(Shell.run(asked, "channels").out())
                .containsPattern("BILLING/orders +1 ")
                .containsPattern("\norders +2 ");
        await().untilAsserted(() -> assertThat(
                        Shell.run(asked, "durables", "BILLING/orders").out())
                .containsPattern("BILLING/orders +worker +0 .* BILLING/client@" + asked.id()));
        assertThat(Shell.run(asked, "clients").out()).containsPattern("BILLING/client +" + asked.id());
        assertThat(Shell.run(asked, "publish", "STORE/orders", "e1").err())
                .contains("\"STORE/orders\" cannot be the name of a channel");
    }

    @Test
    void shouldKeepToThePermissionsForChannelsOfAnAccount() throws Exception {
        try (StanClients restricted = new StanClients(cluster, "carl")) {
            StreamingConnection session = restricted.open("restricted", cluster.awaitFollower());
            session.publish("bills", "b1".getBytes(UTF_8));
            assertThatThrownBy(() -> publish(session, "b2")).hasMessageContaining("permissions violation");
            assertThatThrownBy(() -> subscribe(session)).hasMessageContaining("permissions violation");
        }
    }

    @Test
    void shouldNotServeOtherAccounts() {
        assertThatThrownBy(() -> store.open(
                        "client", cluster.awaitFollower(), options -> options.connectWait(Duration.ofSeconds(2))))
                .isInstanceOf(IOException.class);
    }
}

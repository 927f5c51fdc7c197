package io.stanchion.systemtests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.MqttTestBase;
import io.stanchion.systemtests.fixture.Shell;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.RawMqttClient;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.openqa.selenium.Keys;

/** The frame, the overview and the lists of the console, in Chromium. */
@InSuite(Suite.PACKAGING)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrowserIT extends MqttTestBase {
    private static final String EVIL = "<img src=x onerror=document.title='taken'>";

    private Browser browser;
    private TestCluster cluster;
    private StanClients sessions;

    @BeforeAll
    void start() throws IOException {
        browser = Browser.start();
        cluster = TestCluster.startWith(SETTINGS, 3);
    }

    @AfterAll
    void stop() throws IOException {
        if (browser != null) {
            try {
                browser.close();
            } finally {
                cluster.close();
            }
        }
    }

    @BeforeEach
    void newSessions() {
        sessions = new StanClients(cluster);
    }

    @AfterEach
    void checkBrowser() throws InterruptedException {
        browser.driver().get("about:blank");
        sessions.close();
        assertThat(browser.errors()).isEmpty();
    }

    private void show(String page) {
        browser.open(cluster.awaitFollower().url("/ui#/" + page));
    }

    private void awaitRows(String... first) {
        await().untilAsserted(() -> assertThat(browser.texts("tbody th")).startsWith(first));
    }

    @Test
    void shouldNoticeFailedScriptsAndOutsideRequests() {
        show("nodes");
        browser.driver().executeScript("setTimeout(() => missing()); fetch('http://outside.invalid/').catch(() => {})");

        List<String> errors = new ArrayList<>();
        await().untilAsserted(() -> {
            errors.addAll(browser.errors());
            assertThat(String.join("\n", errors)).contains("missing is not defined", "outside.invalid");
        });
    }

    @Test
    void shouldShowNamesOfClientsAsText() throws Exception {
        ClusterTestBase.subscribe(
                sessions.open("reader", cluster.awaitLeader()),
                "plain",
                ClusterTestBase.options().durableName(EVIL));
        show("consumers");

        browser.awaitText("all is well", EVIL);
        assertThat(browser.texts("main img")).isEmpty();
    }

    @Test
    void shouldNameAnOfflineDurableAndFoldItsExplanation() throws Exception {
        TestNode leader = cluster.awaitLeader();
        StreamingConnection session = sessions.open("absent", leader);
        session.subscribe(
                        "waiting",
                        message -> {},
                        ClusterTestBase.options().durableName("archive").build())
                .close();
        try {
            ClusterTestBase.publish(session, "waiting", "1", "2", "3");
            show("overview");
            browser.awaitText("1 offline durable 3 messages behind");
            browser.awaitNoText("all is well", "3 messages wait for it");

            browser.press("j", Keys.ENTER);
            browser.awaitText("3 messages wait for it");
        } finally {
            Shell.run(leader, "delete-channel", "waiting", "--yes");
        }
    }

    @Test
    void shouldPageSearchAndSortTenThousandStreamsByKeyboard() throws Exception {
        // Not the shared cluster, because its totals would be renewed rarely from now on.
        try (TestCluster large = TestCluster.startWith("jetstream {}\n", 1);
                JetStreamClient js = new JetStreamClient(new JetStreamServer.Nodes(large))) {
            JetStreamInbox replies = js.subscribe("created");
            for (int first = 10_000; first < 20_000; first += 100) {
                for (int i = first; i < first + 100; i++) {
                    js.send(
                            "$JS.API.STREAM.CREATE.S" + i,
                            "created",
                            "{\"name\":\"S%d\",\"subjects\":[\"paged.%d\"]}".formatted(i, i));
                }
                for (int i = 0; i < 100; i++) {
                    replies.next();
                }
            }
            js.store("paged.19377");
            browser.open(large.awaitLeader().url("/ui"));
            browseStreams();
            browser.driver().get("about:blank");
        }
    }

    private void browseStreams() throws Exception {
        browser.awaitText("all is well", "Busiest streams", "S1");

        browser.press("gs");
        browser.awaitText("New stream", "S10000");
        browser.press("/PAGED.", Keys.ESCAPE);
        await().until(() -> browser.driver().getCurrentUrl().contains("search=PAGED."));
        browser.awaitText("50 of 10 000");
        browser.press("]");
        awaitRows("S10050");
        browser.click("Messages");
        awaitRows("S19377", "S10000");
        browser.screenshot("streams");

        browser.press("j", Keys.ENTER);
        await().until(() -> browser.driver().getCurrentUrl().contains("#/stream/S19377"));
        browser.driver().navigate().back();
        awaitRows("S19377", "S10000");
    }

    @Test
    void shouldLetAClientBeDisconnected() throws Exception {
        sessions.open("unwanted", cluster.awaitLeader());
        show("clients?search=unwanted");

        browser.click("Disconnect");
        browser.click("Disconnect");
        browser.awaitText("Nothing matches the search");
    }

    @Test
    void shouldListMqttSessionsOfAllNodesWithTheOfflineOnes() throws Exception {
        int port = portOf(cluster.awaitLeader());
        subscribed(connect(port, RawMqttClient.PERSISTENT, "meter"), "plant/+/v1.0/#", 1)
                .close();
        show("mqtt");
        browser.awaitText("meter", "offline");
        publish(connect(port, RawMqttClient.CLEAN, "panel"), "plant/7/v1.0/reset", "now", 0);

        await().untilAsserted(() -> assertThat(browser.texts("tbody tr"))
                .satisfiesExactly(
                        row -> assertThat(row)
                                .contains("meter", "offline", "persistent", "plant/+/v1.0/#")
                                .endsWith("1"),
                        row -> assertThat(row).contains("panel", "online", "clean")));
        browser.awaitText("all is well");
        browser.screenshot("mqtt");
    }

    @Test
    void shouldKeepTheChartsWhenTheLeaderStops() throws Exception {
        TestNode follower = cluster.awaitFollower();
        await().until(() -> !follower.page("/api/history").path("samples").isEmpty());
        try (StreamingConnection session = sessions.open("publisher", cluster.awaitLeader())) {
            ClusterTestBase.publish(session, "charted", "1", "2");
        }
        await().until(() -> follower.page("/api/history").findValue("latency_p99_micros") != null);

        TestNode stopped = cluster.stopLeader();
        try {
            browser.open(follower.url("/ui"));
            browser.awaitText("1 node in trouble", "unreachable", "leader");
            browser.click("Day");
            await().untilAsserted(() ->
                    assertThat(browser.texts(".chart:has(.line) h2")).hasSize(6));
            browser.screenshot("failover");
        } finally {
            cluster.restart(stopped);
        }
    }

    @Test
    void shouldFitEverySectionOnAPhone() throws Exception {
        ClusterTestBase.publish(sessions.open("mobile", cluster.awaitLeader()), "long".repeat(30), "1");
        try (Browser phone = Browser.start()) {
            phone.phone();
            for (String section : List.of(
                    "overview", "streams", "buckets", "objects", "channels", "consumers", "clients", "mqtt", "nodes")) {
                phone.open(cluster.awaitLeader().url("/ui#/" + section));
                await().until(() ->
                        !phone.texts("[aria-current][href$=" + section + "]").isEmpty());
                phone.awaitNoText("Loading");
                assertThat(phone.driver().executeScript("return document.documentElement.scrollWidth - innerWidth"))
                        .as(section)
                        .isEqualTo(0L);
                phone.screenshot("phone-" + section);
            }
        }
    }
}

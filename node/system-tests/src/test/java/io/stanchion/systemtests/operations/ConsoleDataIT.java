package io.stanchion.systemtests.operations;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStreamManagement;
import io.nats.client.KeyValue;
import io.nats.client.ObjectStore;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectMeta;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** Messages, keys, objects and consumers in a real browser, through a follower, and compared with what real clients see. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@InSuite(Suite.PACKAGING)
class ConsoleDataIT {
    private static final String EVIL = "<img src=x onerror=alert(1)>";
    private static final String ROWS = ".records summary";

    private TestCluster cluster;
    private Connection nats;
    private JetStreamManagement streams;

    @BeforeAll
    void startCluster() throws Exception {
        cluster = TestCluster.startWith(
                "jetstream {}\nmax_payload: 4MB\nhttp_admins: [{ user: ann, password: pw }]\n", 3);
        nats = NatsConnections.open(cluster.urlsFrom(cluster.awaitLeader()).get(0));
        streams = nats.jetStreamManagement();
    }

    @AfterAll
    void stopCluster() throws Exception {
        nats.close();
        cluster.close();
    }

    private void logIn(Browser browser, String page) {
        browser.open(cluster.awaitFollower().url("/ui#/" + page));
        browser.click("Log in");
        browser.type("[name=user]", "ann");
        browser.type("[name=password]", "pw" + Keys.ENTER);
        browser.awaitText("Log out");
    }

    private void createOrders(String name, int messages) throws Exception {
        streams.addStream(
                StreamConfiguration.builder().name(name).subjects(name + ".>").build());
        for (int i = 1; i <= messages; i++) {
            String order = "{\"order\":%d,\"id\":9007199254740993,\"total\":%s,\"items\":[\"tea\"]}"
                    .formatted(i, i == 3 ? "null" : "19.90");
            nats.jetStream()
                    .publish(
                            name + (i % 2 == 0 ? ".eu.paid" : ".us.new"),
                            new Headers().add("Trace", "t-" + i),
                            order.getBytes(UTF_8));
        }
    }

    private static void awaitRows(Browser browser, int rows) {
        await().untilAsserted(() -> assertThat(browser.texts(ROWS)).hasSize(rows));
    }

    private static void openFirstRow(Browser browser) {
        browser.driver().findElement(By.cssSelector(ROWS)).sendKeys(Keys.ENTER);
    }

    @Test
    void shouldLeadFromTheOverviewToTheRepairOfAStuckConsumer() throws Exception {
        createOrders("orders", 6);
        List<Long> done = new CopyOnWriteArrayList<>();
        ConsumerContext billing = nats.getStreamContext("orders")
                .createOrUpdateConsumer(ConsumerConfiguration.builder()
                        .durable("billing")
                        .maxAckPending(1)
                        .build());
        billing.consume(message -> {
            if (message.metaData().streamSequence() == 3) {
                message.nakWithDelay(200);
            } else {
                done.add(message.metaData().streamSequence());
                message.ack();
            }
        });
        try (Browser browser = Browser.start()) {
            logIn(browser, "overview");
            browser.click("Repair");
            browser.awaitText("Message 3 was redelivered", "\"total\": null", "t-3");
            browser.screenshot("consumer");
            browser.click("Skip this message…");
            browser.click("Skip message");
            browser.awaitText("caught up");
            assertThat(done).containsExactly(1L, 2L, 4L, 5L, 6L);

            browser.click("Pause…");
            browser.click("Pause consumer");
            browser.awaitText("It is paused");
            browser.click("Move…");
            browser.type("dialog [type=number]", "6" + Keys.ENTER);
            browser.awaitText("moved consumer billing");
            assertThat(billing.getConsumerInfo().getPaused()).isTrue();
            browser.click("Resume…");
            browser.click("Resume consumer");
            await().untilAsserted(() -> assertThat(done).endsWith(6L, 6L));
            browser.click("Delete consumer…");
            browser.click("Delete consumer");
            await().until(() -> streams.getConsumerNames("orders").isEmpty());
        }
    }

    @Test
    void shouldResendDeadLetters() throws Exception {
        createOrders("failing", 1);
        createOrders("letters", 0);
        ConsumerContext worker = nats.getStreamContext("failing")
                .createOrUpdateConsumer(ConsumerConfiguration.builder()
                        .durable("worker")
                        .metadata(Map.of("stanchion.dead_letter", "letters.>"))
                        .build());
        worker.next(Timeouts.TIMEOUT).term();
        try (Browser browser = Browser.start()) {
            logIn(browser, "consumer/failing/worker");
            browser.click("Resend dead letters…");
            browser.click("Resend dead letters");
            browser.awaitText("sent 1 dead letter");
            assertThat(worker.next(Timeouts.TIMEOUT).metaData().streamSequence())
                    .isOne();
        } finally {
            streams.deleteStream("failing");
            streams.deleteStream("letters");
        }
    }

    @Test
    void shouldNotConfuseTheMessagesOfAStreamThatIsCreatedAgain() throws Exception {
        createStuckConsumer("former payload");
        try (Browser browser = Browser.start()) {
            logIn(browser, "consumer/again/worker");
            browser.awaitText("former payload");
            browser.click("Skip this message…");

            streams.deleteStream("again");
            createStuckConsumer("later payload");

            browser.awaitText("later payload");
            browser.click("Skip message");
            browser.awaitText("was deleted in the meantime");
        } finally {
            streams.deleteStream("again");
        }
    }

    private void createStuckConsumer(String payload) throws Exception {
        createOrders("again", 0);
        nats.jetStream().publish("again.a", payload.getBytes(UTF_8));
        ConsumerContext worker = nats.getStreamContext("again")
                .createOrUpdateConsumer(
                        ConsumerConfiguration.builder().durable("worker").build());
        worker.next(TIMEOUT).nak();
        assertThat(worker.next(TIMEOUT)).isNotNull();
    }

    @Test
    void shouldShowTheStreamsIfTheLeaderRefusesTheOverview() throws Exception {
        // The node refuses an unknown parameter as an older leader refuses the unknown request.
        String script =
                "const send = fetch; fetch = (path, options) => send(path.replace('overview?', 'overview?x=1'), options);";
        try (Browser browser = Browser.start()) {
            browser.driver().executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
            browser.open(cluster.awaitFollower().url("/ui"));

            browser.awaitText("the leader is busy or has an older version", "Busiest streams");
            browser.awaitNoText("no answer");
        }
    }

    @Test
    void shouldSkipTheMessageOfADurableOnAPhone() throws Exception {
        List<Long> received = new CopyOnWriteArrayList<>();
        StreamingConnection session = NatsStreaming.connect(
                cluster.clusterId(),
                "worker",
                new io.nats.streaming.Options.Builder().natsConn(nats).build());
        session.subscribe(
                "jobs",
                message -> received.add(message.getSequence()),
                new SubscriptionOptions.Builder()
                        .durableName(EVIL)
                        .manualAcks()
                        .maxInFlight(1)
                        .ackWait(Duration.ofSeconds(1))
                        .build());
        session.publish("jobs", "poison".getBytes(UTF_8));
        try (Browser browser = Browser.start()) {
            browser.phone();
            logIn(browser, "channel/jobs");
            browser.awaitText("poison");
            browser.click("Publish…");
            browser.type("[name=data]", "second");
            browser.click("Publish");
            browser.awaitText("published 1 message", "second");
            browser.press("g", "c");
            browser.click(EVIL);
            browser.awaitText("Message 1 was redelivered", "poison");
            browser.screenshot("durable-phone");
            browser.click("Pause…");
            browser.click("Pause consumer");
            browser.awaitText("is paused, and 2 messages behind");
            browser.click("Skip this message…");
            browser.click("Skip message");
            browser.awaitText("is paused, and 1 message behind");
            assertThat(received).containsOnly(1L);
            browser.click("Resume…");
            browser.click("Resume consumer");
            await().until(() -> received.contains(2L));
            browser.click("channel jobs");
            browser.click("Limits…");
            browser.type("[name=max_msgs]", "1" + Keys.ENTER);
            awaitRows(browser, 1);
            browser.click("Delete channel…");
            browser.click("Delete channel");
            browser.click("Delete channel by force");
            browser.awaitText("There are no channels");
        } finally {
            session.close();
        }
    }

    @Test
    void shouldSearchFollowAndPublishMessagesUntilTheLogout() throws Exception {
        createOrders("shop", 60);
        try (Browser browser = Browser.start()) {
            logIn(browser, "stream/shop");
            awaitRows(browser, 50);
            openFirstRow(browser);
            browser.awaitText("\"id\": 9007199254740993", "\"total\": 19.90", "t-60");
            browser.screenshot("messages");
            browser.press("]");
            awaitRows(browser, 60);
            browser.type("[name=subject]", "*.eu.>");
            browser.type("[name=text]", "T-5" + Keys.ENTER);
            awaitRows(browser, 5);

            browser.click("Time and order");
            browser.type("[name=start]", "54" + Keys.ENTER);
            awaitRows(browser, 3);
            browser.screenshot("filters");
            browser.driver().executeScript("document.querySelector('[name=before]').value = '2020-01-01T00:00'");
            browser.click("Search");
            browser.awaitText("No messages were found");

            browser.click("Follow live");
            browser.click("Publish…");
            browser.type("dialog [name=subject]", "shop.eu.<b>");
            browser.type("[name=headers]", "Trace: t-5" + EVIL);
            browser.type("[name=data]", "{\"" + EVIL + "\":\"ü\"}");
            browser.click("Publish");
            awaitRows(browser, 6);
            openFirstRow(browser);
            browser.awaitText("t-5" + EVIL, EVIL + "\": \"ü\"");
            assertThat(browser.texts("main img")).isEmpty();
            assertThat(streams.getMessage("shop", 61).getHeaders().getFirst("Trace"))
                    .isEqualTo("t-5" + EVIL);
            browser.phone();
            browser.screenshot("messages-phone");

            browser.click("Log out");
            browser.awaitText("Log in to see the messages");
            awaitRows(browser, 0);
        }
    }

    @Test
    void shouldEditKeysWithoutOverwritingAConcurrentChange() throws Exception {
        nats.keyValueManagement()
                .create(KeyValueConfiguration.builder()
                        .name("flags")
                        .maxHistoryPerKey(5)
                        .build());
        KeyValue flags = nats.keyValue("flags");
        flags.put("checkout.limit", "{\"max\":10}");
        flags.put("logo", new byte[] {0, 1, (byte) 255});
        try (Browser browser = Browser.start()) {
            logIn(browser, "bucket/KV_flags");
            browser.awaitText("00 01 ff");
            openFirstRow(browser);
            browser.click("Edit value…");
            flags.put("checkout.limit", "{\"max\":20}");
            browser.click("Save");
            browser.awaitText("was changed in the meantime", "1 earlier revision");
            browser.click("Cancel");
            browser.click("Edit value…");
            browser.type("[name=data]", "{\"max\":30}");
            browser.click("Save");
            browser.awaitText("2 earlier revisions");
            browser.screenshot("bucket");
            assertThat(flags.get("checkout.limit").getValueAsString()).isEqualTo("{\"max\":30}");

            browser.click("Delete key…");
            browser.click("Delete key");
            awaitRows(browser, 1);
            assertThat(flags.keys()).containsExactly("logo");
            browser.click("New key…");
            browser.type("[name=key]", "checkout.limit" + Keys.ENTER);
            awaitRows(browser, 2);
            assertThat(flags.history("checkout.limit")).hasSize(5);
        }
    }

    @Test
    void shouldDownloadALargeObjectButNotADamagedOne(@TempDir Path downloads) throws Exception {
        nats.objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("files").build());
        ObjectStore files = nats.objectStore("files");
        byte[] data = new byte[20_000_000];
        new Random(1).nextBytes(data);
        files.put(
                ObjectMeta.builder("../../report.html")
                        .description(EVIL)
                        .chunkSize(1_500_000)
                        .build(),
                new ByteArrayInputStream(data));
        files.addLink("latest", files.getInfo("../../report.html"));
        files.put("removed", new byte[1]);
        files.delete("removed");
        nats.jetStream().publish("$O.files.M.odd!", "{\"nuid\":[],\"size\":{}}".getBytes(UTF_8));
        try (Browser browser = Browser.start()) {
            browser.driver()
                    .executeCdpCommand(
                            "Page.setDownloadBehavior",
                            Map.of("behavior", "allow", "downloadPath", downloads.toString()));
            logIn(browser, "store/OBJ_files");
            browser.awaitText("3 objects", EVIL, "damaged");
            browser.screenshot("objects");
            browser.click("Follow link");
            awaitRows(browser, 1);
            browser.click("Download");
            Path saved = downloads.resolve("report.html");
            await().until(() -> Files.exists(saved) && Arrays.equals(Files.readAllBytes(saved), data));

            streams.deleteMessage("OBJ_files", 2);
            browser.click("Download");
            browser.awaitText("it was changed meanwhile, or is damaged");
        }
    }

    @Test
    void shouldCreateEditPurgeAndDeleteAStream() throws Exception {
        try (Browser browser = Browser.start()) {
            logIn(browser, "streams");
            browser.click("New stream…");
            browser.type("[name=name]", "a.b" + Keys.ENTER);
            browser.awaitText("a stream needs a name");
            browser.type("[name=name]", "EVENTS");
            browser.type("[name=subjects]", "events.> audit");
            browser.type("[name=max_age]", "400" + Keys.ENTER);
            browser.awaitText("from events.> audit");
            browser.click("Edit…");
            browser.type("[name=max_msgs]", "77");
            assertThat(browser.texts("[name=retention]").get(0))
                    .contains("interest")
                    .doesNotContain("workqueue");
            browser.screenshot("edit-stream");
            browser.click("Save");
            browser.awaitText("changed max_msgs of stream EVENTS");
            nats.jetStream().publish("audit", new byte[1]);
            browser.click("Configuration");
            browser.awaitText("\"max_msgs\": 77");
            assertThat(streams.getStreamInfo("EVENTS").getConfiguration().getMaxAge())
                    .isEqualTo(Duration.ofDays(400));

            browser.click("Delete messages…");
            browser.type("dialog input", "1" + Keys.ENTER);
            browser.awaitText("deleted 1 message");
            browser.click("Delete stream…");
            browser.click("Delete stream");
            browser.awaitText("deleted stream EVENTS", "New stream");
        }
    }
}

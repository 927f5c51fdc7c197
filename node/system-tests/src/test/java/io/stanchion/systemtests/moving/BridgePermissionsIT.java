package io.stanchion.systemtests.moving;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Neither protocol opens what the permissions of the other deny. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BridgePermissionsIT {
    private static final String SETTINGS = """
            jetstream { expose: ">" }
            authorization {
              timeout: 60
              users: [
                { user: root, password: pw }
                { user: modern, password: pw, permissions { publish: ["$JS.>", "secret", "native.>"], subscribe: ">"
                    channels { publish: "native.>", subscribe: "native.>" } } }
                { user: worker, password: pw, permissions { publish: ["$JS.>", "jobs"], subscribe: "_INBOX.>"
                    channels { subscribe: "jobs workers" } } }
                { user: ann, password: pw, permissions { publish: ["$JS.>", "mail"], subscribe: "_INBOX.>"
                    channels { publish: mail, subscribe: mail } } }
                { user: bob, password: pw, permissions { publish: "$JS.>", subscribe: "_INBOX.>", channels { subscribe: mail } } }
                { user: successor, password: pw, permissions { publish: "$JS.>", subscribe: "_INBOX.>"
                    channels { subscribe: mail, client_ids: ann } } }
                { user: classic, password: pw, permissions { publish { allow: ["_STAN.>", "_INBOX.>"], deny: "alarms" }
                    subscribe { deny: "salaries" } } }
                { user: viewer, password: pw, permissions { publish: ["$JS.API.CONSUMER.CREATE.VIEWED.>", "viewed.eu"]
                    channels { publish: "viewed.>", subscribe: "viewed.>" } } }
              ]
            }
            """;
    private static final String REFUSED = "permissions violation";

    private TestCluster cluster;
    private final Map<String, StanClients> users = new HashMap<>();

    @BeforeAll
    void start() throws IOException {
        cluster = TestCluster.startWith(SETTINGS, 1, List.of("dead_letters: [{ max_deliveries: 5 }]"));
    }

    @AfterEach
    void closeClients() throws InterruptedException {
        for (StanClients clients : users.values()) {
            clients.close();
        }
        users.clear();
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    private StanClients as(String user) {
        return users.computeIfAbsent(user, name -> new StanClients(cluster, name));
    }

    private StreamingConnection streaming(String user) throws Exception {
        return as(user).open(user, cluster.awaitLeader());
    }

    private Connection nats(String user) throws Exception {
        return as(user).nats(user, cluster.awaitLeader());
    }

    /** Returns the status or the body of the first answer. */
    private static String ask(Connection nats, String subject, String body) throws InterruptedException {
        io.nats.client.Subscription inbox = nats.subscribe(nats.createInbox());
        nats.publish(subject, inbox.getSubject(), JsonReply.quoted(body).getBytes(UTF_8));
        Message answer = inbox.nextMessage(TIMEOUT);
        return answer.isStatusMessage()
                ? answer.getStatus().getMessage().toLowerCase(Locale.ROOT)
                : new String(answer.getData(), UTF_8);
    }

    private static String api(Connection nats, String subject, String body) throws InterruptedException {
        return ask(nats, JetStreamClient.API + subject, body);
    }

    @Test
    void shouldKeepAUserWithoutPermissionForAChannelOutOfItsStream() throws Exception {
        ClusterTestBase.publish(streaming("root"), "secret", "text");
        Connection root = nats("root");
        api(root, "CONSUMER.CREATE.secret.C", "{'stream_name':'secret','config':{'durable_name':'C'}}");
        Connection modern = nats("modern");

        assertThat(List.of(
                        ask(modern, "secret", "forged"),
                        api(modern, "STREAM.MSG.GET.secret", "{'seq':1}"),
                        api(modern, "DIRECT.GET.secret", "{'seq':1}"),
                        api(modern, "CONSUMER.CREATE.secret", "{'stream_name':'secret','config':{}}"),
                        api(modern, "CONSUMER.MSG.NEXT.secret.C", ""),
                        api(modern, "CONSUMER.DELETE.secret.C", ""),
                        api(modern, "STREAM.MSG.DELETE.secret", "{'seq':1}"),
                        api(modern, "STREAM.PURGE.secret", ""),
                        api(modern, "STREAM.UPDATE.secret", "{'name':'secret','max_msgs':1}"),
                        api(modern, "STREAM.DELETE.secret", ""),
                        api(modern, "STREAM.CREATE.unborn", "{'name':'unborn'}"),
                        api(modern, "STREAM.CREATE.TRAP", "{'name':'TRAP','subjects':['future.>']}")))
                .allMatch(answer -> answer.contains(REFUSED));
        JsonReply.parse(api(root, "STREAM.INFO.secret", "")).has("'state':{'messages':1,'consumer_count':1}");
        JsonReply.parse(api(modern, "STREAM.CREATE.NATIVE", "{'name':'NATIVE','subjects':['native.>']}"))
                .succeeds();
        JsonReply.parse(ask(modern, "native.a", "own")).has("'seq':1");
        JsonReply.parse(api(modern, "STREAM.MSG.GET.NATIVE", "{'seq':1}")).succeeds();
        assertThat(api(modern, "STREAM.UPDATE.NATIVE", "{'name':'NATIVE','subjects':['native.>','future.*']}"))
                .contains(REFUSED);
    }

    @Test
    void shouldNotLetOtherStreamsOrConsumersReadOrWriteAChannel() throws Exception {
        Connection root = nats("root");
        ClusterTestBase.publish(streaming("root"), "guarded", "first");
        assertThat(api(root, "STREAM.CREATE.COPY", "{'name':'COPY','mirror':{'name':'guarded'}}"))
                .contains("as an origin");
        JsonReply.parse(api(
                        root,
                        "STREAM.CREATE.RELAY",
                        "{'name':'RELAY','subjects':['relay'],'republish':{'src':'relay','dest':'guarded'}}"))
                .succeeds();
        io.nats.client.Subscription seen = root.subscribe("guarded");
        JsonReply.parse(api(
                        root,
                        "CONSUMER.CREATE.RELAY",
                        "{'stream_name':'RELAY','config':{'deliver_subject':'guarded'}}"))
                .succeeds();

        ask(root, "relay", "forged");

        assertThat(seen.nextMessage(TIMEOUT)).isNotNull();
        assertThat(seen.nextMessage(TIMEOUT)).isNotNull();
        JsonReply.parse(ask(root, "guarded", "marker")).has("'seq':2");
    }

    @Test
    void shouldLetAUserOfOneQueueGroupPullOnlyThere() throws Exception {
        StreamingConnection root = streaming("root");
        for (String group : List.of("workers", "auditors")) {
            root.subscribe(
                            "jobs",
                            group,
                            new Received(),
                            ClusterTestBase.options().durableName("d").build())
                    .close();
        }
        ClusterTestBase.publish(root, "jobs", "job");
        Connection worker = nats("worker");

        assertThat(api(worker, "CONSUMER.MSG.NEXT.jobs.q:d:workers", "")).isEqualTo("job");
        assertThat(List.of(
                        api(worker, "CONSUMER.MSG.NEXT.jobs.q:d:auditors", ""),
                        api(worker, "CONSUMER.CREATE.jobs", "{'stream_name':'jobs','config':{'name':'q:d:auditors'}}"),
                        api(worker, "STREAM.MSG.GET.jobs", "{'seq':1}"),
                        ask(worker, "jobs", "forged")))
                .allMatch(answer -> answer.contains(REFUSED));
    }

    @Test
    void shouldKeepADurableForItsUser() throws Exception {
        StreamingConnection ann = streaming("ann");
        ann.subscribe(
                        "mail",
                        new Received(),
                        ClusterTestBase.options().durableName("d").build())
                .close();
        ClusterTestBase.publish(ann, "mail", "first", "second");
        Connection owner = nats("ann");
        Connection bob = nats("bob");
        String next = "CONSUMER.MSG.NEXT.mail.ann:d";

        assertThat(api(bob, next, "")).contains("another user");
        assertThat(api(owner, next, "")).isEqualTo("first");
        assertThat(List.of(
                        api(bob, next, ""),
                        api(bob, "CONSUMER.DELETE.mail.ann:d", ""),
                        api(
                                bob,
                                "CONSUMER.CREATE.mail.ann:d",
                                "{'stream_name':'mail','config':{'durable_name':'ann:d','ack_policy':'explicit'}}")))
                .allMatch(answer -> answer.contains("another user"));
        bob.publish("$JS.ACK.mail.ann:d.1.1.1.1.0", new byte[0]);
        JsonReply.parse(api(bob, "CONSUMER.INFO.mail.ann:d", "")).has("'num_ack_pending':1");
        assertThat(api(nats("successor"), next, "")).isEqualTo("second");
    }

    @Test
    void shouldApplyTheDenialOfASubjectToItsExposedChannel() throws Exception {
        StreamingConnection classic = streaming("classic");

        assertThatThrownBy(() -> ClusterTestBase.publish(classic, "alarms", "forged"))
                .hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> ClusterTestBase.publish(classic, "dead.alarms", "forged"))
                .hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> ClusterTestBase.subscribe(classic, "salaries", ClusterTestBase.options()))
                .hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> ClusterTestBase.subscribe(classic, "dead.salaries", ClusterTestBase.options()))
                .hasMessageContaining(REFUSED);
        Received other = ClusterTestBase.subscribe(classic, "other", ClusterTestBase.options());
        ClusterTestBase.publish(classic, "other", "allowed");
        other.awaitTexts("allowed");
    }

    @Test
    void shouldOpenAViewOnlyToUsersOfItsStream() throws Exception {
        api(nats("root"), "STREAM.CREATE.VIEWED", "{'name':'VIEWED','subjects':['viewed.>']}");
        StreamingConnection classic = streaming("classic");
        StreamingConnection viewer = streaming("viewer");

        assertThatThrownBy(() -> ClusterTestBase.subscribe(classic, "viewed.eu", ClusterTestBase.options()))
                .hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> ClusterTestBase.publish(classic, "viewed.eu", "forged"))
                .hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> ClusterTestBase.publish(viewer, "viewed.us", "forged"))
                .hasMessageContaining(REFUSED);
        Received viewed = ClusterTestBase.subscribe(viewer, "viewed.eu", ClusterTestBase.options());
        ClusterTestBase.publish(viewer, "viewed.eu", "allowed");
        viewed.awaitTexts("allowed");
    }
}

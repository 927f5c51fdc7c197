package io.stanchion.systemtests.security;

import static io.stanchion.systemtests.fixture.ClusterTestBase.options;
import static io.stanchion.systemtests.fixture.ClusterTestBase.publish;
import static io.stanchion.systemtests.fixture.ClusterTestBase.subscribe;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.nats.streaming.StreamingConnection;
import io.nats.streaming.SubscriptionOptions;
import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.CloseResponse;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.ConnectResponse;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.systemtests.fixture.Received;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restricted users use streaming as usual. A user who knows all their names can neither read nor disturb their sessions. */
@InSuite(Suite.SECURITY)
class RestrictedClientsIT {
    private static final String USERS = """
            authorization {
              timeout: 60
              users: [
                { user: root, password: pw }
                { user: shop, password: pw, permissions { channels { publish: ">", subscribe: [orders, jobs, rotated] } } }
                { user: shop2, password: pw, permissions { channels { subscribe: [jobs, rotated], client_ids: [shop2, rotating] } } }
                { user: legacy, password: pw, permissions { publish: ">", subscribe: ["_INBOX.>", "_STAN.>"] } }
                { user: mover, password: pw, permissions { subscribe: { deny: secret } } }
                { user: plain, password: pw, permissions { subscribe: { deny: secret } } }
                { user: reader, password: pw, permissions { channels { subscribe: [news, revocable] } } }
                { user: spy, password: pw
                  permissions { publish: ">", subscribe: ">", channels { publish: gossip, subscribe: { deny: orders } } } }
              ]
            }
            """;

    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = TestCluster.startWith(USERS, 3);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    private static SubscriptionOptions.Builder oneAtATime() {
        return options()
                .durableName("worker")
                .deliverAllAvailable()
                .manualAcks()
                .maxInFlight(1);
    }

    private static byte[] request(RawConnection client, String service, MessageLite request) throws IOException {
        client.subscribe("_INBOX.raw.response");
        client.publish("_STAN." + service + "." + cluster.clusterId(), "_INBOX.raw.response", request);
        return client.await("_INBOX.raw.response").bytes();
    }

    private static String connect(RawConnection client, String clientId) throws IOException {
        ConnectRequest connect = ConnectRequest.newBuilder()
                .setClientId(clientId)
                .setHeartbeatInbox("_INBOX.nobody")
                .build();
        return ConnectResponse.parseFrom(request(client, "discover", connect)).getError();
    }

    private static String subscribeRaw(RawConnection client, String clientId, String channel, String inbox)
            throws IOException {
        SubscriptionRequest subscribe = SubscriptionRequest.newBuilder()
                .setClientId(clientId)
                .setSubject(channel)
                .setInbox(inbox)
                .setMaxInFlight(10)
                .setAckWaitInSecs(300)
                .setStartPosition(StartPosition.First)
                .build();
        return SubscriptionResponse.parseFrom(request(client, "sub", subscribe)).getError();
    }

    /** Returns when every node has the subscriptions that the client has made so far. */
    private static void awaitInterest(RawConnection client) throws IOException {
        for (TestNode node : cluster.nodes()) {
            String marker = "marker." + node.id();
            client.subscribe(marker);
            try (RawConnection root = new RawConnection(node.clientPort(), "root")) {
                await().until(() -> root.publish(marker, "", "")
                        && client.messages().stream()
                                .anyMatch(message -> message.sid().equals(marker)));
            }
        }
    }

    @Test
    void shouldKeepASessionFromAUserWhoKnowsAllItsNames() throws Exception {
        TestNode node = cluster.awaitFollower();
        try (StanClients victims = new StanClients(cluster, "legacy");
                RawConnection root = new RawConnection(node.clientPort(), "root");
                RawConnection spy = new RawConnection(node.clientPort(), "spy");
                RawConnection remoteSpy =
                        new RawConnection(cluster.awaitLeader().clientPort(), "spy")) {
            String requests = "_STAN.sub." + cluster.clusterId();
            root.subscribe(requests);
            root.subscribe("_INBOX.stan-ack-it-cluster.*");
            StreamingConnection session = victims.open("victim", node);
            Received received = subscribe(session, "orders", oneAtATime());
            String inbox =
                    SubscriptionRequest.parseFrom(root.await(requests).bytes()).getInbox();
            spy.subscribe(inbox);
            remoteSpy.subscribe("_STAN.>");
            remoteSpy.subscribe("_INBOX.>");
            awaitInterest(remoteSpy);

            MsgProto forged = MsgProto.newBuilder()
                    .setSubject("orders")
                    .setSequence(1)
                    .setData(ByteString.copyFromUtf8("forged"))
                    .build();
            spy.publish(inbox, "", forged);
            spy.await(inbox);
            remoteSpy.await(inbox);
            publish(session, "gossip", "rumour");
            sendRequestsAgainstTheVictim(spy, inbox);

            publish(session, "orders", "1", "2", "3");
            received.awaitTexts("1");
            received.all().get(0).ack();
            received.awaitTexts("1", "2");
            String ackInbox = root.messages().stream()
                    .map(RawConnection.Received::subject)
                    .filter(subject -> subject.contains("stan-ack"))
                    .findFirst()
                    .orElseThrow();
            spy.publish(
                    ackInbox,
                    "",
                    Ack.newBuilder().setSubject("orders").setSequence(2).build());
            session.close();
            subscribe(victims.open("victim", node), "orders", oneAtATime()).awaitTexts("2");

            assertThat(spy.messages()).isEmpty();
            assertThat(remoteSpy.messages())
                    .noneMatch(message -> message.payload().contains("orders")
                            && !message.payload().contains("gossip"));
        }
    }

    private static void sendRequestsAgainstTheVictim(RawConnection spy, String inbox) throws IOException {
        assertThat(connect(spy, "spy")).isEmpty();
        assertThat(subscribeRaw(spy, "spy", "gossip", inbox)).isEmpty();
        assertThat(MsgProto.parseFrom(spy.await(inbox).bytes()).getSubject()).isEqualTo("gossip");
        assertThat(subscribeRaw(spy, "victim", "gossip", inbox)).contains("permissions violation");
        assertThat(subscribeRaw(spy, "spy", "orders", "_INBOX.mine")).contains("permissions violation");
        assertThat(subscribeRaw(spy, "spy", "dead.orders", "_INBOX.mine")).contains("permissions violation");
        CloseRequest close = CloseRequest.newBuilder().setClientId("victim").build();
        assertThat(CloseResponse.parseFrom(request(spy, "close", close)).getError())
                .contains("permissions violation");
    }

    /** The second connection stands for a reconnect: it has not sent a streaming request, nor received a message of the service. */
    @ParameterizedTest
    @CsvSource({
        "default, _INBOX.hb, _INBOX.ping, _INBOX.mux",
        "acks, _INBOX.hb, _STAN.acks.x, _INBOX.mux",
        "java, j.Zr8kQ2mVb7LwT0aHcN4yX1, j.Zr8kQ2mVb7LwT0aHcN4yX2, j.Zr8kQ2mVb7LwT0aHcN4yX3",
        "go, _INBOX.hb, _INBOX.ping, g.Zr8kQ2mVb7LwT0aHcN4yX3",
        "python, 9f3a1c07be5d42e8a6b1f0, 77c1d09e3b2a4f6c8d5e01, _INBOX.mux",
    })
    void shouldPassOnlyRequestedRepliesOfOtherUsersToTheInboxesOfAStreamingUser(
            String clientId, String heartbeats, String inbox, String responses) throws Exception {
        TestNode node = cluster.awaitFollower();
        try (RawConnection first = new RawConnection(node.clientPort(), "mover");
                RawConnection victim = new RawConnection(node.clientPort(), "mover");
                RawConnection spy = new RawConnection(cluster.awaitLeader().clientPort(), "spy");
                RawConnection colleague =
                        new RawConnection(cluster.awaitLeader().clientPort(), "mover")) {
            ConnectRequest connect = ConnectRequest.newBuilder()
                    .setClientId(clientId)
                    .setHeartbeatInbox(heartbeats)
                    .build();
            first.subscribe(responses + ".0");
            first.publish("_STAN.discover." + cluster.clusterId(), responses + ".0", connect);
            first.await(responses + ".0");
            victim.subscribe(inbox);
            victim.subscribe(responses + ".*");
            victim.publish("service", responses + ".1", "request");
            awaitInterest(victim);

            spy.publish(inbox, "", "forged");
            spy.publish(responses + ".2", "", "forged");
            spy.publish(responses + ".1", "", "reply");
            victim.await(responses + ".1");
            colleague.publish(inbox, "", "of the same user");

            assertThat(victim.await(inbox).payload()).isEqualTo("of the same user");
            assertThat(victim.messages()).noneMatch(message -> message.payload().equals("forged"));
        }
    }

    @Test
    void shouldPassEverythingToTheInboxesOfAUserUntilItUsesStreaming() throws Exception {
        int port = cluster.awaitLeader().clientPort();
        try (RawConnection user = new RawConnection(port, "plain");
                RawConnection spy = new RawConnection(port, "spy")) {
            user.subscribe("_INBOX.plain.*");
            spy.publish("_INBOX.plain.1", "", "");
            user.await("_INBOX.plain.1");
            user.publish("service", "_INBOX.plain.2", "");

            user.publish("_STAN.discover." + cluster.clusterId(), "_INBOX.elsewhere", "no session");
            spy.publish("_INBOX.plain.1", "", "");
            spy.publish("_INBOX.plain.2", "", "");

            user.await("_INBOX.plain.2");
            assertThat(user.messages()).isEmpty();
        }
    }

    /** The requester has channel permissions, so it counts as a streaming user. */
    @Test
    void shouldPassALateReplyToABusyConnectionThatUsesOnlyPlainNats() throws Exception {
        int port = cluster.awaitLeader().clientPort();
        try (RawConnection requester = new RawConnection(port, "spy");
                RawConnection responder = new RawConnection(port, "plain")) {
            requester.subscribe("_INBOX.busy.*");
            requester.subscribe("_INBOX.deliveries");
            for (int i = 0; i < 70; i++) {
                requester.publish("service", "_INBOX.busy." + i, "");
                responder.publish("_INBOX.busy." + i, "", "");
                requester.await("_INBOX.busy." + i);
            }

            responder.publish("_INBOX.deliveries", "", "forged");
            responder.publish("_INBOX.busy.0", "", "late");
            assertThat(requester.await("_INBOX.busy.0").payload()).isEqualTo("late");

            requester.publish("service", "_INBOX.busy.last", "");
            requester.publish("_STAN.discover." + cluster.clusterId(), "_INBOX.elsewhere", "no session");
            responder.publish("_INBOX.busy.1", "", "forged");
            responder.publish("_INBOX.busy.last", "", "");
            requester.await("_INBOX.busy.last");
            assertThat(requester.messages()).isEmpty();
            assertThat(cluster.nodes())
                    .flatMap(TestNode::metrics)
                    .anyMatch(line -> line.contains("forgotten_requests") && !line.endsWith(" 0.0"));
        }
    }

    /** With a backlog and a small window, messages come from the prefetch buffer of the subscriber's node. */
    @Test
    void shouldKeepPrefetchedMessagesAndPagesFromAListenerAtTheSameNode() throws Exception {
        TestNode node = cluster.awaitFollower();
        try (StanClients shops = new StanClients(cluster, "shop");
                StanClients readers = new StanClients(cluster, "reader");
                RawConnection spy = new RawConnection(node.clientPort(), "spy")) {
            spy.subscribe(">");
            publish(shops.open("editor", node), "news", "1", "2", "3", "4", "5", "6");
            StreamingConnection session = readers.open("reader", node);

            subscribe(session, "news", options().deliverAllAvailable().maxInFlight(1))
                    .awaitCount(6);
            subscribe(session, "news", options().deliverAllAvailable()).awaitCount(6);

            assertThat(spy.messages()).noneMatch(message -> message.payload().contains("news"));
        }
    }

    @Test
    void shouldCloseASubscriptionThatIsNoLongerAllowedAndKeepItsPosition() throws Exception {
        TestNode node = cluster.awaitFollower();
        try (StanClients shops = new StanClients(cluster, "shop");
                StanClients readers = new StanClients(cluster, "reader")) {
            StreamingConnection publisher = shops.open("publisher", node);
            StreamingConnection session = readers.open("revoked", node);
            Received received = subscribe(session, "revocable", oneAtATime());
            publish(publisher, "revocable", "1");
            received.awaitTexts("1");
            received.ackAll();

            node.reload(text -> text.replace("news, revocable", "news, other"));
            session.getNatsConnection().flush(TIMEOUT);
            publish(publisher, "revocable", "2");
            await().until(() -> node.page("/streaming/channelsz?channel=revocable&subs=1")
                    .at("/subscriptions/0/is_offline")
                    .asBoolean());
            session.getNatsConnection().flush(TIMEOUT);
            assertThat(received.texts()).containsExactly("1");

            node.reload(text -> text.replace("news, other", "news, revocable"));
            session.getNatsConnection().flush(TIMEOUT);
            subscribe(session, "revocable", oneAtATime()).awaitTexts("2");
        }
    }

    @Test
    void shouldLetANewUserTakeOverADeadSessionOnlyWithItsClientId() throws Exception {
        TestNode node = cluster.awaitFollower();
        try (StanClients shops = new StanClients(cluster, "shop");
                StanClients successors = new StanClients(cluster, "shop2");
                RawConnection spy = new RawConnection(node.clientPort(), "spy")) {
            StreamingConnection old = shops.open("rotating", cluster.awaitLeader());
            publish(old, "rotated", "1");
            subscribe(old, "rotated", oneAtATime()).awaitTexts("1");

            old.getNatsConnection().close();
            assertThat(connect(spy, "rotating")).contains("already registered");
            subscribe(successors.open("rotating", node), "rotated", oneAtATime())
                    .awaitTexts("1");
        }
    }

    @Test
    void shouldKeepAnOfflineDurableFromAnotherUserWithItsClientId() throws Exception {
        TestNode node = cluster.awaitFollower();
        try (StanClients shops = new StanClients(cluster, "shop");
                StanClients spies = new StanClients(cluster, "spy")) {
            StreamingConnection owner = shops.open("absent", node);
            subscribe(owner, "rotated", oneAtATime());
            owner.close();
            StreamingConnection spy = spies.open("absent", node);

            assertThatThrownBy(() -> subscribe(spy, "rotated", oneAtATime()))
                    .hasMessageContaining("permissions violation");
        }
    }

    @Test
    void shouldKeepTheSessionOfARestrictedUserWhoseNodeWasTheLeaderAndDies() throws Exception {
        try (TestCluster failing = TestCluster.startWith(USERS, 3);
                StanClients shops = new StanClients(failing, "shop")) {
            TestNode leader = failing.awaitLeader();
            StreamingConnection session = shops.open("mover", leader, options -> options.pubAckWait(TIMEOUT));
            Received received = subscribe(session, "orders", options().maxInFlight(1));

            leader.stopAbruptly();
            StanClients.awaitReconnect(session, leader);
            publish(session, "orders", "1", "2", "3");

            await().until(() -> received.texts().containsAll(List.of("1", "2", "3")));
        }
    }

    /** The heartbeat must be answered within half a second. */
    @Test
    void shouldTakeTheHeartbeatAnswerOfARestrictedUserAtAnotherNode() throws Exception {
        try (StanClients shops = new StanClients(cluster, "shop")) {
            shops.open("alive", cluster.awaitLeader());

            assertThatThrownBy(() -> shops.open("alive", cluster.awaitFollower()))
                    .hasMessageContaining("already registered");
        }
    }

    @Test
    void shouldShareAQueueGroupAmongUsers() throws Exception {
        try (StanClients shops = new StanClients(cluster, "shop");
                StanClients others = new StanClients(cluster, "shop2")) {
            StreamingConnection session = shops.open("shop", cluster.awaitLeader());
            Received first = new Received();
            Received second = new Received();
            SubscriptionOptions one = options().manualAcks().maxInFlight(1).build();
            session.subscribe("jobs", "workers", first, one);
            others.open("shop2", cluster.awaitFollower()).subscribe("jobs", "workers", second, one);

            publish(session, "jobs", "1", "2");

            await().until(() -> first.count() > 0 && second.count() > 0);
        }
    }

    @Test
    void shouldAnswerASystemRequestOfARestrictedUserAtAWildcardInbox() throws Exception {
        try (RawConnection user = new RawConnection(cluster.awaitLeader().clientPort(), "legacy")) {
            user.subscribe("_INBOX.>");
            user.publish("$SYS.REQ.USER.INFO", "_INBOX.info", "");

            assertThat(user.await("_INBOX.info").payload()).contains("\"user\":\"legacy\"");
        }
    }
}

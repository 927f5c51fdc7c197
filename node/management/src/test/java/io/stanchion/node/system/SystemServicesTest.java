package io.stanchion.node.system;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.monitor.MonitorEndpoints;
import io.stanchion.node.monitor.NodeInfo;
import io.stanchion.node.monitor.PopulatedNode;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What clients of each account can ask a node, and what they hear from it. */
class SystemServicesTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SECRET = "s3cret";
    private static final User OPERATOR =
            User.withPassword("admin", Password.of(SECRET)).in("$SYS");
    private static final User RESTRICTED = new User(
            "app",
            Password.of(SECRET),
            null,
            new Permissions(
                    new SubjectRules(
                            List.of(
                                    SubjectRules.Entry.parse("orders.>"),
                                    SubjectRules.Entry.parse("$SYS.REQ.USER.INFO")),
                            List.of()),
                    new SubjectRules(List.of(SubjectRules.Entry.parse("_INBOX.>")), List.of()),
                    0,
                    0),
            Set.of());
    private static final User OTHER =
            User.withPassword("other", Password.of(SECRET)).in("OTHER");

    private final Accounts accounts = new Accounts();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<String> reloads = new ArrayList<>();
    private String reloadProblem = "";
    private NatsServer gateway;
    private SystemServices services;

    @BeforeEach
    void start() throws IOException {
        serve(OPERATOR, RESTRICTED, OTHER);
    }

    private void serve(User... users) throws IOException {
        Authenticator authenticator =
                users.length == 0 ? Authenticator.OPEN : new Authenticator(List.of(users), "", TIMEOUT_MILLIS);
        gateway = open(NatsServer.start(
                GatewayConfig.builder()
                        .address("127.0.0.1", -1)
                        .authenticator(authenticator)
                        .build(),
                accounts,
                () -> false,
                () -> true));
        NodeInfo nodeInfo = new NodeInfo(
                new NodeInfo.Names(gateway.serverId(), "a", "S", "orders", "a"),
                "0.1.0",
                "2.10.29",
                new NodeInfo.Address("127.0.0.1", gateway.port()),
                "RAFT_FILE",
                true,
                1_000,
                Instant.now(),
                MemoryPlan.ofWholeHeap());
        PopulatedNode node = new PopulatedNode(gateway);
        NodeInfo.Monitor monitor = new NodeInfo.Monitor(new NodeInfo.Address("127.0.0.1", 0), false, "");
        services = open(new SystemServices(
                nodeInfo, node, new MonitorEndpoints(nodeInfo, monitor, node, Clock.systemUTC()), Clock.systemUTC()));
        ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
        opened.push(timers::shutdownNow);
        services.start(this::reload, timers);
        gateway.setConnectionListener(services.clientEvents());
    }

    private String reload() {
        reloads.add("reload");
        return reloadProblem;
    }

    private <T extends AutoCloseable> T open(T part) {
        opened.push(part);
        return part;
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private Connection connect(User user) throws IOException, InterruptedException {
        Options.Builder options = new Options.Builder()
                .connectionTimeout(TIMEOUT)
                .server("nats://127.0.0.1:" + gateway.port())
                .connectionName("client of " + user.name())
                .reportNoResponders()
                .noReconnect();
        return open(Nats.connect(options.userInfo(user.name(), SECRET).build()));
    }

    private static JsonNode ask(Connection client, String subject, String body) throws Exception {
        Message answer = client.request(subject, body.getBytes(StandardCharsets.UTF_8), TIMEOUT);
        return read(Objects.requireNonNull(answer, "no answer to " + subject));
    }

    private static JsonNode read(Message message) throws IOException {
        return JSON.readTree(message.getData());
    }

    private String here(String kind) {
        return "$SYS.REQ.SERVER." + gateway.serverId() + "." + kind;
    }

    @Test
    void shouldSayWhichServersThereAreWhenAnOperatorPings() throws Exception {
        JsonNode answer = ask(connect(OPERATOR), "$SYS.REQ.SERVER.PING", "");

        assertThat(answer.at("/server/id").asText()).isEqualTo(gateway.serverId());
        assertThat(answer.at("/server/name").asText()).isEqualTo("a");
        assertThat(answer.at("/server/cluster").asText()).isEqualTo("orders");
        assertThat(answer.at("/statsz/connections").asInt()).isEqualTo(1);
        assertThat(answer.at("/statsz/active_servers").asInt()).isPositive();
    }

    @Test
    void shouldAnswerWithThePagesOfMonitoring() throws Exception {
        Connection operator = connect(OPERATOR);
        Connection client = connect(OTHER);
        client.subscribe("prices");
        client.flush(TIMEOUT);

        String options = "{\"auth\": true, \"subscriptions\": true, \"acc\": \"OTHER\", \"state\": 2, \"sort\": \"\"}";
        JsonNode answer = ask(operator, "$SYS.REQ.SERVER.PING.CONNZ", options);

        assertThat(answer.at("/server/id").asText()).isEqualTo(gateway.serverId());
        assertThat(answer.at("/data/num_connections").asInt()).isEqualTo(1);
        assertThat(answer.at("/data/connections/0/authorized_user").asText()).isEqualTo("other");
        assertThat(answer.at("/data/connections/0/subscriptions_list").toString())
                .contains("\"prices\"");
        assertThat(ask(operator, here("VARZ"), "{}").at("/data/server_id").asText())
                .isEqualTo(gateway.serverId());
        JsonNode health = ask(operator, here("HEALTHZ"), "").at("/data");
        assertThat(health.at("/status_code").asInt()).isEqualTo(503);
        assertThat(health.at("/error").asText()).isEqualTo("no leader");
    }

    @Test
    void shouldSayWhatIsWrongWithARequest() throws Exception {
        Connection operator = connect(OPERATOR);

        assertThat(ask(operator, here("CONNZ"), "{\"sort\": \"size\"}")
                        .at("/error/description")
                        .asText())
                .isEqualTo("invalid sorting option: size");
        assertThat(ask(operator, here("VARZ"), "{").at("/error/code").asInt()).isEqualTo(400);
        assertThat(ask(operator, here("PROFILEZ"), "").at("/error/description").asText())
                .isEqualTo("this server does not know the request PROFILEZ");
    }

    @Test
    void shouldAnswerAboutOneAccount() throws Exception {
        Connection operator = connect(OPERATOR);
        Connection client = connect(OTHER);
        client.publish("prices", new byte[5]);
        client.flush(TIMEOUT);

        JsonNode statistics = ask(operator, "$SYS.REQ.ACCOUNT.OTHER.STATZ", "").at("/data/account_statz");
        assertThat(statistics).hasSize(1);
        assertThat(statistics.at("/0/acc").asText()).isEqualTo("OTHER");
        assertThat(statistics.at("/0/conns").asInt()).isEqualTo(1);
        assertThat(statistics.at("/0/received/bytes").asInt()).isEqualTo(5);
        assertThat(ask(operator, "$SYS.REQ.ACCOUNT.PING.STATZ", "").at("/data/account_statz"))
                .hasSize(2);
        assertThat(ask(operator, "$SYS.REQ.ACCOUNT.OTHER.INFO", "")
                        .at("/data/client_connections")
                        .asInt())
                .isEqualTo(1);
        assertThat(ask(operator, "$SYS.REQ.ACCOUNT.OTHER.CONNS", "")
                        .at("/total_conns")
                        .asInt())
                .isEqualTo(1);
    }

    @Test
    void shouldTellEachClientWhoItIsAndWhatItMayDo() throws Exception {
        JsonNode restricted = ask(connect(RESTRICTED), "$SYS.REQ.USER.INFO", "").at("/data");
        assertThat(restricted.at("/user").asText()).isEqualTo("app");
        assertThat(restricted.at("/account").asText()).isEqualTo("$G");
        assertThat(restricted.at("/permissions/publish/allow/0").asText()).isEqualTo("orders.>");
        assertThat(restricted.at("/permissions/publish").has("deny")).isFalse();

        JsonNode operator = ask(connect(OPERATOR), "$SYS.REQ.USER.INFO", "").at("/data");
        assertThat(operator.at("/account").asText()).isEqualTo("$SYS");
        assertThat(operator.has("permissions")).isFalse();
    }

    @Test
    void shouldShowOtherClientsTheirOwnAccountOnly() throws Exception {
        connect(OPERATOR);
        Connection other = connect(OTHER);

        for (String subject : List.of("$SYS.REQ.SERVER.PING.CONNZ", "$SYS.REQ.ACCOUNT.PING.CONNZ")) {
            JsonNode connections = ask(other, subject, "{\"acc\": \"$SYS\"}").at("/data/connections");
            assertThat(connections).hasSize(1);
            assertThat(connections.at("/0/name").asText()).isEqualTo("client of other");
        }
        JsonNode statistics = ask(other, "$SYS.REQ.ACCOUNT.PING.STATZ", "{\"account\": \"$SYS\"}");
        assertThat(statistics.at("/data/account_statz")).hasSize(1);
        assertThat(statistics.at("/data/account_statz/0/acc").asText()).isEqualTo("OTHER");
    }

    /** Who knows the heartbeat inbox of a streaming client can pass for that client. */
    @Test
    void shouldHideTheInboxesOfClientsWhileSomebodyIsRestricted() throws Exception {
        Connection other = connect(OTHER);
        other.subscribe("_INBOX.secret");
        other.subscribe("prices");

        for (String option : List.of("subscriptions", "subscriptions_detail")) {
            String answer = ask(other, "$SYS.REQ.SERVER.PING.CONNZ", "{\"" + option + "\": true}")
                    .toString();
            assertThat(answer).contains("_INBOX.hidden", "prices").doesNotContain("_INBOX.secret");
        }
    }

    @Test
    void shouldNotServeOthersWhereOperatorsAreServed() throws Exception {
        Connection other = connect(OTHER);

        for (String subject :
                List.of("$SYS.REQ.SERVER.PING", here("KICK"), here("VARZ"), "$SYS.REQ.ACCOUNT.OTHER.INFO")) {
            assertThat(hasNoResponders(other, subject)).as(subject).isTrue();
        }
    }

    @Test
    void shouldTellClientsOnlyWhoTheyAreWhenThereIsNoOperator() throws Exception {
        stop();
        serve();
        Connection client = open(Nats.connect(new Options.Builder()
                .connectionTimeout(TIMEOUT)
                .server("nats://127.0.0.1:" + gateway.port())
                .reportNoResponders()
                .build()));

        for (String subject : List.of(
                "$SYS.REQ.SERVER.PING",
                "$SYS.REQ.SERVER.PING.CONNZ",
                "$SYS.REQ.ACCOUNT.PING.STATZ",
                here("KICK"),
                here("RELOAD"))) {
            assertThat(hasNoResponders(client, subject)).as(subject).isTrue();
        }
        assertThat(ask(client, "$SYS.REQ.USER.INFO", "").at("/data/account").asText())
                .isEqualTo("$G");
    }

    private static boolean hasNoResponders(Connection client, String subject) throws Exception {
        Subscription inbox = client.subscribe(client.createInbox());
        client.publish(subject, inbox.getSubject(), new byte[0]);
        Message status = Objects.requireNonNull(inbox.nextMessage(TIMEOUT), "neither an answer nor a status");
        return status.isStatusMessage() && status.getStatus().getCode() == 503;
    }

    /** An answer that is sent to the subject of another request must not become that request. */
    @Test
    void shouldIgnoreRequestsThatNoClientHasSent() {
        Subject inbox = Subject.of("_INBOX.x");
        boolean isTaken = accounts.system()
                .router()
                .publish(new io.stanchion.gateway.core.Message(
                        Subject.of(here("RELOAD")), inbox, 0, Unpooled.EMPTY_BUFFER));

        assertThat(isTaken).isFalse();
    }

    @Test
    void shouldIgnoreAPrivateReplyAndARestrictedRequestWhoseAnswerWouldBeARequest() {
        assertThat(takesPing("_INBOX.x", null)).isTrue();
        assertThat(takesPing("_INBOX.x", AuthorizedRecipient.ofJetStream(new Login("app", true), true)))
                .isFalse();
        assertThat(takesPing("$JS.hub.API.STREAM.PURGE.S", null)).isFalse();
    }

    private boolean takesPing(String reply, AuthorizedRecipient recipient) {
        return accounts.system()
                .router()
                .publish(new io.stanchion.gateway.core.Message(
                        Subject.of("$SYS.REQ.SERVER.PING"),
                        Subject.of(reply),
                        0,
                        Unpooled.EMPTY_BUFFER,
                        null,
                        PublishingClient.remote("app", true),
                        recipient));
    }

    @Test
    void shouldKeepUserInfoFromOtherUsersIfTheClientMayNotPublishToItsReplySubject() throws Exception {
        CompletableFuture<Boolean> isPrivate = new CompletableFuture<>();
        open(accounts.global()
                .router()
                .subscribe(
                        Subject.of("salaries"),
                        null,
                        SubscriptionScope.CLUSTER,
                        answer -> isPrivate.complete(answer.isPrivate())));

        connect(RESTRICTED).publish("$SYS.REQ.USER.INFO", "salaries", new byte[0]);

        assertThat(isPrivate).succeedsWithin(TIMEOUT).isEqualTo(true);
    }

    @Test
    void shouldDisconnectAClient() throws Exception {
        Connection operator = connect(OPERATOR);
        Connection other = connect(OTHER);
        int id = other.getServerInfo().getClientId();

        assertThat(ask(operator, here("KICK"), "{\"cid\": " + id + "}").has("error"))
                .isFalse();

        await().until(() -> other.getStatus() == Connection.Status.CLOSED);
        JsonNode closed = ask(operator, here("CONNZ"), "{\"state\": 1, \"cid\": " + id + "}");
        assertThat(closed.at("/data/connections/0/reason").asText()).isEqualTo("Kicked");
        assertThat(ask(operator, here("KICK"), "{\"cid\": 999}")
                        .at("/error/description")
                        .asText())
                .isEqualTo("no such client or leafnode id");
    }

    @Test
    void shouldReloadTheConfigurationAndSayWhyNot() throws Exception {
        Connection operator = connect(OPERATOR);

        assertThat(ask(operator, here("RELOAD"), "").has("error")).isFalse();
        reloadProblem = "line 3: unknown key";
        assertThat(ask(operator, here("RELOAD"), "").at("/error/description").asText())
                .isEqualTo("line 3: unknown key");
        assertThat(reloads).hasSize(2);
    }

    @Test
    void shouldReportClientsThatComeAndGoAndThoseThatMayNot() throws Exception {
        Connection operator = connect(OPERATOR);
        Subscription comes = operator.subscribe("$SYS.ACCOUNT.*.CONNECT");
        Subscription goes = operator.subscribe("$SYS.ACCOUNT.*.DISCONNECT");
        Subscription refused = operator.subscribe("$SYS.SERVER.*.CLIENT.AUTH.ERR");
        Subscription counted = operator.subscribe("$SYS.ACCOUNT.OTHER.SERVER.CONNS");
        operator.flush(TIMEOUT);

        connect(OTHER).close();

        JsonNode event = next(comes);
        assertThat(event.at("/type").asText()).isEqualTo("io.nats.server.advisory.v1.client_connect");
        assertThat(event.at("/server/id").asText()).isEqualTo(gateway.serverId());
        assertThat(event.at("/client/acc").asText()).isEqualTo("OTHER");
        assertThat(event.at("/client/user").asText()).isEqualTo("other");
        assertThat(event.at("/client/name").asText()).isEqualTo("client of other");
        assertThat(next(goes).at("/reason").asText()).isEqualTo("Client Closed");
        assertThat(next(counted).at("/acc").asText()).isEqualTo("OTHER");

        try (Socket wrong = new Socket(InetAddress.getLoopbackAddress(), gateway.port())) {
            String login = "CONNECT {\"user\":\"mallory\",\"pass\":\"guess\"}\r\n";
            wrong.getOutputStream().write(login.getBytes(StandardCharsets.US_ASCII));
            assertThat(next(refused).at("/client/user").asText()).isEqualTo("mallory");
        }
    }

    private static JsonNode next(Subscription events) throws Exception {
        return read(Objects.requireNonNull(events.nextMessage(TIMEOUT), () -> "no event " + events.getSubject()));
    }
}

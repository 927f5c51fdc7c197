package io.stanchion.gateway.net;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.AccountLimitsAndImports.Limits;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.Import.Responses;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What clients of one account get from another one. The lines are those of nats-server 2.15. */
class GatewayAccountsTest {
    private static final String INFO_OF_SHOP = "Nats-Request-Info: {\"acc\":\"SHOP\"";

    private final List<RawClient> clients = new ArrayList<>();
    private NatsServer server;

    @BeforeEach
    void start() throws IOException {
        List<User> users = Stream.of("SHOP", "NEWS")
                .map(account -> User.withPassword(account, Password.of("pw")).in(account))
                .toList();
        server = NatsServer.start(
                GatewayConfig.builder()
                        .address("127.0.0.1", 0)
                        .threads(2)
                        .authenticator(new Authenticator(users, "", TIMEOUT_MILLIS))
                        .build(),
                new Accounts(),
                () -> false,
                () -> true);
    }

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        server.close();
    }

    private RawClient login(String account) throws IOException {
        RawClient client = new RawClient(server.port());
        clients.add(client);
        client.say("CONNECT {\"verbose\":false,\"pedantic\":false,\"headers\":true,\"no_responders\":true,\"user\":\""
                + account + "\",\"pass\":\"pw\"}\r\nPING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG");
        return client;
    }

    private static void say(RawClient client, String operations) throws IOException {
        client.say(operations + "PING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG");
    }

    private void shopImports(Kind kind, String subject, String local, Responses responses) {
        Import definition = new Import(kind, "NEWS", SubjectMapping.of(subject, local), responses);
        server.change("SHOP", new AccountLimitsAndImports(Limits.NONE, List.of(definition)));
    }

    private static List<String> read(RawClient client, int lines) throws IOException {
        List<String> found = new ArrayList<>();
        for (int i = 0; i < lines; i++) {
            found.add(client.readLine());
        }
        return found;
    }

    @Test
    void shouldBringMessagesOfAnotherAccountUnderTheImportedSubject() throws Exception {
        shopImports(Kind.STREAM, "news.*", "from.news.*", Responses.DEFAULT);
        RawClient shop = login("SHOP");
        RawClient news = login("NEWS");
        say(shop, "SUB from.news.sport 1\r\nSUB from.> 2\r\nSUB news.sport 3\r\nSUB from.news.* q 4\r\n");

        say(news, "PUB news.sport re 2\r\nhi\r\nPUB news.culture 1\r\nx\r\n");

        assertThat(read(shop, 10))
                .containsExactlyInAnyOrder(
                        "MSG from.news.sport 1 re 2",
                        "hi",
                        "MSG from.news.sport 2 re 2",
                        "hi",
                        "MSG from.news.sport 4 re 2",
                        "hi",
                        "MSG from.news.culture 2 1",
                        "x",
                        "MSG from.news.culture 4 1",
                        "x");
    }

    private static String numbered(String operation, int count) {
        return IntStream.range(0, count).mapToObj(operation::formatted).collect(Collectors.joining());
    }

    @Test
    void shouldLimitTheQueueGroupsOfAnImportButNotTheirMembers() throws Exception {
        shopImports(Kind.STREAM, "news", "a", Responses.DEFAULT);
        RawClient shop = login("SHOP");
        say(shop, numbered("SUB a g%1$d %1$d\r\n", 2048) + "SUB a g0 member\r\nSUB b further own\r\n");

        shop.say("SUB a further x\r\n");

        assertThat(shop.readLine()).isEqualTo("-ERR 'maximum subscriptions exceeded'");
        say(shop, "UNSUB 1\r\nSUB a further x\r\n");
    }

    @Test
    void shouldDisconnectAClientThatSubscribesToAnImportTooOftenOnProbation() throws Exception {
        shopImports(Kind.STREAM, "news", "a", Responses.DEFAULT);
        RawClient shop = login("SHOP");
        say(shop, numbered("SUB a earlier%d\r\n", 600));
        server.accounts().named("SHOP").importProbation().begin();

        shop.say(numbered("SUB a %d\r\n", 513));

        await().until(() -> server.accounts().named("SHOP").clients() == 0);
    }

    /** Subscriptions from before the reload get the imports too. */
    @Test
    void shouldFollowWhenTheImportsChange() throws Exception {
        RawClient shop = login("SHOP");
        RawClient news = login("NEWS");
        say(shop, "SUB a 1\r\n");
        shopImports(Kind.STREAM, "news", "a", Responses.DEFAULT);
        Router exporter = server.accounts().named("NEWS").router();
        await().until(() -> exporter.hasInterest(Subject.of("news")));
        say(news, "PUB news 1\r\n1\r\n");
        assertThat(read(shop, 2)).containsExactly("MSG a 1 1", "1");

        server.change("SHOP", AccountLimitsAndImports.NONE);
        await().until(() -> !exporter.hasInterest(Subject.of("news")));
        say(news, "PUB news 1\r\n2\r\n");
        say(shop, "");
    }

    @Test
    void shouldBringARequestToAnotherAccountAndItsAnswerBack() throws Exception {
        shopImports(Kind.SERVICE, "ask.*", "news.$1", Responses.DEFAULT);
        RawClient shop = login("SHOP");
        RawClient news = login("NEWS");
        say(news, "SUB ask.> 7\r\n");
        say(shop, "SUB in.* 1\r\n");

        say(shop, "PUB news.price in.1 2\r\n??\r\n");

        String[] asked = news.readLine().split(" ", -1);
        assertThat(asked).startsWith("HMSG", "ask.price", "7").hasSize(6);
        assertThat(asked[3]).startsWith("_R_.");
        assertThat(news.readLine()).isEqualTo("NATS/1.0");
        assertThat(news.readLine()).startsWith(INFO_OF_SHOP);
        assertThat(read(news, 2)).containsExactly("", "??");

        say(news, "PUB " + asked[3] + " 1\r\n!\r\nPUB " + asked[3] + " 5\r\nagain\r\n");
        assertThat(read(shop, 2)).containsExactly("MSG in.1 1 1", "!");
        say(shop, "");
    }

    @Test
    void shouldForwardSeveralRepliesIfTheServiceMaySendThem() throws Exception {
        shopImports(Kind.SERVICE, "ask", "ask", new Responses(false, 60_000, true));
        RawClient shop = login("SHOP");
        RawClient news = login("NEWS");
        say(news, "SUB ask 7\r\n");
        say(shop, "SUB in 1\r\n");
        say(shop, "HPUB ask in 45 45\r\nNATS/1.0\r\nA: b\r\nnats-request-info: forged\r\n\r\n\r\n");

        String reply = news.readLine().split(" ", -1)[2 + 1];
        assertThat(read(news, 2)).containsExactly("NATS/1.0", "A: b");
        assertThat(news.readLine())
                .contains("\"acc\":\"SHOP\",\"user\":\"SHOP\"")
                .contains("\"kind\":\"Client\"");
        assertThat(read(news, 2)).containsExactly("", "");
        say(
                news,
                "PUB " + reply + " 1\r\n1\r\nPUB " + reply + " 1\r\n2\r\nPUB " + reply + " 0\r\n\r\nPUB " + reply
                        + " 1\r\n3\r\n");
        assertThat(read(shop, 6)).containsExactly("MSG in 1 1", "1", "MSG in 1 1", "2", "MSG in 1 0", "");
        say(shop, "");
    }

    @Test
    void shouldSayThatNobodyInTheOtherAccountAnswers() throws Exception {
        shopImports(Kind.SERVICE, "ask", "ask", Responses.DEFAULT);
        RawClient shop = login("SHOP");
        say(shop, "SUB in 1\r\n");
        shop.say("PUB ask in 0\r\n\r\n");

        assertThat(read(shop, 3)).containsExactly("HMSG in 1 35 35", "NATS/1.0 503", "Nats-Subject: ask");
    }

    @Test
    void shouldLimitTheClientsOfAnAccount() throws Exception {
        server.change("SHOP", new AccountLimitsAndImports(new Limits(1, 2, 100), List.of()));
        RawClient shop = login("SHOP");
        shop.say("SUB a 1\r\nSUB b 2\r\nSUB c 3\r\n");
        assertThat(shop.readLine()).isEqualTo("-ERR 'maximum subscriptions exceeded'");

        RawClient second = new RawClient(server.port());
        clients.add(second);
        second.say("CONNECT {\"verbose\":false,\"user\":\"SHOP\",\"pass\":\"pw\"}\r\n");
        assertThat(second.readUntil("-ERR 'maximum account active connections exceeded'"))
                .isTrue();

        shop.say("PUB x 101\r\n");
        assertThat(shop.readLine()).isEqualTo("-ERR 'Maximum Payload Violation'");
        assertThat(shop.readLine()).isNull();
        login("SHOP");
    }
}

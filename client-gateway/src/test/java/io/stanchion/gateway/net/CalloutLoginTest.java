package io.stanchion.gateway.net;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.Issuer;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.ScriptedCallout;
import io.stanchion.gateway.security.jwt.ScriptedCallout.Request;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Clients whose logins an auth callout service decides. */
@Execution(CONCURRENT)
class CalloutLoginTest {
    private static final String REFUSED = "-ERR 'Authorization Violation'";
    private static final String ANN = "'name':'ann','aud':'APP'";
    private static final String NO_LIMITS = "'limits':{'subs':-1,'payload':-1,'conn':-1}";
    private static final User AUTH =
            User.withPassword("auth", Password.of("pw")).in("AUTH");

    private final ScriptedCallout service = new ScriptedCallout();
    private final Accounts accounts = new Accounts();
    private final List<RawClient> clients = new ArrayList<>();
    private NatsServer server;

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        server.close();
    }

    private static GatewayConfig config(Authenticator authenticator) {
        return GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(1)
                .authenticator(authenticator)
                .build();
    }

    private void start(Authenticator authenticator) throws IOException {
        server = NatsServer.start(config(authenticator), accounts, () -> false, () -> true);
    }

    private void startWithService(User... users) throws IOException {
        start(service.authenticator(TIMEOUT_MILLIS, users));
        service.listen(accounts.named("AUTH").router());
    }

    private RawClient connect(String fields) throws IOException {
        RawClient client = new RawClient(server.port());
        clients.add(client);
        client.say("CONNECT {\"verbose\":false," + fields.replace('\'', '"') + "}\r\nPING\r\n");
        return client;
    }

    private RawClient logIn(String head) throws Exception {
        RawClient client = connect("'auth_token':'t'");
        service.acceptNext(head);
        assertThat(client.readLine()).isEqualTo("PONG");
        return client;
    }

    @Test
    void shouldRefuseForgedAndReplayedResponses() throws Exception {
        startWithService();
        RawClient first = connect("'user':'ann'");
        Request earlier = service.acceptNext(ANN);
        assertThat(first.readLine()).isEqualTo("PONG");
        Issuer real = service.issuer();
        Issuer forger = Issuer.account();
        List<Function<Request, String>> responses = List.of(
                request -> service.grant(earlier, ANN),
                request -> request.response(real, earlier.user(real, ANN)),
                request -> request.response(forger, request.user(real, ANN)),
                request -> request.response(real, request.user(forger, ANN)),
                request -> request.user(real, ANN),
                request -> service.grant(request, "'aud':'UNKNOWN'"),
                request -> service.grant(request, ANN + ",'exp':1"),
                request -> service.grant(request, "'aud':'APP','name':'a\\nb'"),
                request -> service.grant(request, ANN + ",'x':'" + "x".repeat(200_000) + "'"),
                request -> service.grant(request, "'aud':'APP','name':'$MQTT ann'"),
                request -> "");

        for (Function<Request, String> response : responses) {
            connect("'user':'ann'");
            Request request = service.next();
            request.reply(response.apply(request));
            request.reply(service.grant(request, ANN)); // only the first reply counts
        }

        for (RawClient client : clients.subList(1, clients.size())) {
            assertThat(client.readLine()).isEqualTo(REFUSED);
        }
        assertThat(accounts.contains("UNKNOWN")).isFalse();
    }

    @Test
    void shouldNotAskTheServiceForAUserThatBypassesItsProxy() throws Exception {
        startWithService(AUTH, User.withPassword("bob", Password.of("pw")).requiringProxyIf(true));

        assertThat(connect("'user':'bob','pass':'pw'").readLine()).isEqualTo(REFUSED);
        logIn(ANN);
    }

    @Test
    void shouldRefuseAClientIfTheServiceIsMissingOrLate() throws Exception {
        start(service.authenticator(1));
        assertThat(connect("'user':'ann'").readLine()).isEqualTo(REFUSED);

        service.listen(accounts.named("AUTH").router());
        assertThat(connect("'user':'ann'").readLine()).isEqualTo(REFUSED);
        Request late = service.next();
        assertThat(late.reply(service.grant(late, ANN))).isFalse();
    }

    @Test
    void shouldWaitForAServiceThatConnectsAfterTheClient() throws Exception {
        start(service.authenticator(TIMEOUT_MILLIS, AUTH));
        RawClient waiting = connect("'user':'ann'");
        assertThat(connect("'user':'auth','pass':'pw'").readLine()).isEqualTo("PONG");

        service.listen(accounts.named("AUTH").router());
        service.acceptNext(ANN);

        assertThat(waiting.readLine()).isEqualTo("PONG");
    }

    @Test
    void shouldCheckOnlyAuthUsersAndTheUsersOfOtherAccountsItself() throws Exception {
        startWithService(
                AUTH,
                User.withPassword("ops", Password.of("pw")).in("OPS"),
                User.withPassword("app", Password.of("pw")).in("APP"));

        assertThat(connect("'user':'ops','pass':'pw'").readLine()).isEqualTo("PONG");
        assertThat(connect("'user':'auth','pass':'wrong'").readLine()).isEqualTo(REFUSED);
        connect("'user':'app','pass':'pw'");

        assertThat(service.next().claims()).contains("'user':'app','pass':'pw'", "'iss':'" + server.serverId());
    }

    @Test
    void shouldHideRequestsFromClientsInTheAccountOfTheService() throws Exception {
        startWithService();
        RawClient spy = logIn("'aud':'AUTH'");
        spy.say("SUB > 1\r\nPUB $SYS.REQ.USER.AUTH 0\r\n\r\n");
        assertThat(spy.readLine()).contains("Permissions Violation");
        List<Subject> stored = new CopyOnWriteArrayList<>();
        accounts.named("AUTH")
                .router()
                .subscribe(
                        Subject.of("$SYS.>"), null, SubscriptionScope.STREAM, message -> stored.add(message.subject()));

        logIn(ANN);

        assertThat(stored).isEmpty();

        spy.say("PUB marker 0\r\n\r\n");
        assertThat(spy.readLine()).isEqualTo("MSG marker 1 0");
    }

    @Test
    void shouldPassRequestsThroughAServiceImport() throws Exception {
        startWithService();
        Import logins = new Import(
                Import.Kind.SERVICE,
                "OTHER",
                Import.Kind.SERVICE.mapping("logins", "$SYS.REQ.USER.AUTH"),
                Import.Responses.DEFAULT);
        accounts.change("AUTH", new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(logins)));
        List<Subject> replies = new CopyOnWriteArrayList<>();
        accounts.named("OTHER")
                .router()
                .subscribe(
                        Subject.of("logins"), null, SubscriptionScope.CLUSTER, message -> replies.add(message.reply()));

        logIn(ANN);

        assertThat(replies).singleElement().asString().startsWith("_R_.");
    }

    @Test
    void shouldNotTurnAClientIntoTheConfiguredUserOfTheSameName() throws Exception {
        startWithService(new User("auth", null, null, Permissions.ALL, Set.of(), "AUTH"));
        RawClient client = logIn("'name':'auth','aud':'APP'");

        client.say("CONNECT {}\r\nPING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG");
        assertThat(accounts.named("APP").clients()).isOne();

        client.say("CONNECT {\"jwt\":\"x\"}\r\nPING\r\n");
        service.next().reply("");
        assertThat(client.readLine()).isEqualTo(REFUSED);
    }

    @Test
    void shouldKeepDecisionsAcrossAReloadUnlessTheLoginsChange() throws Exception {
        startWithService(AUTH);
        RawClient client = logIn(ANN);
        server.reconfigure(config(service.authenticator(TIMEOUT_MILLIS + 1, AUTH)));
        RawClient pending = connect("'user':'ann'");
        Request request = service.next();
        client.say("PING\r\n");
        assertThat(client.readLine()).isEqualTo("PONG");

        server.reconfigure(config(new ScriptedCallout().authenticator(TIMEOUT_MILLIS, AUTH)));
        request.reply(service.grant(request, ANN));

        assertThat(client.readLine()).isNull();
        assertThat(pending.readLine()).isEqualTo(REFUSED);
    }

    @Test
    void shouldNeedARestartForTheFirstService() throws Exception {
        start(Authenticator.OPEN);

        assertThatThrownBy(() -> server.reconfigure(config(service.authenticator(1))))
                .hasMessageContaining("restart");
    }

    @Test
    void shouldDisconnectAClientWhenItsUserExpires() throws Exception {
        startWithService();
        RawClient client;
        int lifetimeSeconds = 1;
        do { // on a busy machine, the user may expire before the login
            lifetimeSeconds *= 2;
            client = connect("'user':'ann'");
            service.acceptNext(ANN + ",'exp':" + (Instant.now().getEpochSecond() + lifetimeSeconds));
        } while (!"PONG".equals(client.readLine()) && lifetimeSeconds < 16);

        assertThat(client.readUntil("-ERR 'User Authentication Expired'")).isTrue();
    }

    @Test
    void shouldPlaceClientsOfTheDefaultSentinelOnlyInAllowedAccounts() throws Exception {
        Issuer operator = Issuer.operator();
        Issuer auth = service.issuer();
        Issuer app = Issuer.account();
        Issuer other = Issuer.account();
        AccountJwtCache known = new AccountJwtCache();
        known.put(AccountJwt.decode(operator.issueAccount(other, NO_LIMITS)));
        known.put(AccountJwt.decode(operator.issueAccount(
                auth, NO_LIMITS + ",'authorization':{'auth_users':['U'],'allowed_accounts':['" + app.id() + "']}")));
        JwtAuthenticator verifier = new JwtAuthenticator(
                new TrustedOperators(Set.of(operator.id()), Set.of(), "", Set.of()),
                known,
                Clock.systemUTC(),
                auth.issueUser(Issuer.user(), "'bearer_token':true"),
                List.of());
        AccountJwt fetched = AccountJwt.decode(operator.issueAccount(app, NO_LIMITS));
        verifier.fetchFrom((key, ip) -> CompletableFuture.completedFuture(known.put(fetched) ? "" : "outdated"));
        start(Authenticator.withJwtVerifier(verifier, TIMEOUT_MILLIS));
        service.listen(accounts.named(auth.id()).router());

        RawClient unsigned = connect("'jwt':'" + auth.issueUser(Issuer.user(), "") + "'");
        RawClient misplaced = placeIn(other);
        RawClient placed = placeIn(app);

        assertThat(placed.readLine()).isEqualTo("PONG");
        assertThat(misplaced.readLine()).isEqualTo(REFUSED);
        assertThat(unsigned.readLine()).isEqualTo(REFUSED);
        known.put(AccountJwt.decode(operator.issueAccount(app, NO_LIMITS + ",'revocations':{'*':100}")));
        assertThat(placed.readUntil("-ERR 'User Authentication Revoked'")).isTrue();
    }

    private RawClient placeIn(Issuer account) throws Exception {
        RawClient client = connect("'user':'ann'");
        Request request = service.next();
        request.reply(request.response(service.issuer(), request.user(account, "'name':'ann'")));
        return client;
    }
}

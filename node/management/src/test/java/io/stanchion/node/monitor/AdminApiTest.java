package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.testkit.AuditLines;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may use the API, and what it answers. What the requests do is tested with a running cluster. */
class AdminApiTest {
    private static final String HERE = "127.0.0.1";
    private static final String ELSEWHERE = "10.0.0.9";
    private static final AdminConfig USERS = admins(User.withPassword("admin", Password.of("secret")));
    private static final AdminConfig HASHED = admins(
            User.withPassword("ann", Password.of("$2a$11$2Z.OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.S")));

    private final LimitCounters limitCounters = new LimitCounters();
    private final List<AdminRequest> passedOn = new ArrayList<>();
    private AdminReply reply =
            AdminReply.newBuilder().addParagraphs("done").setNodeId("a").build();

    private static AdminConfig admins(User... users) {
        return new AdminConfig(true, new Authenticator(List.of(users), "", Authenticator.TIMEOUT_MILLIS));
    }

    private MonitorResponse ask(
            AdminConfig admin, String client, HttpMethod method, String path, Map<String, String> headers)
            throws Exception {
        return ask(newApi(admin), client, method, path, headers);
    }

    private AdminApi newApi(AdminConfig admin) {
        return new AdminApi("", () -> admin, new LoginThrottle(() -> 0, limitCounters), request -> {
            passedOn.add(request);
            return reply;
        });
    }

    private static MonitorResponse ask(
            AdminApi api, String client, HttpMethod method, String path, Map<String, String> headers) throws Exception {
        HttpHeaders all = new DefaultHttpHeaders().add("Host", "localhost:8222");
        headers.forEach(all::set);
        String body = method.equals(HttpMethod.POST) ? "{\"channel\": \"orders\", \"all\": true}" : "";
        return api.answer(new ApiRequest(
                HttpVersion.HTTP_1_1,
                method,
                RequestTarget.parse("/api/" + path),
                all,
                body,
                InetAddress.getByName(client)));
    }

    private MonitorResponse purge(AdminConfig admin, String client, Map<String, String> headers) throws Exception {
        Map<String, String> all = new TreeMap<>(Map.of("Content-Type", "application/json"));
        all.putAll(headers);
        return ask(admin, client, HttpMethod.POST, "purge", all);
    }

    private static Map<String, String> as(String login) {
        return Map.of(
                "Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({"search?stream=S", "keys?stream=S", "stream-config?stream=S", "mqtt-sessions"})
    void shouldShowTheContentOfStreamsOnlyToOperators(String path) throws Exception {
        assertThat(ask(USERS, HERE, HttpMethod.GET, path, Map.of()).status()).isEqualTo(401);
        assertThat(ask(USERS, HERE, HttpMethod.GET, path, as("admin:secret")).status())
                .isEqualTo(200);
    }

    @Test
    void shouldPassAChangeOnWithTheNameOfTheOperator() throws Exception {
        MonitorResponse page = purge(USERS, ELSEWHERE, as("admin:secret"));

        assertThat(page.status()).isEqualTo(200);
        assertThat(page.body()).contains("\"done\"");
        assertThat(page.headers()).doesNotContainKey("access-control-allow-origin");
        AdminRequest request = passedOn.get(0);
        assertThat(request.getCaller()).isEqualTo("admin over HTTP");
        assertThat(request.getAddress()).isEqualTo(ELSEWHERE);
        assertThat(request.getPurge().getChannel()).isEqualTo("orders");
    }

    @ParameterizedTest
    @CsvSource({"admin:secret, 200", "admin:wrong, 401", "nobody:secret, 401", ":secret, 401", ":, 401", "admin, 401"})
    void shouldLetOnlyAdministratorsChangeSomething(String login, int status) throws Exception {
        assertThat(purge(USERS, HERE, as(login)).status()).isEqualTo(status);
        assertThat(passedOn).hasSize(status == 200 ? 1 : 0);
    }

    @Test
    void shouldNotLookAtThePasswordsOfAnAddressThatHasGuessedTooOften() throws Exception {
        AdminApi api = newApi(USERS);
        for (int i = 0; i < LoginThrottle.COUNTED_MAX; i++) {
            assertThat(ask(api, ELSEWHERE, HttpMethod.GET, "whoami", as("admin:" + i))
                            .status())
                    .isEqualTo(401);
        }
        MonitorResponse refusal = ask(api, ELSEWHERE, HttpMethod.GET, "whoami", as("admin:secret"));
        assertThat(refusal.status()).isEqualTo(429);
        assertThat(refusal.body()).contains("too many wrong logins from 10.0.0.9; try again in a few seconds");
        assertThat(ask(api, HERE, HttpMethod.GET, "whoami", as("admin:secret")).status())
                .isEqualTo(200);
        assertThat(limitCounters.count(Limit.HTTP_LOGINS)).isPositive();
    }

    @Test
    void shouldAskForALoginAlsoOnItsOwnMachineIfThereAreUsers() throws Exception {
        MonitorResponse page = purge(USERS, HERE, Map.of());
        assertThat(page.status()).isEqualTo(401);
        assertThat(page.headers()).containsKey("www-authenticate");
        assertThat(ask(USERS, HERE, HttpMethod.GET, "peek?channel=orders", Map.of())
                        .status())
                .isEqualTo(401);
    }

    @Test
    void shouldLetNobodyInIfClientsLogInAndThereIsNoAdministrator() throws Exception {
        for (Map<String, String> login : List.of(Map.<String, String>of(), as("any:thing"))) {
            MonitorResponse page = purge(admins(), HERE, login);

            assertThat(page.status()).isEqualTo(403);
            assertThat(page.body()).contains("http_admins");
            assertThat(ask(admins(), HERE, HttpMethod.GET, "peek?channel=orders", login)
                            .status())
                    .isEqualTo(403);
        }
        assertThat(passedOn).isEmpty();
    }

    @Test
    void shouldCountALoginAsWrongIfItsClientDoesNotWaitForTheCheck() throws Exception {
        AdminApi api = newApi(HASHED);
        ApiRequest guess = guess("GET", "whoami", "none");
        assertThat(api.hasSlowLogin(guess)).isTrue();

        for (int i = 0; i < LoginThrottle.COUNTED_MAX; i++) {
            api.onLoginAbandoned(guess);
        }

        assertThat(api.hasSlowLogin(guess)).isFalse();
        assertThat(api.answer(guess).status()).isEqualTo(429);
    }

    /** The time of the refusal would tell whether the password is right, and nobody would count the guess. */
    @ParameterizedTest
    @CsvSource({"GET, purge, none, 405", "POST, peek, none, 405", "GET, whoami, cross-site, 403"})
    void shouldNotCompareThePasswordOfARequestThatIsRefusedBeforeItsLogin(
            String method, String path, String site, int status) throws Exception {
        AdminApi api = newApi(HASHED);
        ApiRequest guess = guess(method, path, site);

        assertThat(api.answer(guess).status()).isEqualTo(status);
        assertThat(api.hasSlowLogin(guess)).isFalse();
        assertThat(api.hasSlowLogin(guess("POST", "purge", "none"))).isTrue();
    }

    private static ApiRequest guess(String method, String path, String site) throws Exception {
        HttpHeaders headers = new DefaultHttpHeaders().set("Sec-Fetch-Site", site);
        as("ann:guess").forEach(headers::set);
        return new ApiRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(method),
                RequestTarget.parse("/api/" + path),
                headers,
                "",
                InetAddress.getLoopbackAddress());
    }

    @Test
    void shouldLogTheWrongPasswordsOfEachAddress() throws Exception {
        AdminApi api = newApi(USERS);
        try (AuditLines log = new AuditLines(AdminApiAuthorizer.class)) {
            for (String client : List.of(HERE, ELSEWHERE, HERE)) {
                ask(api, client, HttpMethod.GET, "whoami", as("admin:wrong"));
            }

            assertThat(log.lines()).contains(ELSEWHERE + " - monitoring - authentication error - User \"admin\"");
        }
    }

    @Test
    void shouldAnswerQuestionsWithoutALogin() throws Exception {
        for (String path : List.of("cluster", "channels", "durables?channel=a", "clients", "explain?channel=a", "")) {
            assertThat(ask(USERS, ELSEWHERE, HttpMethod.GET, path, Map.of()).status())
                    .as(path)
                    .isEqualTo(200);
        }
    }

    @Test
    void shouldAllowChangesWithoutUsersOnlyFromItsOwnMachine() throws Exception {
        assertThat(purge(AdminConfig.OPEN, HERE, Map.of()).status()).isEqualTo(200);
        assertThat(purge(AdminConfig.OPEN, "::1", Map.of("Host", "[::1]:8222")).status())
                .isEqualTo(200);
        MonitorResponse refused = purge(AdminConfig.OPEN, ELSEWHERE, Map.of());
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.body()).contains("add a user to http_admins");
        assertThat(purge(AdminConfig.OPEN, HERE, Map.of("X-Forwarded-For", ELSEWHERE))
                        .status())
                .as("through a proxy on the same machine")
                .isEqualTo(403);
    }

    /** The page evil.example can give its name the address 127.0.0.1 after the browser has loaded it. */
    @ParameterizedTest
    @ValueSource(
            strings = {"evil.example:8222", "evil.example", "localhost.evil.example", "127.0.0.1.evil.example", ""})
    void shouldNotBelieveThatAForeignNameIsItsOwnMachine(String host) throws Exception {
        assertThat(purge(AdminConfig.OPEN, HERE, Map.of("Host", host)).status()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "Sec-Fetch-Site, cross-site, 403",
        "Sec-Fetch-Site, same-site, 403",
        "Sec-Fetch-Site, same-origin, 200",
        "Origin, https://evil.example, 403",
        "Origin, http://localhost:3000, 403",
        "Origin, null, 403",
        "Origin, http://localhost:8222, 200",
        "Content-Type, text/plain, 415",
        "Content-Type, application/x-www-form-urlencoded, 415",
        "Content-Type, application/jsonp, 415",
        "Content-Type, application/json; charset=utf-8, 200"
    })
    void shouldRefuseWhatABrowserSendsForTheSitesOfOthers(String header, String value, int status) throws Exception {
        assertThat(purge(AdminConfig.OPEN, HERE, Map.of(header, value)).status())
                .isEqualTo(status);
        assertThat(passedOn).hasSize(status == 200 ? 1 : 0);
    }

    @Test
    void shouldChangeNothingForAGet() throws Exception {
        MonitorResponse page = ask(AdminConfig.OPEN, HERE, HttpMethod.GET, "purge?channel=orders&all=true", Map.of());
        assertThat(page.status()).isEqualTo(405);
        assertThat(page.headers()).containsEntry("allow", "POST");
        assertThat(ask(AdminConfig.OPEN, HERE, HttpMethod.OPTIONS, "purge", Map.of())
                        .status())
                .isEqualTo(405);
        assertThat(passedOn).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = "UNRECOGNIZED", mode = EnumSource.Mode.EXCLUDE)
    void shouldSayWhyTheClusterHasRefused(Refused kind) throws Exception {
        reply = AdminReply.newBuilder().setRefused(kind).setRefusal("no <b>").build();
        MonitorResponse page = purge(AdminConfig.OPEN, HERE, Map.of());
        assertThat(page.status())
                .isEqualTo(
                        switch (kind) {
                            case INVALID -> 400;
                            case UNKNOWN -> 404;
                            case UNAVAILABLE -> 503;
                            default -> 409;
                        });
        assertThat(page.body()).startsWith("{\"error\":\"no <b>\",\"kind\":");
        assertThat(page.contentType()).isEqualTo("application/json");
    }

    @Test
    void shouldTellAPageWhetherItsUserHasToLogIn() throws Exception {
        assertThat(ask(USERS, HERE, HttpMethod.GET, "whoami", Map.of()).body())
                .startsWith("{\"operator\":false,\"name\":\"\",\"login\":true,\"reason\":\"log in");
        assertThat(ask(USERS, HERE, HttpMethod.GET, "whoami", as("admin:secret"))
                        .body())
                .isEqualTo("{\"operator\":true,\"name\":\"admin over HTTP\",\"login\":true}");
        assertThat(ask(USERS, HERE, HttpMethod.GET, "whoami", as("admin:x")).status())
                .isEqualTo(401);
        assertThat(ask(AdminConfig.OPEN, HERE, HttpMethod.GET, "whoami", Map.of())
                        .body())
                .startsWith("{\"operator\":true");
    }
}

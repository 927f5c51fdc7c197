package io.stanchion.node.resolver;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.Jwt;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.OperatorJwt;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.config.AccountServerConfig;
import io.stanchion.node.config.AccountsConfig;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.config.ResolverConfig.Deletion;
import io.stanchion.testkit.TestAccountServer;
import io.stanchion.testkit.TestOperator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UrlResolverTest {
    private static final Duration NEVER = Duration.ofDays(1);
    private static final Duration OFTEN = Duration.ofMillis(20);

    @TempDir
    private Path directory;

    private final Router system = new Router();
    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final List<AccountResolver> started = new ArrayList<>();
    private TestAccountServer server;
    private TestOperator operator;
    private String key;

    @BeforeEach
    void start() throws Exception {
        server = new TestAccountServer();
        operator = new TestOperator();
        key = operator.accountId();
        server.put(key, operator.accountJwt(100, ""));
    }

    @AfterEach
    void stop() {
        started.forEach(AccountResolver::close);
        server.close();
        timers.shutdownNow();
    }

    private JwtAuthenticator newAuthenticator(AccountJwt... preloaded) throws JwtException {
        TrustedOperators trusted =
                TrustedOperators.of(List.of(OperatorJwt.decode(operator.operatorJwt(""))), "", Set.of());
        AccountJwtCache accounts = new AccountJwtCache();
        List.of(preloaded).forEach(accounts::put);
        return new JwtAuthenticator(trusted, accounts, Clock.systemUTC());
    }

    private JwtAuthenticator startNode(String name, Duration refreshInterval) throws Exception {
        AccountServerConfig url = AccountServerConfig.parse(server.url().replace("//", "//ann:pw@"))
                .orElseThrow();
        ResolverConfig resolver = new ResolverConfig("", Deletion.REFUSED, Long.MAX_VALUE, refreshInterval, url, null);
        JwtAuthenticator node = newAuthenticator();
        started.add(AccountResolver.open(
                new AccountsConfig(Map.of(), "$SYS", "$G", Set.of(), resolver),
                directory.resolve(name),
                node,
                system,
                new ClaimReplies(name, "N"),
                MemoryPlan.ofWholeHeap()));
        started.get(started.size() - 1).start(timers);
        return node;
    }

    private static String fetch(JwtAuthenticator node, String account) throws Exception {
        return node.tryFetchAccount(account, "10.0.0.1").get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** -1 if the node does not know the account. */
    private long issuedAt(JwtAuthenticator node) {
        AccountJwt account = node.accounts().find(key);
        return account == null ? -1 : account.head().issuedAt();
    }

    private void awaitWholeRefresh() {
        int before = server.probes();
        await().until(() -> server.probes() >= before + 3);
    }

    private static String importFrom(String exporter) {
        return ",\"imports\":[{\"type\":\"stream\",\"subject\":\"news\",\"account\":\"" + exporter + "\"}]";
    }

    @Test
    void shouldFetchAnAccountWithTheAccountsThatItImportsFrom() throws Exception {
        TestOperator exporter = operator.withNewAccount();
        server.put(key, operator.accountJwt(100, importFrom(exporter.accountId())));
        server.put(
                exporter.accountId(),
                exporter.accountJwt(
                        100, importFrom(key) + ",\"exports\":[{\"type\":\"stream\",\"subject\":\"news\"}]"));
        JwtAuthenticator node = startNode("a", NEVER);

        assertThat(fetch(node, key)).isEmpty();

        assertThat(node.importsOf(key).allowed()).hasSize(1);
        assertThat(server.authorization()).isEqualTo("Basic YW5uOnB3");
    }

    @Test
    void shouldRefuseWhatIsNotTheJwtOfThatAccount() throws Exception {
        JwtAuthenticator node = startNode("a", NEVER);
        TestOperator foreign = new TestOperator();
        String swapped = operator.withNewAccount().accountId();
        String huge = operator.withNewAccount().accountId();
        server.put(foreign.accountId(), foreign.accountJwt());
        server.put(swapped, operator.accountJwt());
        server.put(huge, "x".repeat(Jwt.BYTES_MAX + 1));

        assertThat(fetch(node, foreign.accountId())).contains("not signed by an operator");
        assertThat(fetch(node, swapped)).contains("that of another account");
        assertThat(fetch(node, huge)).contains("the response is longer than 1 MiB");
        assertThat(fetch(node, operator.withNewAccount().accountId()))
                .contains("does not have it")
                .doesNotContain("ann:");
        assertThat(node.accounts().all()).isEmpty();
    }

    @Test
    void shouldApplyANotificationOnAllNodes() throws Exception {
        server.setFailing(true);
        JwtAuthenticator a = startNode("a", NEVER);
        JwtAuthenticator b = startNode("b", NEVER);

        system.publish(new Message(
                Subject.of("$SYS.ACCOUNT." + key + ".CLAIMS.UPDATE"),
                null,
                0,
                Unpooled.copiedBuffer(operator.accountJwt(200, ""), StandardCharsets.UTF_8)));

        await().until(() -> issuedAt(a) == 200 && issuedAt(b) == 200);
    }

    @Test
    void shouldPassAFetchedJwtToTheOtherNodes() throws Exception {
        JwtAuthenticator a = startNode("a", NEVER);
        JwtAuthenticator b = startNode("b", NEVER);

        assertThat(fetch(a, key)).isEmpty();

        await().until(() -> issuedAt(b) == 100);
    }

    @Test
    void shouldStartFromItsFilesWhileTheServerIsDownAndThenCatchUp() throws Exception {
        assertThat(fetch(startNode("a", NEVER), key)).isEmpty();
        started.get(0).close();
        server.setFailing(true);
        server.put(key, operator.accountJwt(200, ""));

        JwtAuthenticator restarted = startNode("a", OFTEN);
        awaitWholeRefresh();
        assertThat(issuedAt(restarted)).isEqualTo(100);

        server.setFailing(false);
        await().until(() -> issuedAt(restarted) == 200);
    }

    @Test
    void shouldNotGoBackToAnEarlierJwt() throws Exception {
        JwtAuthenticator node = startNode("a", OFTEN);
        assertThat(fetch(node, key)).isEmpty();

        server.put(key, operator.accountJwt(50, ""));
        awaitWholeRefresh();

        assertThat(issuedAt(node)).isEqualTo(100);
    }

    @Test
    void shouldReplaceAJwtByALaterOneThatHasExpired() throws Exception {
        JwtAuthenticator node = startNode("a", OFTEN);
        assertThat(fetch(node, key)).isEmpty();

        server.put(key, operator.expiredAccountJwt(200));

        await().until(() -> issuedAt(node) == 200);
    }

    @Test
    void shouldKeepAnAccountThatTheServerHasLostOnlyUntilARestart() throws Exception {
        JwtAuthenticator node = startNode("a", OFTEN);
        assertThat(fetch(node, key)).isEmpty();

        server.remove(key);
        await().until(() -> JwtFile.allIn(directory.resolve("a/accounts")).isEmpty());

        assertThat(issuedAt(node)).isEqualTo(100);
    }

    @Test
    void shouldDropAnAccountThatWasDeletedWhileTheNodeWasDown() throws Exception {
        assertThat(fetch(startNode("a", NEVER), key)).isEmpty();
        started.get(0).close();
        server.remove(key);

        JwtAuthenticator restarted = startNode("a", NEVER);

        await().until(() -> issuedAt(restarted) == -1);
    }

    @Test
    void shouldNotGoBackToAnEarlierJwtOfAnAccountThatTheServerHadLost() throws Exception {
        FetchedJwts jwts = FetchedJwts.open(directory, newAuthenticator(), MemoryPlan.ofWholeHeap());
        AccountJwt earlier = jwts.read(operator.accountJwt(100, ""));
        AccountJwt later = jwts.read(operator.accountJwt(200, ""));
        jwts.save(later);
        FetchedJwts restarted = FetchedJwts.open(directory, newAuthenticator(), MemoryPlan.ofWholeHeap());
        restarted.onUnknown(key);
        FetchedJwts restartedAgain = FetchedJwts.open(directory, newAuthenticator(), MemoryPlan.ofWholeHeap());

        assertThatThrownBy(() -> restarted.save(earlier)).hasMessageContaining("was issued before");
        assertThatThrownBy(() -> restartedAgain.save(earlier)).hasMessageContaining("was issued before");
        assertThat(restartedAgain.find(key)).isNull();
        restartedAgain.save(later);
        assertThat(restartedAgain.find(key)).isSameAs(later);
    }

    @Test
    void shouldNotGoBackToThePreloadedJwtOfAnAccountThatTheServerHasLost() throws Exception {
        FetchedJwts jwts = FetchedJwts.open(directory, newAuthenticator(), MemoryPlan.ofWholeHeap());
        jwts.save(jwts.read(operator.accountJwt(200, "")));
        jwts.onUnknown(key);
        JwtAuthenticator restarted = newAuthenticator(AccountJwt.decode(operator.accountJwt(100, "")));

        FetchedJwts.open(directory, restarted, MemoryPlan.ofWholeHeap()).onUnknown(key);

        assertThat(issuedAt(restarted)).isEqualTo(200);
    }

    @Test
    void shouldRemoveACachedAccountOnlyAfterConsecutiveMisses() throws Exception {
        FetchedJwts jwts = FetchedJwts.open(directory, newAuthenticator(), MemoryPlan.ofWholeHeap());
        AccountJwt account = jwts.read(operator.accountJwt());
        jwts.save(account);
        jwts.onMiss(account);
        jwts.saveUnlessOvertaken(account, account);

        for (int i = 0; i < FetchedJwts.MISSES_MAX; i++) {
            assertThat(jwts.find(key)).isNotNull();
            jwts.onMiss(account);
        }

        assertThat(jwts.find(key)).isNull();
    }

    @Test
    void shouldStillRemoveACachedAccountAfterAReloadWasRolledBack() throws Exception {
        JwtAuthenticator live = newAuthenticator();
        FetchedJwts jwts = FetchedJwts.open(directory, live, MemoryPlan.ofWholeHeap());
        AccountJwt account = jwts.read(operator.accountJwt());
        jwts.save(account);
        jwts.change(newAuthenticator());
        jwts.change(live);

        for (int i = 0; i < FetchedJwts.MISSES_MAX; i++) {
            jwts.onMiss(account);
        }

        assertThat(jwts.find(key)).isNull();
    }

    @Test
    void shouldKeepAPreloadedAccountThatTheLinkedServersLack() throws Exception {
        AccountJwt account = AccountJwt.decode(operator.accountJwt());
        FetchedJwts jwts = FetchedJwts.open(directory, newAuthenticator(account), MemoryPlan.ofWholeHeap());
        jwts.save(account);

        for (int i = 0; i < FetchedJwts.MISSES_MAX; i++) {
            jwts.onMiss(account);
        }

        assertThat(jwts.find(key)).isNotNull();
    }

    @Test
    void shouldCorrectANodeThatHasFetchedAnEarlierJwt() throws Exception {
        server.put(key, operator.accountJwt(200, ""));
        assertThat(fetch(startNode("a", NEVER), key)).isEmpty();
        server.put(key, operator.accountJwt(100, ""));
        JwtAuthenticator added = startNode("b", NEVER);

        assertThat(fetch(added, key)).isEmpty();

        await().until(() -> issuedAt(added) == 200);
    }

    @Test
    void shouldKeepItsAccountsAndGoOnFetchingAfterAReload() throws Exception {
        assertThat(fetch(startNode("a", NEVER), key)).isEmpty();
        TestOperator other = operator.withNewAccount();
        server.put(other.accountId(), other.accountJwt());
        JwtAuthenticator reloaded = newAuthenticator();

        started.get(0).change(reloaded);

        assertThat(fetch(reloaded, other.accountId())).isEmpty();
        assertThat(reloaded.accounts().all()).hasSize(2);
    }

    @Test
    void shouldNotLetASlowResponseUndoANotificationOfTheSameSecond() throws Exception {
        FetchedJwts jwts = FetchedJwts.open(directory, newAuthenticator(), MemoryPlan.ofWholeHeap());
        AccountJwt notified = jwts.read(operator.accountJwt(100, ",\"revocations\":{\"*\":100}"));
        jwts.save(notified);

        assertThat(jwts.saveUnlessOvertaken(jwts.read(operator.accountJwt(100, "")), null))
                .isFalse();

        assertThat(jwts.find(key)).isSameAs(notified);
    }

    @Test
    void shouldRefuseNewAccountsButNotUpdatesWhenItsMemoryIsFull() throws Exception {
        LimitCounters limits = new LimitCounters();
        FetchedJwts jwts = new FetchedJwts(
                directory, newAuthenticator(), operator.accountJwt().length(), limits);
        jwts.save(jwts.read(operator.accountJwt()));
        AccountJwt another = jwts.read(operator.withNewAccount().accountJwt());

        assertThatThrownBy(() -> jwts.save(another)).hasMessageContaining("STANCHION_HEAP");
        assertThat(limits.count(Limit.ACCOUNT_MEMORY)).isOne();
        jwts.save(jwts.read(operator.accountJwt(200, ",\"revocations\":{\"*\":100}")));

        assertThat(issuedAt(jwts.jwtAuthenticator())).isEqualTo(200);
    }
}

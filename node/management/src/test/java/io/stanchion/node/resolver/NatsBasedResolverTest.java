package io.stanchion.node.resolver;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.NKey;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.OperatorJwt;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.config.ResolverConfig.Deletion;
import io.stanchion.proto.Login;
import io.stanchion.testkit.TestOperator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code nsc push} and its relatives ask for, and how nodes learn what they have missed. */
class NatsBasedResolverTest {
    private static final Subject INBOX = Subject.of("_INBOX.nsc");

    @TempDir
    private Path directory;

    private final Router system = new Router();
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private TestOperator operator;
    private JwtAuthenticator jwtAuthenticator;
    private NatsBasedResolver requests;

    @BeforeEach
    void start() throws Exception {
        operator = new TestOperator();
        jwtAuthenticator = newOperators();
        requests = serve("a", jwtAuthenticator);
        system.subscribe(
                INBOX,
                null,
                SubscriptionScope.CLUSTER,
                message -> answers.add(message.content().toString(StandardCharsets.UTF_8)));
    }

    private JwtAuthenticator newOperators() throws Exception {
        TrustedOperators trustedOperators =
                TrustedOperators.of(List.of(OperatorJwt.decode(operator.operatorJwt(""))), "", Set.of());
        return new JwtAuthenticator(trustedOperators, new AccountJwtCache(), Clock.systemUTC());
    }

    private NatsBasedResolver serve(String node, JwtAuthenticator accounts) throws Exception {
        ResolverConfig config = new ResolverConfig(
                directory.resolve(node).toString(), Deletion.RENAMES, 2, Duration.ofMillis(50), null, null);
        NatsBasedResolver served = new NatsBasedResolver(
                JwtDirectory.open(config, accounts), system, new ClaimReplies("node-" + node, "N"));
        served.start(timers);
        return served;
    }

    @AfterEach
    void stop() {
        requests.close();
        timers.shutdownNow();
    }

    private String ask(String subject, String body) throws InterruptedException {
        system.publish(new Message(
                Subject.of(subject), INBOX, 0, Unpooled.wrappedBuffer(body.getBytes(StandardCharsets.UTF_8))));
        return answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldTakeAnAccountAndKeepItInItsDirectory() throws Exception {
        String id = operator.accountId();

        assertThat(ask("$SYS.REQ.CLAIMS.UPDATE", operator.accountJwt()))
                .isEqualTo("{\"server\":{\"name\":\"node-a\",\"id\":\"N\"},\"data\":{\"account\":\"" + id
                        + "\",\"code\":200,\"message\":\"jwt updated\"}}");

        assertThat(directory.resolve("a/" + id + ".jwt")).hasContent(operator.accountJwt());
        assertThat(ask("$SYS.REQ.ACCOUNT." + id + ".CLAIMS.LOOKUP", "")).isEqualTo(operator.accountJwt());
        assertThat(ask("$SYS.REQ.ACCOUNT.other.CLAIMS.LOOKUP", "")).isEmpty();
        assertThat(ask("$SYS.REQ.CLAIMS.LIST", "")).endsWith("\"data\":[\"" + id + "\"]}");
        assertThat(ask("$SYS.REQ.CLAIMS.PACK", "")).isEqualTo(id + "|" + operator.accountJwt());
        assertThat(answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEmpty();
        JwtAuthenticator restarted = newOperators();
        requests.change(restarted);
        assertThat(restarted.accounts().find(id)).isNotNull();
    }

    @Test
    void shouldNotTakeAMessageForAStreamingClientAsARequest() {
        Subject inbox = Subject.of("$SYS.REQ.CLAIMS.PACK");

        assertThat(system.publish(Message.to(new Login("ann", true), inbox, INBOX, Unpooled.EMPTY_BUFFER)))
                .isFalse();
    }

    @Test
    void shouldRefuseWhatNoOperatorHasIssuedAndWhatIsOutdated() throws Exception {
        NKey other = TestOperator.newAccount();
        ask("$SYS.REQ.CLAIMS.UPDATE", operator.accountJwt(other, 100));

        assertThat(ask("$SYS.REQ.CLAIMS.UPDATE", operator.accountJwt(other, 99)))
                .contains("\"error\"", "before the one");
        assertThat(ask("$SYS.REQ.CLAIMS.UPDATE", new TestOperator().accountJwt()))
                .contains("not signed by an operator");
        assertThat(ask("$SYS.REQ.CLAIMS.UPDATE", "no JWT")).contains("has not three parts");
        assertThat(ask("$SYS.REQ.ACCOUNT." + TestOperator.id(other) + ".CLAIMS.UPDATE", operator.accountJwt()))
                .contains("another account");
    }

    @Test
    void shouldDeleteAccountsWhenAnOperatorHasSignedThat() throws Exception {
        NKey account = TestOperator.newAccount();
        String id = TestOperator.id(account);
        ask("$SYS.REQ.CLAIMS.UPDATE", operator.accountJwt(account, 100));

        assertThat(ask("$SYS.REQ.CLAIMS.DELETE", new TestOperator().deletion(200, id)))
                .contains("not signed by an operator");
        assertThat(ask("$SYS.REQ.CLAIMS.DELETE", operator.deletion(99, id))).contains("deleted 0 accounts");
        assertThat(ask("$SYS.REQ.CLAIMS.DELETE", operator.deletion(100, id))).contains("deleted 1 account\"");
        assertThat(jwtAuthenticator.accounts().find(id)).isNull();
        assertThat(Files.exists(directory.resolve("a/" + id + ".jwt"))).isFalse();
    }

    @Test
    void shouldLearnFromOtherNodesWhatItHasMissed() throws Exception {
        ask("$SYS.REQ.CLAIMS.UPDATE", operator.accountJwt());
        JwtAuthenticator later = newOperators();

        try (NatsBasedResolver ignored = serve("b", later)) {
            await().until(() -> later.accounts().find(operator.accountId()) != null);
        }
    }

    @Test
    void shouldNotLetANodeThatMissedADeletionBringTheAccountBack() throws Exception {
        NKey account = TestOperator.newAccount();
        String id = TestOperator.id(account);
        ask("$SYS.REQ.CLAIMS.UPDATE", operator.accountJwt(account, 100));
        JwtAuthenticator before = newOperators();
        try (NatsBasedResolver ignored = serve("b", before)) {
            await().until(() -> before.accounts().find(id) != null);
        }
        assertThat(ask("$SYS.REQ.CLAIMS.DELETE", operator.deletion(200, id))).contains("deleted 1 account\"");
        Path outdated = directory.resolve("b/" + id + ".jwt");
        assertThat(outdated).exists();

        JwtAuthenticator after = newOperators();
        try (NatsBasedResolver ignored = serve("b", after)) {
            await().until(() -> !Files.exists(outdated) && after.accounts().find(id) == null);
        }
        assertThat(jwtAuthenticator.accounts().find(id)).isNull();
    }

    @Test
    void shouldRefuseADeletedAccountUntilItIsIssuedAgain() throws Exception {
        NKey account = TestOperator.newAccount();
        String id = TestOperator.id(account);
        ask("$SYS.REQ.CLAIMS.DELETE", operator.deletion(200, id));
        String old = operator.accountJwt(account, 200);

        assertThat(ask("$SYS.REQ.CLAIMS.UPDATE", old)).contains("\"error\"", "issued before the account was deleted");
        Files.writeString(directory.resolve("a/" + id + ".jwt"), old);
        JwtAuthenticator restarted = newOperators();
        restarted.accounts().put(AccountJwt.decode(old)); // as from resolver_preload
        requests.change(restarted);
        assertThat(restarted.accounts().find(id)).isNull();

        assertThat(ask("$SYS.REQ.CLAIMS.UPDATE", operator.accountJwt(account, 201)))
                .contains("jwt updated");
        assertThat(restarted.accounts().find(id)).isNotNull();
    }

    @Test
    void shouldTellOnlyNodesOfDeletions() throws Exception {
        String deletion = operator.deletion(200, operator.accountId());
        ask("$SYS.REQ.CLAIMS.DELETE", deletion);

        assertThat(ask("$SYS.REQ.CLAIMS.PACK", "")).isEmpty();
        assertThat(ask("$SYS.REQ.CLAIMS.PACK", "with deletions")).isEqualTo(deletion);
    }

    @Test
    void shouldStartWithCorruptFilesInItsDirectory() throws Exception {
        byte[] noText = {(byte) 0xff, (byte) 0xfe, 0};
        Path own = Files.createDirectories(directory.resolve("b"));
        Files.write(own.resolve(operator.accountId() + ".jwt"), noText);
        Files.write(own.resolve("some.deletion"), noText);
        Files.write(own.resolve("long.jwt"), new byte[2 << 20]);
        Files.createDirectory(own.resolve("directory.jwt"));
        JwtAuthenticator preloaded = newOperators();
        preloaded.accounts().put(AccountJwt.decode(operator.accountJwt()));

        serve("b", preloaded).close();

        assertThat(own.resolve(operator.accountId() + ".jwt")).hasContent(operator.accountJwt());
    }

    @ParameterizedTest
    @ValueSource(strings = {"$SYS.ACCOUNT.", "$SYS.REQ.ACCOUNT."})
    void shouldTakeAnUpdateAtTheSubjectOfItsAccount(String prefix) throws Exception {
        String id = operator.accountId();

        assertThat(ask(prefix + "other.CLAIMS.UPDATE", operator.accountJwt())).contains("another account");
        assertThat(ask(prefix + id + ".CLAIMS.UPDATE", operator.accountJwt())).contains("jwt updated");
        assertThat(jwtAuthenticator.accounts().find(id)).isNotNull();
    }

    @Test
    void shouldReadTheDirectoryOfAnAccountServer() throws Exception {
        String id = operator.accountId();
        Path shard = Files.createDirectories(directory.resolve("b").resolve(id.substring(id.length() - 2)));
        Files.writeString(shard.resolve(id + ".jwt"), operator.accountJwt());
        JwtAuthenticator started = newOperators();

        serve("b", started).close();

        assertThat(started.accounts().find(id)).isNotNull();
    }

    @Test
    void shouldNotGoBackToTheJwtOfAnAccountServerWhenALaterOneHasExpired() throws Exception {
        String id = operator.accountId();
        Path shard = Files.createDirectories(directory.resolve("b").resolve(id.substring(id.length() - 2)));
        Files.writeString(shard.resolve(id + ".jwt"), operator.accountJwt(100, ""));
        Files.writeString(shard.resolveSibling(id + ".jwt"), operator.expiredAccountJwt(200));
        JwtAuthenticator started = newOperators();

        serve("b", started).close();

        assertThat(started.accounts().find(id).head().issuedAt()).isEqualTo(200);
    }

    @Test
    void shouldUpdateOnlyPreloadedAccountsWithoutADirectory() throws Exception {
        requests.close();
        NKey account = TestOperator.newAccount();
        String subject = "$SYS.ACCOUNT." + TestOperator.id(account) + ".CLAIMS.UPDATE";
        String later = operator.accountJwt(account, 200);

        try (MemoryResolver claims = new MemoryResolver(system, new ClaimReplies("a", "N"), jwtAuthenticator)) {
            claims.start(timers);
            assertThat(ask(subject, later)).contains("not in resolver_preload");
            jwtAuthenticator.accounts().put(AccountJwt.decode(operator.accountJwt(account, 100)));

            assertThat(ask(subject, new TestOperator().accountJwt(account, 300)))
                    .contains("not signed by an operator");
            assertThat(ask(subject, later)).contains("jwt updated");
            assertThat(ask(subject, operator.accountJwt(account, 150))).contains("before the one");
        }
        assertThat(jwtAuthenticator.accounts().find(TestOperator.id(account)).token())
                .isEqualTo(later);
    }

    @Test
    void shouldKeepTheLaterJwtOfAnAccountAtAReloadWithoutADirectory() throws Exception {
        requests.close();
        NKey account = TestOperator.newAccount();
        String id = TestOperator.id(account);
        jwtAuthenticator.accounts().put(AccountJwt.decode(operator.accountJwt(account, 100)));

        try (MemoryResolver claims = new MemoryResolver(system, new ClaimReplies("a", "N"), jwtAuthenticator)) {
            claims.start(timers);
            assertThat(ask("$SYS.ACCOUNT." + id + ".CLAIMS.UPDATE", operator.accountJwt(account, 200)))
                    .contains("jwt updated");

            for (long preloadedAt : new long[] {100, 100, 300}) {
                JwtAuthenticator reloaded = newOperators();
                reloaded.accounts().put(AccountJwt.decode(operator.accountJwt(account, preloadedAt)));
                claims.change(reloaded);
                assertThat(reloaded.accounts().find(id).head().issuedAt()).isEqualTo(Math.max(200, preloadedAt));
            }

            JwtAuthenticator withoutAccount = newOperators();
            claims.change(withoutAccount);
            assertThat(withoutAccount.accounts().find(id)).isNull();
        }
    }
}

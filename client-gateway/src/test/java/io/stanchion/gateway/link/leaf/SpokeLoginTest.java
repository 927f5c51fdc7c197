package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.LOOPBACK;
import static io.stanchion.gateway.link.leaf.LeafNetwork.config;
import static io.stanchion.gateway.link.leaf.LeafNetwork.hubConfig;
import static io.stanchion.gateway.link.leaf.LeafNetwork.rules;
import static io.stanchion.gateway.link.leaf.LeafNetwork.user;
import static io.stanchion.gateway.link.leaf.LeafNetwork.users;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.link.leaf.LeafConfig.Authorization;
import io.stanchion.gateway.link.leaf.LeafConfig.Listener;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.NkeyPair;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.Issuer;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.ScriptedCallout;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may link to this node as a spoke, and for how long. */
class SpokeLoginTest extends SpokeFixture {
    private static final String ANN = "'user':'ann','pass':'secret'";
    private static final String REFUSED = "-ERR 'Authorization Violation'";
    private static final String TOO_MANY = "-ERR 'maximum account active connections exceeded'";

    @Test
    void shouldAcceptOnlyTheUsersOfThePortIfItHasAny() throws Exception {
        User edge = User.withPassword("edge", Password.of(Password.hash("hashed".toCharArray(), 4)));
        hub = network.node("hub", users(user("ann", Permissions.ALL)), hubConfig(TlsSettings.OFF, edge.in("SHOP")));

        List<ScriptedPeer> refused = List.of(connect(ANN), connect("'user':'edge','pass':'wrong'"), connect(""));

        assertThat(connect("'user':'edge','pass':'hashed'").readLine()).contains("'remote_account':'SHOP'");
        for (ScriptedPeer spoke : refused) {
            assertThat(spoke.readAll()).containsExactly(REFUSED);
        }
    }

    @Test
    void shouldAskTheAuthCalloutServiceAlsoAboutAUserOfAnExemptAccount() throws Exception {
        ScriptedCallout service = new ScriptedCallout();
        hub = network.hub(service.authenticator(
                TIMEOUT_MILLIS, user("ann", Permissions.ALL).in("OPS")));
        service.listen(hub.router("AUTH"));
        ScriptedPeer refused = connect(ANN);
        service.next().reply("");
        ScriptedPeer spoke = connect(ANN);

        assertThat(service.acceptNext("'aud':'APP'").field("kind")).isEqualTo("Leafnode");
        assertThat(spoke.readLine()).contains("'remote_account':'APP'");
        assertThat(refused.readAll()).containsExactly(REFUSED);
        spoke.sync();

        hub.changeClients(users(user("ann", Permissions.ALL)));
        assertThat(spoke.readAll()).noneMatch(line -> line.startsWith("-ERR"));
    }

    @Test
    void shouldAskTheAuthCalloutServiceOfTheAccountOfASentinel() throws Exception {
        ScriptedCallout service = new ScriptedCallout();
        Issuer operator = Issuer.operator();
        Issuer account = service.issuer();
        AccountJwtCache known = new AccountJwtCache();
        known.put(AccountJwt.decode(
                operator.issueAccount(account, "'limits':{'leaf':-1},'authorization':{'auth_users':['U']}")));
        TrustedOperators trusted = new TrustedOperators(Set.of(operator.id()), Set.of(), "", Set.of());
        hub = network.hub(
                Authenticator.withJwtVerifier(new JwtAuthenticator(trusted, known, Clock.systemUTC()), TIMEOUT_MILLIS));
        service.listen(hub.router(account.id()));

        ScriptedPeer spoke = connect(ANN + ",'jwt':'" + account.issueUser(Issuer.user(), "'bearer_token':true") + "'");

        assertThat(service.acceptNext("").field("pass")).isEqualTo("secret");
        assertThat(spoke.readLine()).contains("'remote_account':'" + account.id(), "'deny':['$SYS.REQ.USER.AUTH'");
    }

    @Test
    void shouldAcceptAUserOfClientsWhoseConnectionTypesPermitIt() throws Exception {
        Password secret = Password.of("secret");
        hub = network.hub(users(
                new User("ann", secret, null, Permissions.ALL, Set.of(ConnectionType.LEAFNODE), "SHOP"),
                new User("bob", secret, null, Permissions.ALL, Set.of(ConnectionType.STANDARD))));

        assertThat(connect(ANN).readLine()).contains("'remote_account':'SHOP'");
        assertThat(connect("'user':'bob','pass':'secret'").readAll()).containsExactly(REFUSED);
    }

    @Test
    void shouldPutASpokeWithoutALoginIntoTheConfiguredAccountUntilThereAreUsers() throws Exception {
        Authorization anybody = new Authorization(List.of(), "EDGE", TIMEOUT_MILLIS);
        hub = network.node(
                "hub", Authenticator.OPEN, config(new Listener(LOOPBACK, -1, "", false, TlsSettings.OFF, "", anybody)));
        ScriptedPeer spoke = connect("");
        assertThat(spoke.readLine()).contains("'remote_account':'EDGE'");

        hub.changeClients(users(user("ann", Permissions.ALL)));

        assertThat(spoke.readAll()).endsWith(REFUSED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'version':'2.9.24'                  | minimum version required is '2.10.0'
            'version':'2.10.0','cluster':'hub'  | remote leafnode has same cluster name
            'version':'2.11.0','gateway':'west' | a gateway has connected
            """)
    void shouldTellASpokeWhyItCannotBeLinked(String fields, String error) throws Exception {
        Authorization anybody = new Authorization(List.of(), "", TIMEOUT_MILLIS);
        hub = network.node(
                "hub",
                Authenticator.OPEN,
                config(new Listener(LOOPBACK, -1, "", false, TlsSettings.OFF, "2.10.0", anybody)));

        assertThat(connect(fields).readAll()).singleElement().asString().contains(error);
    }

    @Test
    void shouldReplaceTheLinkOfTheSameServerButNotForAnotherUserOrAccount() throws Exception {
        hub = network.hub(users(user("ann", Permissions.ALL), user("bob", Permissions.ALL)));
        ScriptedPeer old = link(ANN + ",'name':'edge','remote_account':'A'");
        old.say("LS+ orders");
        link("'user':'bob','pass':'secret','name':'edge','remote_account':'A'");
        link(ANN + ",'name':'edge','remote_account':'B'");
        old.sync();

        link(ANN + ",'name':'edge','remote_account':'A'");

        assertThat(old.readAll()).endsWith("-ERR 'Duplicate Remote LeafNode Connection'");
        await().until(() -> hub.links().size() == 3 && !hub.hasInterest("orders"));
    }

    @Test
    void shouldEndOnlyTheLinksWhoseUserAReloadHasRemovedOrRestricted() throws Exception {
        User cat = user("cat", Permissions.ALL);
        hub = network.hub(users(user("ann", Permissions.ALL), user("bob", Permissions.ALL), cat));
        ScriptedPeer removed = link(ANN);
        ScriptedPeer restricted = link("'user':'bob','pass':'secret'");
        ScriptedPeer unchanged = link("'user':'cat','pass':'secret'");

        hub.changeClients(users(user("bob", new Permissions(rules("orders"), SubjectRules.ALL, 0, 0)), cat));

        assertThat(removed.readAll()).endsWith(REFUSED);
        assertThat(restricted.readAll()).noneMatch(line -> line.startsWith("-ERR"));
        unchanged.sync();
    }

    @Test
    void shouldEndALinkWhoseUserOfThePortHasAnotherPassword() throws Exception {
        hub = network.node("hub", Authenticator.OPEN, hubConfig(TlsSettings.OFF, user("ann", Permissions.ALL)));
        ScriptedPeer spoke = link(ANN);

        hub.reconfigure(hubConfig(TlsSettings.OFF, User.withPassword("ann", Password.of("new"))));

        assertThat(spoke.readAll()).endsWith(REFUSED);
    }

    @Test
    void shouldCountTheLinksOfOtherNodesAgainstTheLimitOfTheAccount() throws Exception {
        hub = network.hub(Authenticator.OPEN);
        AccountLimitsAndImports.Limits twoLinks =
                new AccountLimitsAndImports.Limits(0, Integer.MAX_VALUE, Integer.MAX_VALUE, 2);
        hub.server().change(Account.GLOBAL, new AccountLimitsAndImports(twoLinks, List.of()));
        TestLeafNode other = network.hub(Authenticator.OPEN);
        other.server().change(Account.GLOBAL, new AccountLimitsAndImports(twoLinks, List.of()));
        link("'name':'first'");
        other.facts().setPeer("a", hub.facts().own());
        hub = other;

        link("'name':'second'");

        assertThat(connect("'name':'third'").readAll()).containsExactly(TOO_MANY);
        link("'name':'second'"); // a replacement needs no further place
    }

    @Test
    void shouldFollowTheLimitAndTheRevocationsInTheJwtOfTheAccount() throws Exception {
        JwtAccount account = new JwtAccount();
        account.issue(2, false);
        hub = network.hub(account.authenticator());
        String jwt = account.userJwt("", "");
        ScriptedPeer older = linked(connect("a", account, jwt));
        ScriptedPeer newer = linked(connect("b", account, jwt));
        assertThat(connect("c", account, jwt).readAll()).containsExactly(TOO_MANY);

        account.issue(1, false);
        assertThat(newer.readAll()).endsWith(TOO_MANY);
        older.sync();

        account.issue(1, true);
        assertThat(older.readAll()).endsWith("-ERR 'User Authentication Revoked'");
    }

    @Test
    void shouldRefuseAJwtThatIsForClientsOnlyOrNotSigned() throws Exception {
        JwtAccount account = new JwtAccount();
        account.issue(-1, false);
        hub = network.hub(account.authenticator());

        ScriptedPeer client = connect("a", account, account.userJwt("", ",'allowed_connection_types':['STANDARD']"));
        ScriptedPeer thief = connect("'jwt':'%s','sig':'%s'".formatted(account.userJwt("", ""), account.sign("old")));

        assertThat(client.readAll()).containsExactly(REFUSED);
        assertThat(thief.readAll()).containsExactly(REFUSED);
    }

    @Test
    void shouldFetchAnUnknownAccountOnceForEachLogin() throws Exception {
        JwtAccount account = new JwtAccount();
        BlockingQueue<CompletableFuture<String>> fetches = new LinkedBlockingQueue<>();
        hub = network.hub(account.authenticator((key, ip) -> {
            CompletableFuture<String> fetch = new CompletableFuture<>();
            fetches.add(fetch);
            return fetch;
        }));
        String jwt = account.userJwt("", "");

        ScriptedPeer failed = connect("a", account, jwt);
        fetches.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).complete("the account server is down");
        ScriptedPeer stillUnknown = connect("b", account, jwt);
        fetches.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).complete("");
        assertThat(failed.readAll()).containsExactly(REFUSED);
        assertThat(stillUnknown.readAll()).containsExactly(REFUSED);

        ScriptedPeer spoke = connect("c", account, jwt);
        spoke.say("LS+ early");
        CompletableFuture<String> fetch = fetches.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        account.issue(-1, false);
        fetch.complete("");

        linked(spoke);
        assertThat(hub.interestOfLinks()).containsExactly("early");
        assertThat(fetches).isEmpty();
    }

    @Test
    void shouldAdmitAUserThatRequiresAProxyOnlyWithItsSignature() throws Exception {
        NkeyPair proxy = new NkeyPair(Nkey.Role.USER, new byte[32]);
        hub = network.hub(users(user("ann", Permissions.ALL).requiringProxyIf(true))
                .withProxies(List.of(Nkey.parse(proxy.publicKey()))));

        assertThat(connect(ANN).readAll()).endsWith(REFUSED);
        linked(connect(nonce -> ANN + ",'proxy_sig':'" + proxy.sign(nonce.getBytes(StandardCharsets.US_ASCII)) + "'"));
    }
}

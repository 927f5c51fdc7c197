package io.stanchion.gateway.link.route;

import static io.stanchion.gateway.link.route.RouteNode.settings;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.stanchion.gateway.link.ClusterName;
import io.stanchion.gateway.link.Resources;
import io.stanchion.gateway.link.Traffic;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.PeerNames;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** How nodes find and keep their routes. A node of another Raft group stands for any other server. */
class RouteLinkServiceTest {
    @RegisterExtension
    private final Resources resources = new Resources();

    private RouteNode start(String name, RouteNode.Settings settings) throws IOException {
        return resources.add(new RouteNode(name, settings));
    }

    private static void awaitPeers(RouteNode node, String... names) {
        await().untilAsserted(() -> {
            assertThat(node.peers()).containsExactly(names);
            assertThat(node.confirmedRoutes()).isEqualTo(names.length);
        });
    }

    static TlsSettings tls(TestKeys keys) throws Exception {
        return tls(keys, PeerNames.ANY);
    }

    private static TlsSettings tls(TestKeys keys, PeerNames names) throws Exception {
        return new TlsSettings(
                List.of(new TlsSettings.Files(keys.certificateFile(), keys.keyFile())),
                keys.certificateFile(),
                ClientCertificate.REQUIRED,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                TIMEOUT_MILLIS,
                0,
                false,
                0,
                OcspPeerSettings.OFF,
                names,
                false);
    }

    /** {@link ReferenceRoutesTest} has the other versions, roles and features. */
    @Test
    void shouldCarryMessagesAndRequestsToTheLatestNatsServer() throws Exception {
        RouteNode node = start("a", settings());
        ReferenceServer real = resources.add(
                ReferenceServer.start(Version.LATEST, "real", """
                accounts { A { users: [{ user: A, password: p }] } }
                cluster { name: east, listen: "127.0.0.1:%d", routes: ["nats://127.0.0.1:%d"] }
                """.formatted(LoopbackPorts.free(1), node.port())));
        awaitPeers(node, "real");
        Connection here = resources.connect(node.clientPort(), "A");
        Connection there = resources.connect(real.port(), "A");

        Traffic.assertOneCopyForEachSubscription(here, there);
        Traffic.assertOneCopyForEachSubscription(there, here);
        Traffic.assertRequestsWithFreshInboxesAreAnswered(here, there, 100);
        Traffic.assertRequestsWithFreshInboxesAreAnswered(there, here, 100);
    }

    @Test
    void shouldFormAFullMeshFromOneSeedWithTheOwnLogin() throws Exception {
        RouteNode seed = start("seed", settings().withLogin("route", "s3cret"));
        String url = "route:s3cret@127.0.0.1:" + seed.port();

        RouteNode one = start("one", settings().withLogin("route", "s3cret").dialling(url));
        RouteNode two = start("two", settings().withLogin("route", "s3cret").dialling(url));

        awaitPeers(one, "seed", "two");
        awaitPeers(two, "one", "seed");
        Connection from = resources.connect(one.clientPort(), "A");
        Traffic.assertOneCopyForEachSubscription(from, resources.connect(two.clientPort(), "A"));
    }

    @Test
    void shouldDialALearnedServerWithTheLoginOfAUrlIfItsOwnPasswordIsHashed() throws IOException {
        String hash = Password.hash("s3cret".toCharArray(), 4);
        RouteNode seed = start("seed", settings().withLogin("route", hash));
        String url = "route:s3cret@127.0.0.1:" + seed.port();

        RouteNode one = start("one", settings().withLogin("route", hash).dialling(url));
        start("two", settings().withLogin("route", hash).dialling(url));

        awaitPeers(one, "seed", "two");
    }

    @Test
    void shouldExpectTheConfiguredHostNameInTheCertificateOfALearnedServer(@TempDir Path directory) throws Exception {
        TlsSettings tls = tls(TestKeys.generate(directory, "member", "localhost"));
        RouteNode seed = start("seed", settings().with(own -> own.tls = tls));
        RouteNode.Settings member = settings().with(own -> own.tls = tls).dialling("localhost:" + seed.port());

        RouteNode one = start("one", member);
        start("two", member);

        awaitPeers(one, "seed", "two");
        assertThat(one.links()).allMatch(link -> !link.tlsVersion().isEmpty());
    }

    @Test
    void shouldAdmitAServerOnlyWhileItsCertificateNamesTheUser(@TempDir Path directory) throws Exception {
        TestKeys keys = TestKeys.generate(directory, "member", "localhost");
        TlsSettings mapped = tls(keys, new PeerNames(true, false, "localhost", List.of()));
        RouteNode seed = start("seed", settings().withLogin("localhost", "").with(own -> own.tls = mapped));
        start("one", settings().with(own -> own.tls = mapped).dialling("localhost:" + seed.port()));
        awaitPeers(seed, "one");

        seed.reload(settings().withLogin("other", "").with(own -> own.tls = mapped.withPeers("other", List.of())));

        await().until(() -> seed.failedHandshakes() > 0);
        awaitPeers(seed);
    }

    @Test
    void shouldDialAServerThatOnlyAnotherNodeKnowsButNeverThatNode() throws IOException {
        RouteNode a = resources.add(new RouteNode("a", "group", settings()));
        RouteNode b = resources.add(new RouteNode("b", "group", settings().dialling(a.port())));
        a.tell(b);
        await().until(() -> b.failedHandshakes() > 0);

        RouteNode other = start("other", settings().dialling(a.port()));

        awaitPeers(other, "a", "b");
        awaitPeers(a, "other");
        awaitPeers(b, "other");
    }

    @Test
    void shouldEndWithOneRouteIfBothSidesDialAtOnce() throws Exception {
        RouteNode one = start("one", settings());
        RouteNode two = start("two", settings());

        one.reload(settings()
                .dialling(two.port())
                .dialling("localhost:" + two.port())
                .dialling(one.port()));
        two.reload(settings().dialling(one.port()));

        await().until(() -> one.confirmedRoutes() == 1 && two.confirmedRoutes() == 1);
        awaitPeers(one, "two");
        awaitPeers(two, "one");
    }

    @Test
    void shouldDialAnAddedUrlAndCloseTheRouteOfARemovedOne() throws IOException {
        RouteNode one = start("one", settings());
        RouteNode two = start("two", settings());

        one.reload(settings().dialling(two.port()));
        awaitPeers(two, "one");
        one.reload(settings());

        awaitPeers(two);
        awaitPeers(one);
    }

    @Test
    void shouldDialAConfiguredServerAgainWhenItsOwnRouteToUsHasEnded() throws IOException {
        RouteNode one = start("one", settings());
        RouteNode two = start("two", settings().dialling(one.port()));
        awaitPeers(one, "two");
        one.reload(settings().dialling(two.port()));
        await().until(() -> one.failedHandshakes() > 0);

        two.reload(settings());

        await().until(() -> one.links().stream().anyMatch(LinkStatus::isDialled));
    }

    private static RouteNode.Settings unnamed(String generated) {
        return settings().with(each -> each.cluster = new ClusterName(generated, true));
    }

    @Test
    void shouldAgreeOnTheGreatestGeneratedNameUntilAMemberHasAConfiguredOne() throws Exception {
        RouteNode a = start("a", unnamed("y"));
        RouteNode b = start("b", unnamed("x").dialling(a.port()));
        RouteNode c = start("c", unnamed("z").dialling(b.port()));
        awaitPeers(a, "b", "c");
        await().until(() -> List.of(a, b, c).stream()
                .allMatch(node -> node.context.clusterName().equals("z")));

        awaitPeers(start("d", settings().dialling(c.port())), "a", "b", "c");

        assertThat(List.of(a, b, c))
                .allMatch(node -> node.context.presentName().equals(new ClusterName(RouteNode.CLUSTER, false)));
    }
}

package io.stanchion.gateway.link.supercluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.link.ClusterName;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.Resources;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.tls.TlsSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The client port and the gateway port of one node. The users {@code A} and {@code B} have the password {@code p}, and an account each. */
final class TestNode implements AutoCloseable {
    final NodeMetadata facts = new NodeMetadata();
    final NatsServer server;
    private final LinkContext context;
    private final SuperCluster superCluster;
    private final Settings settings;

    /** The block {@code gateway}. */
    static final class Settings {
        final String name;
        final List<RemoteClusterConfig> remotes = new ArrayList<>();
        String user = "";
        String password = "";
        TlsSettings tls = TlsSettings.OFF;
        boolean rejectsUnknown;
        String jetStreamDomain;

        Settings(String name) {
            this.name = name;
        }

        Settings dialling(String cluster, int port) {
            return dialling(cluster, "127.0.0.1:" + port);
        }

        Settings dialling(String cluster, String url) {
            remotes.add(new RemoteClusterConfig(
                    cluster, List.of(LinkUrl.parse(url, 0).orElseThrow()), null));
            return this;
        }

        Settings withLogin(String newUser, String newPassword) {
            user = newUser;
            password = newPassword;
            return this;
        }

        Settings withTls(TlsSettings newTls) {
            tls = newTls;
            return this;
        }

        Settings withJetStream(String domain) {
            jetStreamDomain = domain;
            return this;
        }

        Settings rejectingUnknown() {
            rejectsUnknown = true;
            return this;
        }

        TestNode start(Resources resources) throws IOException {
            return resources.add(new TestNode(this));
        }

        SuperClusterConfig toConfig() {
            LinkTimeouts timeouts = new LinkTimeouts(TIMEOUT_MILLIS, 0, 0, 0);
            String advertise = tls.isOn() ? "localhost" : "";
            return new SuperClusterConfig(
                    name, "127.0.0.1", 0, advertise, user, password, tls, timeouts, rejectsUnknown, 0, false, remotes);
        }
    }

    private TestNode(Settings settings) throws IOException {
        List<User> users = Stream.of("A", "B", "LATE")
                .map(name -> User.withPassword(name, Password.of("p")).in(name))
                .toList();
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .names(settings.name + "-1", settings.name)
                .threads(2)
                .jetStream(settings.jetStreamDomain)
                .authenticator(new Authenticator(users, "", TIMEOUT_MILLIS))
                .build();
        this.settings = settings;
        this.server = NatsServer.start(config, new Accounts(), () -> false, () -> true);
        this.context = new LinkContext(server, facts, () -> new ClusterName(settings.name, false), () -> settings.name);
        this.superCluster = new SuperCluster(context, settings.toConfig());
        superCluster.open();
    }

    static Settings named(String cluster) {
        return new Settings(cluster);
    }

    int clientPort() {
        return server.port();
    }

    int port() {
        return superCluster.port();
    }

    Settings settings() {
        return settings;
    }

    void reload(Settings changed) throws IOException {
        superCluster.prepare(changed.toConfig(), context.gateway().tlsLoader()).apply();
    }

    void becomeLameDuck() {
        superCluster.becomeLameDuck();
    }

    List<LinkStatus> links() {
        return context.links().statuses(LinkProtocol.SUPER_CLUSTER);
    }

    long failedHandshakes() {
        return context.links().totals(LinkProtocol.SUPER_CLUSTER).failedHandshakes();
    }

    /** The clusters to which this node has an outbound link, sorted. */
    List<String> outbound() {
        return links().stream()
                .filter(LinkStatus::isDialled)
                .map(link -> link.identity().cluster())
                .sorted()
                .toList();
    }

    @Override
    public void close() {
        superCluster.close();
        context.closeLinks();
        server.close();
    }
}

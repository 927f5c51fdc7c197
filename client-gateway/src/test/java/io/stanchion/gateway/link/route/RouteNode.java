package io.stanchion.gateway.link.route;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;

import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.link.ClusterName;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.NodeMetadata;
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
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The client port and the route port of one node. The users {@code A}, {@code B} and {@code LATE} have the password {@code p}, and an account
 * each.
 */
final class RouteNode implements AutoCloseable {
    static final String CLUSTER = "east";

    final NodeMetadata facts = new NodeMetadata();
    final NatsServer server;
    final LinkContext context;
    private final RouteLinkService routes;

    /** The block {@code cluster}. */
    static final class Settings {
        final List<LinkUrl> urls = new ArrayList<>();
        int port;
        String advertise = "";
        boolean noAdvertise;
        ClusterName cluster = new ClusterName(CLUSTER, false);
        String user = "";
        String password = "";
        TlsSettings tls = TlsSettings.OFF;
        SubjectRules imports = SubjectRules.ALL;
        SubjectRules exports = SubjectRules.ALL;

        Settings dialling(int otherPort) {
            return dialling("127.0.0.1:" + otherPort);
        }

        Settings dialling(String url) {
            urls.add(LinkUrl.parse(url, 0).orElseThrow());
            return this;
        }

        Settings withLogin(String newUser, String newPassword) {
            user = newUser;
            password = newPassword;
            return this;
        }

        Settings with(Consumer<Settings> change) {
            change.accept(this);
            return this;
        }

        RouteConfig toConfig() {
            LinkTimeouts timeouts = new LinkTimeouts(TIMEOUT_MILLIS, 0, 0, 0);
            return new RouteConfig(
                    "127.0.0.1",
                    port,
                    advertise,
                    noAdvertise,
                    user,
                    password,
                    tls,
                    urls,
                    0,
                    imports,
                    exports,
                    timeouts);
        }
    }

    /** A node that is a Raft group of its own. */
    RouteNode(String name, Settings settings) throws IOException {
        this(name, name, settings);
    }

    RouteNode(String name, String group, Settings settings) throws IOException {
        List<User> users = Stream.of("A", "B", "LATE")
                .map(user -> User.withPassword(user, Password.of("p")).in(user))
                .toList();
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .names(name, CLUSTER)
                .threads(2)
                .authenticator(new Authenticator(users, "", TIMEOUT_MILLIS))
                .build();
        this.server = NatsServer.start(config, new Accounts(), () -> false, () -> true);
        this.context = new LinkContext(server, facts, () -> settings.cluster, () -> group);
        this.routes = new RouteLinkService(context, settings.toConfig());
        routes.open();
    }

    static Settings settings() {
        return new Settings();
    }

    static SubjectRules allowing(String... patterns) {
        return new SubjectRules(
                Stream.of(patterns).map(SubjectRules.Entry::parse).toList(), List.of());
    }

    static SubjectRules denying(String pattern) {
        return new SubjectRules(null, List.of(SubjectRules.Entry.parse(pattern)));
    }

    /** Gives the other node the facts of this one, as the mesh does. */
    void tell(RouteNode other) {
        Runnable copy = () -> other.facts.setPeer(server.serverName(), facts.own());
        facts.onOwnChange(copy);
        context.execute(copy);
    }

    int clientPort() {
        return server.port();
    }

    int port() {
        return routes.status().port();
    }

    Router router(String account) {
        return server.accounts().named(account).router();
    }

    void reload(Settings changed) throws IOException {
        routes.prepare(changed.toConfig(), context.gateway().tlsLoader()).apply();
    }

    void becomeLameDuck() {
        routes.becomeLameDuck();
    }

    List<LinkStatus> links() {
        return context.links().statuses(LinkProtocol.ROUTE);
    }

    /** The names of the servers to which this node has a route, sorted. */
    List<String> peers() {
        return links().stream()
                .map(link -> link.identity().serverName())
                .sorted()
                .toList();
    }

    /** How many routes both sides have accepted. */
    int confirmedRoutes() {
        return facts.own()
                .getOrDefault(NodeMetadata.Topic.ROUTED_SERVER, Set.of())
                .size();
    }

    long failedHandshakes() {
        return context.links().totals(LinkProtocol.ROUTE).failedHandshakes();
    }

    @Override
    public void close() {
        routes.close();
        context.closeLinks();
        server.close();
    }
}

package io.stanchion.gateway.link;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.link.status.LinkTotals;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.websocket.WebSocketOffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;

/** A server whose links speak the {@link MinimalDialect}. */
final class LinkFixture implements AutoCloseable {
    /** No timeout ends a link during a test. */
    static final LinkTimeouts NO_TIMEOUTS = new LinkTimeouts(TIMEOUT_MILLIS * 2L, 0, 0, TIMEOUT_MILLIS * 2L);

    final NatsServer server;
    final LinkContext context;
    final Router router;
    Authenticator authenticator = Authenticator.OPEN;

    /** What the router takes new links for. */
    volatile HopKind hop = HopKind.LEAF;

    private final BlockingQueue<MinimalDialect> accepted = new LinkedBlockingQueue<>();
    private final BlockingQueue<MinimalDialect> dialled = new LinkedBlockingQueue<>();
    private final List<AutoCloseable> opened = new ArrayList<>();

    LinkFixture(ConnectionLimits limits) throws IOException {
        GatewayConfig config = GatewayConfig.builder()
                .address("127.0.0.1", 0)
                .threads(2)
                .limits(limits)
                .build();
        server = NatsServer.start(config, new Accounts(), () -> false, () -> true);
        context =
                new LinkContext(server, new NodeMetadata(), () -> new ClusterName("cluster", false), () -> "identity");
        router = server.accounts().global().router();
    }

    LinkAcceptor listen(LinkTimeouts timeouts, ServerTls tls) throws IOException {
        LinkAcceptor listener = context.reserve(LinkProtocol.LEAF, "127.0.0.1", 0);
        opened.add(listener);
        listener.configure(timeouts, tls);
        Authenticator logins = authenticator;
        listener.open(link -> add(accepted, new MinimalDialect(context, link, logins, tls != null, hop)));
        return listener;
    }

    LinkDialler dial(DialTls tls, boolean isTlsFirst, RetryPolicy retries, String... urls) {
        List<LinkUrl> parsed = List.of(urls).stream()
                .map(url -> LinkUrl.parse(url, 0).orElseThrow())
                .toList();
        LinkDialler dialler = context.dial(
                new DialSettings(
                        LinkProtocol.LEAF,
                        "test",
                        parsed,
                        false,
                        tls,
                        isTlsFirst,
                        NO_TIMEOUTS,
                        TIMEOUT_MILLIS,
                        0,
                        retries,
                        WebSocketOffer.NONE,
                        null),
                link -> add(dialled, new MinimalDialect(context, link, Authenticator.OPEN, tls != null, hop)));
        opened.add(dialler);
        return dialler;
    }

    private static LinkDialect add(BlockingQueue<MinimalDialect> queue, MinimalDialect dialect) {
        queue.add(dialect);
        return dialect;
    }

    /** A peer that has read the first INFO. */
    RawPeer connect(LinkAcceptor listener) throws IOException {
        RawPeer peer = RawPeer.connect(listener.port());
        opened.add(peer);
        peer.readLine();
        return peer;
    }

    /** A peer whose link is established, and that has read all announced interest. */
    RawPeer logIn(LinkAcceptor listener, String connect) throws IOException {
        RawPeer peer = connect(listener);
        peer.say("CONNECT " + connect);
        peer.roundTrip();
        return peer;
    }

    MinimalDialect nextAccepted() throws InterruptedException {
        return Objects.requireNonNull(accepted.poll(TIMEOUT_MILLIS, MILLISECONDS));
    }

    MinimalDialect nextDialled() throws InterruptedException {
        return Objects.requireNonNull(dialled.poll(TIMEOUT_MILLIS, MILLISECONDS));
    }

    LinkTotals totals() {
        return context.links().totals(LinkProtocol.LEAF);
    }

    static <T> T result(Future<T> future) throws Exception {
        return future.get(TIMEOUT_MILLIS, MILLISECONDS);
    }

    @Override
    public void close() throws Exception {
        context.closeLinks();
        for (AutoCloseable each : opened) {
            each.close();
        }
        server.close();
    }
}

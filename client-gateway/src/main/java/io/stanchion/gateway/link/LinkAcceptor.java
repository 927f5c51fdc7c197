package io.stanchion.gateway.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.stanchion.gateway.connection.ConnectionHeapCost;
import io.stanchion.gateway.connection.ConnectionSlots;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.net.Acceptor;
import io.stanchion.gateway.net.ClientUrls;
import io.stanchion.gateway.net.ReservedPort;
import io.stanchion.gateway.net.TlsUpgrade;
import io.stanchion.gateway.security.AddressLimitKey;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.limit.Limit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A port on which other servers open links: first reserved, then open, then closed permanently. Thread-safe. */
public final class LinkAcceptor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LinkAcceptor.class);

    private final LinkContext context;
    private final LinkProtocol protocol;
    private final Acceptor acceptor;
    private volatile Settings settings = new Settings(LinkTimeouts.DEFAULT, null);

    private record Settings(LinkTimeouts timeouts, @Nullable ServerTls tls) {}

    LinkAcceptor(LinkContext context, LinkProtocol protocol, String host, int port) throws IOException {
        this.context = context;
        this.protocol = protocol;
        this.acceptor = new Acceptor(ReservedPort.of(purposeOf(protocol), host, port));
        context.gateway().ocsp().watch(() -> ServerTls.staplesOf(settings.tls));
    }

    private static ReservedPort.Purpose purposeOf(LinkProtocol protocol) {
        return switch (protocol) {
            case LEAF -> ReservedPort.Purpose.LEAF_NODES;
            case SUPER_CLUSTER -> ReservedPort.Purpose.SUPER_CLUSTER;
            case ROUTE -> ReservedPort.Purpose.ROUTES;
        };
    }

    /** The bound port, open or not. */
    public int port() {
        return acceptor.port();
    }

    /**
     * Each {@code host:port} under which other servers reach this port.
     *
     * @param advertise {@code host} or {@code host:port}, which replaces the address of the listener; empty for none
     */
    public List<String> urls(String advertise) throws IOException {
        return ClientUrls.of(acceptor.host(), advertise, port());
    }

    /**
     * Applies to links that are accepted from now on.
     *
     * @param tls null for none. On a leaf link TLS starts as for a client, usually after INFO; on all others at the first byte.
     */
    public void configure(LinkTimeouts timeouts, @Nullable ServerTls tls) {
        settings = new Settings(timeouts, tls);
    }

    /** Begins to accept links, leaf links also at the port for WebSockets. {@code dialects} is called on the event loop of each new link. */
    public void open(Function<Link, LinkDialect> dialects) throws IOException {
        if (context.server().eventLoops().listen(acceptor, pipeline -> accept(pipeline, dialects))) {
            log.info(
                    "Listening for {} connections on {}",
                    protocol.title().toLowerCase(Locale.ROOT),
                    ClientUrls.url(acceptor.host(), port()));
            if (protocol == LinkProtocol.LEAF) {
                context.server().acceptLeafNodes((socket, tls) -> tryCreateHandler(socket, tls, dialects));
            }
        }
    }

    private void accept(ChannelPipeline pipeline, Function<Link, LinkDialect> dialects) {
        ServerTls tls = settings.tls;
        Channel socket = pipeline.channel();
        LinkSocketHandler handler = tryCreateHandler(socket, tls, dialects);
        if (handler == null) {
            var unused = socket.close();
            return;
        }
        pipeline.addLast(handler);
        if (tls != null && protocol == LinkProtocol.LEAF) {
            TlsUpgrade.addTo(pipeline, tls);
            context.gateway().decodeInTurns(socket);
        } else if (tls != null) {
            TlsUpgrade.addFirst(pipeline, tls);
        }
    }

    private @Nullable LinkSocketHandler tryCreateHandler(
            Channel socket, @Nullable ServerTls tls, Function<Link, LinkDialect> dialects) {
        ConnectionSlots.Slot slot = tryAcquireSlot(socket, tls != null);
        if (slot == null) {
            return null;
        }
        socket.closeFuture().addListener(closed -> slot.release());
        LinkEndpoint endpoint = new LinkEndpoint.Accepted(settings.timeouts, tls, slot);
        return new LinkSocketHandler(() -> {
            Link link = new Link(context, protocol, socket, endpoint).open(dialects);
            slot.grow(link.webSocket().memoryBytes());
            return link;
        });
    }

    private ConnectionSlots.@Nullable Slot tryAcquireSlot(Channel socket, boolean hasTls) {
        if (!(socket.remoteAddress() instanceof InetSocketAddress remote)) {
            return null; // closed already
        }
        long network = AddressLimitKey.of(remote.getAddress().getAddress());
        int bytes = LinkMemory.ofLink(hasTls) + ConnectionHeapCost.ofLogin(hasTls);
        return context.loginSlots().tryAcquire(network, bytes, () -> {
            context.gateway()
                    .limitCounters()
                    .record(
                            Limit.LINK_MEMORY,
                            "{} - {} connection closed: too many links have not logged in; STANCHION_HEAP limits their number",
                            remote.getHostString(),
                            protocol.title());
            var unused = socket.close();
        });
    }

    /** Stops accepting links. Those that are open stay open. */
    @Override
    public void close() {
        acceptor.close();
        if (protocol == LinkProtocol.LEAF) {
            context.server().acceptLeafNodes(null);
        }
    }
}

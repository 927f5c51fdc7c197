package io.stanchion.node.peer;

import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.stanchion.gateway.net.NettySocketTransport;
import io.stanchion.gateway.security.ocsp.JsseStapling;
import io.stanchion.gateway.security.ocsp.OcspNodeCheck;
import io.stanchion.gateway.security.ocsp.OcspService;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.tls.ReloadableTlsIdentity;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.gateway.security.tls.TlsIdentity;
import io.stanchion.limit.LimitCounters;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.raftsm.transport.TransportSettings;
import io.stanchion.raftsm.transport.TransportSettings.Security;
import io.stanchion.raftsm.transport.TransportSettings.Sockets;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the nodes of a cluster secure the connections between them: with mutual TLS, or not at all if only this machine can reach them. The
 * same identity serves the peer port and the Raft port. Thread-safe.
 */
public final class PeerTls {
    /** No TLS: for clusters on loopback addresses. */
    public static final PeerTls OFF = new PeerTls(null);

    private static final Logger log = LoggerFactory.getLogger(PeerTls.class);
    private static final RateLimitedLogger REFUSALS = new RateLimitedLogger(log::warn);

    /**
     * A resumed TLS session is not checked again, so after a renewal a node with an old certificate could return with it. Sessions
     * therefore end after this time.
     */
    private static final int SESSION_SECONDS = 1;

    private static final String VERSION = "TLSv1.3";

    /** gRPC requires HTTP/2. */
    private static final ApplicationProtocolConfig HTTP_2 = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2);

    /**
     * The expiry time of certificates that never expire (RFC 5280, section 4.1.2.5), such as the certificate derived from a shared secret.
     */
    private static final Instant NO_END = Instant.parse("9999-12-31T23:59:59Z");

    private static final Duration EXPIRY_NOTICE = Duration.ofDays(30);

    private final @Nullable ReloadableTlsIdentity identity;

    /** Null in the commands of the command line. */
    private volatile @Nullable OcspService ocsp;

    private enum Port {
        /** gRPC verifies certificates on {@link GrpcThreads}, which may wait for an OCSP responder. */
        PEER,
        /** Verifies certificates on event loops, which must not wait. */
        RAFT
    }

    private enum Role {
        CLIENT,
        SERVER,
        STAPLING_SERVER
    }

    private PeerTls(@Nullable ReloadableTlsIdentity identity) {
        this.identity = identity;
    }

    public static PeerTls with(TlsIdentity identity) {
        return new PeerTls(new ReloadableTlsIdentity(identity, PeerTls::logRejectedCertificate));
    }

    private static void logRejectedCertificate(String server, CertificateException reason) {
        if (reason instanceof OcspNodeCheck.PendingException) {
            log.debug("a connection between nodes must be opened again: {}", reason.getMessage());
        } else if (server.isEmpty()) {
            REFUSALS.write(
                    "refused a connection of a node that does not belong to this cluster: {}", TlsErrors.of(reason));
        } else {
            REFUSALS.write(
                    "did not connect to {}, which does not belong to this cluster: {}", server, TlsErrors.of(reason));
        }
    }

    public boolean isOn() {
        return identity != null;
    }

    /**
     * Staples, and checks the other nodes, whenever the settings ask for that. Call it once, before the first connection.
     *
     * @throws IOException if the node must not run with the status of its certificate
     */
    public void useOcsp(OcspService service) throws IOException {
        if (identity != null) {
            ocsp = service;
            renew(identity.current(), service.settings().stapling());
            service.watch(() -> present().current().staples());
            service.watchNodes(() -> present().current().nodeCheck());
        }
    }

    /**
     * Uses another identity for all connections that are opened from now on. Returns whether the certificate has changed.
     *
     * @throws IOException if the node must not run with the status of that certificate; then nothing changes
     */
    public boolean renew(TlsIdentity next, OcspSettings.Stapling stapling) throws IOException {
        TlsIdentity before = present().current();
        present().reload(withOcsp(next, stapling));
        return !before.certificate().equals(next.certificate());
    }

    /** Throws if {@link #renew} would, and changes nothing. */
    public void check(TlsIdentity next, OcspSettings.Stapling stapling) throws IOException {
        withOcsp(next, stapling);
    }

    private TlsIdentity withOcsp(TlsIdentity next, OcspSettings.Stapling stapling) throws IOException {
        OcspService service = ocsp;
        return service == null
                ? next
                : next.withOcsp(
                        service, service.settings().with(stapling), present().current());
    }

    /** Logs a warning if the certificate of this node or an issuer expires soon: then no other node would connect to it any more. */
    public void warnOfExpiry(Instant now) {
        if (identity == null) {
            return;
        }
        Instant end = identity.current().expiry();
        if (end.isBefore(now.plus(EXPIRY_NOTICE))) {
            log.warn(
                    "the certificate of this node for the other nodes, or one of its issuers, expires at {};"
                            + " replace it in cert_file or ca_file",
                    end);
        }
    }

    /** When the certificate of this node or an issuer expires; null if there is none, or it never does. */
    public @Nullable Instant expiry() {
        Instant end = identity == null ? NO_END : identity.current().expiry();
        return end.isBefore(NO_END) ? end : null;
    }

    public X509ExtendedKeyManager keyManager() {
        return present().keyManager();
    }

    private ReloadableTlsIdentity present() {
        if (identity == null) {
            throw new IllegalStateException("connections between nodes are not secured");
        }
        return identity;
    }

    public void secure(NettyServerBuilder server) {
        if (identity != null) {
            server.sslContext(newServerContext(Port.PEER));
        }
    }

    void secure(NettyChannelBuilder channel) {
        if (identity == null) {
            channel.usePlaintext();
        } else {
            channel.sslContext(newContext(Port.PEER, Role.CLIENT));
        }
    }

    /** For the Raft port: the security of the peer port, and the kind of sockets that clients get. */
    public TransportSettings forRaft(String host, int port, MemoryPlan memory) {
        NettySocketTransport transport = NettySocketTransport.best();
        Sockets sockets = new Sockets(transport.newIoHandlers(), transport.serverSocket(), transport.socket());
        return new TransportSettings(host, port, sockets, raftSecurity(memory.limitCounters()), memory);
    }

    private Optional<Security> raftSecurity(LimitCounters limitCounters) {
        return identity == null
                ? Optional.empty()
                : Optional.of(new Security(
                        newServerContext(Port.RAFT),
                        newContext(Port.RAFT, Role.CLIENT),
                        new TlsHandshakeQuota(limitCounters)));
    }

    private SslContext newServerContext(Port port) {
        return new StaplingServerContext(
                newContext(port, Role.SERVER),
                () -> !present().current().staples().isEmpty(),
                () -> newContext(port, Role.STAPLING_SERVER));
    }

    /**
     * Avoids Netty's builder. Before it creates its first server context, the builder parses a key to probe the JDK's TLS. It uses Bouncy
     * Castle if available, which loads that library with all its curves. That cost half a second of CPU time and 60 MB of memory at each
     * start.
     */
    private SslContext newContext(Port port, Role role) {
        boolean isClient = role == Role.CLIENT;
        try {
            SSLContext context =
                    role == Role.STAPLING_SERVER ? JsseStapling.newContext() : SSLContext.getInstance(VERSION);
            TrustManager trust = present().trustManager(port == Port.PEER);
            context.init(new KeyManager[] {keyManager()}, new TrustManager[] {trust}, null);
            SSLSessionContext sessions =
                    isClient ? context.getClientSessionContext() : context.getServerSessionContext();
            sessions.setSessionTimeout(SESSION_SECONDS);
            return new JdkSslContext(
                    context,
                    isClient,
                    null, // the ciphers that Netty prefers
                    IdentityCipherSuiteFilter.INSTANCE,
                    port == Port.PEER ? HTTP_2 : ApplicationProtocolConfig.DISABLED,
                    isClient ? ClientAuth.NONE : ClientAuth.REQUIRE,
                    new String[] {VERSION},
                    false);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // the JDK's TLS provider is always available
        }
    }
}

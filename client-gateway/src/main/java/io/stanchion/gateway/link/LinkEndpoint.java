package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.ConnectionSlots;
import io.stanchion.gateway.security.tls.ServerTls;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** This node's end of a new link: it was accepted by a {@link LinkAcceptor}, or dialled by a {@link LinkDialler}. */
sealed interface LinkEndpoint {
    LinkTimeouts timeouts();

    /** The time within which the link must be established. */
    long handshakeMillis();

    /** @param slot limits the memory of links that have not logged in; see {@link ConnectionSlots} */
    record Accepted(LinkTimeouts timeouts, @Nullable ServerTls tls, ConnectionSlots.Slot slot) implements LinkEndpoint {
        @Override
        public long handshakeMillis() {
            return timeouts.effectiveLoginMillis()
                    + (tls == null ? 0 : tls.settings().timeoutMillis());
        }
    }

    /**
     * @param certifiedHost the name that the certificate of the other server must have
     * @param hadTls whether the other side has asked for TLS on an earlier link, so that it must do so again
     * @param onEnded called on the link's event loop, after {@link LinkDialect#onClosed}
     */
    record Dialled(DialSettings settings, LinkUrl url, String certifiedHost, boolean hadTls, Consumer<Link> onEnded)
            implements LinkEndpoint {
        @Override
        public LinkTimeouts timeouts() {
            return settings.timeouts();
        }

        @Override
        public long handshakeMillis() {
            return timeouts().effectiveLoginMillis() + settings.firstInfoTimeoutMillis() + tls().timeoutMillis();
        }

        DialTls tls() {
            DialTls configured = settings.tls();
            return configured == null ? DialTls.DEFAULT : configured;
        }
    }
}

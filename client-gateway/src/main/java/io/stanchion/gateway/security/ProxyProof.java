package io.stanchion.gateway.security;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether one connection comes through a trusted NATS proxy, which signs the nonce in {@code proxy_sig}. Owned by its event loop. */
public final class ProxyProof {
    private boolean isSigned;
    private @Nullable Nkey signer;

    /** As in nats-server, a signature is ignored if no proxy is trusted. Only the first one counts, because each costs CPU time. */
    public void verify(List<Nkey> trusted, String nonce, String signature) {
        if (!isSigned && !signature.isEmpty() && !trusted.isEmpty()) {
            isSigned = true;
            signer = trusted.stream()
                    .filter(key -> key.hasSigned(nonce, signature))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** Why the connection is refused now, for the log; empty if it is not. */
    public String refusal(List<Nkey> trusted, boolean isProxyRequired) {
        if (isSigned) {
            return signer != null && trusted.contains(signer) ? "" : "the key of the proxy is not in proxies.trusted";
        }
        return isProxyRequired ? "the user has proxy_required, but has not connected through a trusted proxy" : "";
    }
}

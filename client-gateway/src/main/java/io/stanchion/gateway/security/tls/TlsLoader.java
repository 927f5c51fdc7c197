package io.stanchion.gateway.security.tls;

import io.stanchion.gateway.security.ocsp.CertificatePaths;
import io.stanchion.gateway.security.ocsp.OcspPeerCheck;
import io.stanchion.gateway.security.ocsp.OcspPeerKind;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.ocsp.OcspService;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.gateway.security.ocsp.OcspStaple;
import io.stanchion.gateway.security.ocsp.OcspStaple.Need;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Loads the TLS of ports and links with their staples and OCSP checks. Its methods block, possibly for a responder. Immutable. */
public final class TlsLoader {
    private final OcspService service;
    private final OcspSettings settings;

    /** @param settings those of the service, or those of a reload that has not been applied yet */
    public TlsLoader(OcspService service, OcspSettings settings) {
        this.service = service;
        this.settings = settings;
    }

    /**
     * Returns null if TLS is off.
     *
     * @param block the name of the configuration block, for error messages
     * @param peers who connects to the port
     * @throws IOException with one line that names the setting
     */
    public @Nullable ServerTls loadIfOn(TlsSettings tls, String block, OcspPeerKind peers) throws IOException {
        if (!tls.isOn()) {
            return null;
        }
        Named authorities = new Named(block + ".ca_file", tls.authorityFile());
        List<CertifiedKey> keys = new ArrayList<>(ServerTls.readKeys(tls, block));
        List<OcspStaple> staples = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            CertifiedKey key = keys.get(i);
            if (settings.stapling().appliesTo(key.certificate())) {
                // nats-server does not staple for leaf nodes, so its files may have any certificate there.
                var source = new OcspStaple.Source(
                        block,
                        tls.certificates().get(i).certificate(),
                        key.chain(),
                        peers == OcspPeerKind.SPOKE ? Need.NOTHING : Need.RESPONSE);
                Optional<OcspStaple> staple = OcspStaple.load(service, settings, source, pathsTo(authorities));
                if (staple.isPresent()) {
                    staples.add(staple.get());
                    keys.set(i, new CertifiedKey(key.key(), staple.get().chain()));
                }
            }
        }
        OcspPeerSettings rules = peers == OcspPeerKind.SERVER ? rulesForServers(staples) : tls.ocspPeer();
        return ServerTls.load(
                tls, block, keys, new ServerTls.Ocsp(List.copyOf(staples), newPeerCheck(rules, peers, authorities)));
    }

    /** As in nats-server, a port for routes or gateways that has a staple demands a good status of the other servers too. */
    public static OcspPeerSettings rulesForServers(List<OcspStaple> staples) {
        return staples.isEmpty() ? OcspPeerSettings.OFF : OcspPeerSettings.ON;
    }

    /** Returns null if the rules are off. */
    public @Nullable OcspPeerCheck newPeerCheck(OcspPeerSettings rules, OcspPeerKind peers, Named authorities)
            throws IOException {
        return rules.isOn()
                ? new OcspPeerCheck(service, peers, rules, pathsTo(authorities), settings.stapling())
                : null;
    }

    private static CertificatePaths pathsTo(Named authorities) throws IOException {
        return authorities.file().isEmpty()
                ? CertificatePaths.ofDefaultAuthorities()
                : new CertificatePaths(List.of(PemFiles.certificates(authorities.setting(), authorities.file())));
    }
}

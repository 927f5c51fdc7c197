package io.stanchion.gateway.link.status;

import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.security.tls.ServerTls;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The certificates that a node presents to other servers, as they were read last. */
public record LinkCertificates(List<OfPort> ports, List<OfRemote> remotes) {
    public static final LinkCertificates NONE = new LinkCertificates(List.of(), List.of());

    /** @param block the path of the block {@code tls} */
    public record OfPort(LinkProtocol protocol, String block, ServerTls tls) {}

    /** The client certificate for one hub or cluster. The expiry covers the issuers in its file. */
    public record OfRemote(LinkProtocol protocol, String file, Instant expiry) {}

    /** The earliest expiry of each kind of link that has a certificate. */
    public Map<LinkProtocol, Instant> expiries() {
        Map<LinkProtocol, Instant> earliest = new EnumMap<>(LinkProtocol.class);
        ports.forEach(port -> earliest.put(port.protocol, port.tls.expiry()));
        remotes.forEach(remote -> earliest.merge(remote.protocol, remote.expiry, (a, b) -> a.isBefore(b) ? a : b));
        return earliest;
    }

    /** A warning for each file with a certificate that expires soon. */
    public List<String> expiryWarnings(Instant now) {
        List<String> warnings = new ArrayList<>();
        ports.forEach(port -> warnings.addAll(port.tls.expiryWarnings(port.block, now)));
        remotes.stream()
                .filter(remote -> remote.expiry.isBefore(now.plus(ServerTls.EXPIRY_NOTICE)))
                .map(remote -> "a certificate in " + remote.file + " expires at " + remote.expiry + "; replace it")
                .distinct()
                .forEach(warnings::add);
        return warnings;
    }
}

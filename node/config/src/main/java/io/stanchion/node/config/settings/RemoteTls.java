package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.security.OcspPeerBlock;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The block {@code tls} of a server that this node dials.
 *
 * @param isFirst whether the handshake comes before INFO
 */
record RemoteTls(OutboundTlsSettings files, Duration timeout, boolean isFirst, OcspPeerSettings ocspPeer) {
    private static final Duration TIMEOUT = Duration.ofMillis(TlsSettings.OFF.timeoutMillis());

    /**
     * Null if the block has no key {@code tls}.
     *
     * @param path of the list of servers, for errors about the files
     */
    static @Nullable RemoteTls takeFrom(BlockReader outer, String path, List<Fault> faults) {
        ConfigValue value = outer.take("tls");
        if (value == null) {
            return null;
        }
        BlockReader block = new BlockReader(value, faults);
        Duration timeout = NestedType.seconds(block, "timeout", TIMEOUT);
        boolean isFirst = TlsType.firstMillis(block) > 0;
        OcspPeerSettings ocspPeer = OcspPeerBlock.takeFrom(block, faults);
        OutboundTlsSettings files = TlsType.readOutbound(block, path + ".tls", faults);
        if (ocspPeer.isOn() && files.skipsVerification()) {
            block.fault("ocsp_peer: needs a verified certificate; remove insecure");
        }
        return new RemoteTls(files, timeout, isFirst, ocspPeer);
    }

    /** Empty for null. */
    static String show(@Nullable RemoteTls tls) {
        return tls == null
                ? ""
                : new NestedType.Shown()
                        .add("certs", TlsType.showCertificates(tls.files.certificates()))
                        .text("ca_file", tls.files.authority().file())
                        .flag("insecure", tls.files.skipsVerification())
                        .text("min_version", tls.files.minVersion().replace("TLSv", ""))
                        .add("cipher_suites", ValueTypes.showList(tls.files.cipherSuites(), suite -> suite))
                        .add("pinned_certs", ValueTypes.showList(List.copyOf(tls.files.pinnedKeys()), pin -> pin))
                        .flag("handshake_first", tls.isFirst)
                        .add("ocsp_peer", OcspPeerBlock.show(tls.ocspPeer))
                        .time("timeout", tls.timeout)
                        .toString();
    }
}

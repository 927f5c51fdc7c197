package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.node.config.security.OcspPeerBlock;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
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
        OutboundTlsSettings files = new OutboundTlsSettings(
                file(block, path, "cert_file"),
                file(block, path, "key_file"),
                file(block, path, "ca_file"),
                block.takeFlag("insecure"));
        if (files.certificate().file().isEmpty() != files.key().file().isEmpty()) {
            block.fault("cert_file and key_file must be set together");
        }
        block.take("verify"); // it concerns only the accepting side, in nats-server too
        RemoteTls tls = new RemoteTls(
                files,
                NestedType.seconds(block, "timeout", TIMEOUT),
                block.takeFlag("handshake_first first immediate"),
                OcspPeerBlock.takeFrom(block, faults));
        if (tls.ocspPeer.isOn() && files.skipsVerification()) {
            block.fault("ocsp_peer: needs a verified certificate; remove insecure");
        }
        block.finish();
        return tls;
    }

    private static Named file(BlockReader block, String path, String key) {
        return new Named(path + ".tls." + key, block.takeTextOr(key, ""));
    }

    /** Empty for null. */
    static String show(@Nullable RemoteTls tls) {
        return tls == null
                ? ""
                : new NestedType.Shown()
                        .text("cert_file", tls.files.certificate().file())
                        .text("key_file", tls.files.key().file())
                        .text("ca_file", tls.files.authority().file())
                        .flag("insecure", tls.files.skipsVerification())
                        .flag("handshake_first", tls.isFirst)
                        .add("ocsp_peer", OcspPeerBlock.show(tls.ocspPeer))
                        .time("timeout", tls.timeout)
                        .toString();
    }
}

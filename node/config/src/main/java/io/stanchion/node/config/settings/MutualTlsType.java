package io.stanchion.node.config.settings;

import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.node.config.security.TlsType;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.util.List;

/**
 * The block {@code tls} of a port for routes or gateways. Both sides always present a certificate, and TLS begins at the first byte. As in
 * nats-server, {@code connection_rate_limit} and {@code ocsp_peer} have no effect there.
 */
final class MutualTlsType extends NestedType<TlsSettings> {
    private final TlsType common = new TlsType(true);

    MutualTlsType() {
        super("a block in { }");
    }

    @Override
    protected TlsSettings read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        TlsSettings tls = common.read(value);
        BlockReader block = new BlockReader(value, faults);
        refuse(block, "insecure", "remove it, and name the authority of the other servers in ca_file");
        refuse(block, "verify_and_map", "remove it, and limit the servers with ca_file or pinned_certs");
        return !tls.isOn()
                ? TlsSettings.OFF
                : new TlsSettings(
                        tls.certificates(),
                        tls.authorityFile(),
                        ClientCertificate.REQUIRED,
                        tls.minVersion(),
                        tls.cipherSuites(),
                        tls.curves(),
                        tls.pinnedKeys(),
                        tls.timeoutMillis(),
                        0,
                        false,
                        0,
                        OcspPeerSettings.OFF);
    }

    @Override
    public String show(TlsSettings value) {
        return common.show(value);
    }
}

package io.stanchion.node.config.security;

import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.util.List;

/** Reads the block {@code resolver_tls} of nats-server. */
public final class ResolverTlsType extends NestedType<OutboundTlsSettings> {
    public ResolverTlsType() {
        super("a block in { }");
    }

    @Override
    public OutboundTlsSettings read(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        block.ignore(
                "timeout min_version minimum_version cipher_suites ciphers pinned_certs ocsp_peer handshake_first first immediate",
                "requests to the account server use the HTTPS defaults of Java");
        return TlsType.readOutbound(block, "resolver_tls", faults);
    }

    @Override
    public String show(OutboundTlsSettings value) {
        return new Shown()
                .add("certs", TlsType.showCertificates(value.certificates()))
                .text("ca_file", value.authority().file())
                .add("insecure", String.valueOf(value.skipsVerification()))
                .toString();
    }
}

package io.stanchion.node.config.security;

import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.node.config.AccountServerConfig;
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
    protected OutboundTlsSettings read(ConfigValue value, List<Fault> faults) {
        BlockReader block = new BlockReader(value, faults);
        String certificate = block.takeTextOr("cert_file", "");
        String key = block.takeTextOr("key_file", "");
        String authority = block.takeTextOr("ca_file", "");
        boolean isInsecure = block.takeFlag("insecure");
        block.take("timeout verify"); // they concern only the server side of TLS, in nats-server too
        block.finish();
        if (certificate.isEmpty() != key.isEmpty()) {
            block.fault("cert_file and key_file must be set together");
        }
        return AccountServerConfig.tls(certificate, key, authority, isInsecure);
    }

    @Override
    public String show(OutboundTlsSettings value) {
        return new Shown()
                .text("cert_file", value.certificate().file())
                .text("key_file", value.key().file())
                .text("ca_file", value.authority().file())
                .add("insecure", String.valueOf(value.skipsVerification()))
                .toString();
    }
}

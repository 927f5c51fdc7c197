package io.stanchion.node.config.security;

import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.node.config.AccountServerConfig;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.ArrayList;
import java.util.List;

/** Reads the block {@code resolver_tls} of nats-server. */
public final class ResolverTlsType implements ValueType<OutboundTlsSettings> {
    @Override
    public OutboundTlsSettings read(ConfigValue value) throws InvalidValueException {
        List<Fault> faults = new ArrayList<>();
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
        InvalidValueException.throwIfAny(faults);
        return AccountServerConfig.tls(certificate, key, authority, isInsecure);
    }

    @Override
    public OutboundTlsSettings parse(String text) throws InvalidValueException {
        throw invalidValue(text);
    }

    @Override
    public String show(OutboundTlsSettings value) {
        List<String> parts = new ArrayList<>();
        if (!value.certificate().file().isEmpty()) {
            parts.add("cert_file: " + ValueTypes.TEXT.show(value.certificate().file()));
            parts.add("key_file: " + ValueTypes.TEXT.show(value.key().file()));
        }
        if (!value.authority().file().isEmpty()) {
            parts.add("ca_file: " + ValueTypes.TEXT.show(value.authority().file()));
        }
        parts.add("insecure: " + value.skipsVerification());
        return "{ " + String.join(", ", parts) + " }";
    }

    @Override
    public String expected() {
        return "a block in { }";
    }
}

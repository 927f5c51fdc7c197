package io.stanchion.node.config.security;

import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.List;

/** Reads {@code ocsp_peer} in a TLS block. */
public final class OcspPeerBlock {
    private OcspPeerBlock() {}

    /** Off if the block does not have the key. */
    public static OcspPeerSettings takeFrom(BlockReader tls, List<Fault> faults) {
        ConfigValue value = tls.take("ocsp_peer");
        if (value instanceof ConfigValue.Block) {
            return read(new BlockReader(value, faults));
        } else if (value == null) {
            return OcspPeerSettings.OFF;
        }
        try {
            return ValueTypes.BOOL.read(value) ? OcspPeerSettings.ON : OcspPeerSettings.OFF;
        } catch (InvalidValueException e) {
            tls.fault(value, "ocsp_peer: must be true, false, or a block in { }");
            return OcspPeerSettings.OFF;
        }
    }

    private static OcspPeerSettings read(BlockReader block) {
        OcspPeerSettings defaults = OcspPeerSettings.ON;
        Duration timeout = takeSeconds(block, "ca_timeout", defaults.timeout());
        OcspPeerSettings settings = new OcspPeerSettings(
                block.takeFlag("verify"),
                timeout.isZero() ? defaults.timeout() : timeout,
                takeSeconds(block, "allowed_clockskew", defaults.clockSkew()),
                takeSeconds(block, "cache_ttl_when_next_update_unset", defaults.defaultLifetime()),
                block.takeFlag("warn_only"),
                block.takeFlag("unknown_is_good"),
                block.takeFlag("allow_when_ca_unreachable"));
        block.finish();
        return settings;
    }

    /** As in nats-server, 0 is valid, and a negative value stands for the default. */
    static Duration takeSeconds(BlockReader block, String key, Duration preset) {
        Duration value = block.take(key, ValueTypes.ANY_SECONDS);
        return value == null || value.isNegative() ? preset : value;
    }

    /** Empty if it is off. */
    public static String show(OcspPeerSettings value) {
        return !value.isOn()
                ? ""
                : new NestedType.Shown()
                        .flag("verify", true)
                        .time("ca_timeout", value.timeout())
                        .time("allowed_clockskew", value.clockSkew())
                        .time("cache_ttl_when_next_update_unset", value.defaultLifetime())
                        .flag("warn_only", value.warnsOnly())
                        .flag("unknown_is_good", value.allowsUnknown())
                        .flag("allow_when_ca_unreachable", value.allowsUnreachable())
                        .toString();
    }
}

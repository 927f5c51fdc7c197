package io.stanchion.node.config;

import io.stanchion.proto.command.JetStreamSettings;

/**
 * The JetStream settings of a node.
 *
 * @param settings what this node proposes when it leads. It lists the configured accounts that have JetStream; in operator mode, none
 * @param allowsStepDown whether clients can make this node give up its leadership
 * @param hasStrictPermissions whether streams and consumers may read and publish only what their creator may
 */
public record JetStreamConfig(JetStreamSettings settings, boolean allowsStepDown, boolean hasStrictPermissions) {
    public static final JetStreamConfig OFF = new JetStreamConfig(JetStreamSettings.getDefaultInstance(), false, false);

    public boolean isOn() {
        return settings.getEnabled();
    }
}

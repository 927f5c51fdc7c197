package io.stanchion.node.config;

import io.stanchion.proto.command.JetStreamSettings;

/**
 * The JetStream settings of a node.
 *
 * @param settings what this node proposes when it leads. It lists the configured accounts that have JetStream; in operator mode, none
 */
public record JetStreamConfig(JetStreamSettings settings) {
    public static final JetStreamConfig OFF = new JetStreamConfig(JetStreamSettings.getDefaultInstance());

    public boolean isOn() {
        return settings.getEnabled();
    }
}

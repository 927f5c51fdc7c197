package io.stanchion.gateway.net;

/**
 * MQTT on one node, for monitoring.
 *
 * @param config with the bound port
 * @param sessions see {@link MqttService#sessions}
 */
public record MqttStatus(MqttConfig config, long connections, long sessions) {
    public static final MqttStatus OFF = new MqttStatus(MqttConfig.OFF, 0, 0);
}

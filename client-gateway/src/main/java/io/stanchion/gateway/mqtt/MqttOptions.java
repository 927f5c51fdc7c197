package io.stanchion.gateway.mqtt;

import java.time.Duration;

/**
 * How MQTT sessions behave. A connection keeps the options with which it has begun.
 *
 * @param ackPendingMax unacknowledged messages for each subscription
 * @param inactiveThreshold after which the consumers of an offline session are deleted; zero for never
 * @param openTimeout the time from the login to CONNACK
 * @param streamReplicas selects the tier of the account's limits; 0 for the number of nodes, up to three
 * @param foreignDomain the JetStream domain that stores the sessions; empty for that of this cluster
 */
public record MqttOptions(
        Duration ackWait,
        int ackPendingMax,
        Duration inactiveThreshold,
        Duration openTimeout,
        int streamReplicas,
        boolean rejectsQos2Publish,
        boolean downgradesQos2Subscribe,
        PacketIdShare packetIds,
        String foreignDomain) {
    public static final MqttOptions DEFAULTS = new MqttOptions(
            Duration.ofSeconds(30), 1024, Duration.ZERO, Duration.ofSeconds(5), 0, false, false, PacketIdShare.ALL, "");

    boolean hasGateways() {
        return !packetIds.equals(PacketIdShare.ALL);
    }
}

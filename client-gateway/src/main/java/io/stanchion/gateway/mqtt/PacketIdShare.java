package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import java.util.BitSet;
import java.util.Collection;
import java.util.TreeSet;

/**
 * The packet IDs with which this cluster sends QoS 2 messages. A device that has left another cluster before a PUBREL still holds that ID, and would
 * drop our message with the same ID as a repeat. So the clusters of a super-cluster use different IDs.
 */
public record PacketIdShare(int remainder, int modulus) {
    /** For a cluster without gateways. */
    public static final PacketIdShare ALL = new PacketIdShare(0, 1);

    /** Each share has 2,114 IDs, about twice the default of {@code max_ack_pending}. */
    private static final int SHARES = 31;

    /** A hash of the name selects the share, so a new cluster seldom moves the others. Linear probing in the order of the names resolves collisions. */
    public static PacketIdShare of(String cluster, Collection<String> listedClusters) {
        BitSet taken = new BitSet();
        new TreeSet<>(listedClusters).headSet(cluster).forEach(earlier -> taken.set(freeShare(earlier, taken)));
        return new PacketIdShare(freeShare(cluster, taken), SHARES);
    }

    private static int freeShare(String cluster, BitSet taken) {
        int share = Math.floorMod(MqttLinkSubjects.crc(Subject.of(cluster)), SHARES);
        for (int i = 0; i < SHARES && taken.get(share); i++) {
            share = (share + 1) % SHARES;
        }
        return share;
    }

    boolean contains(int packetId) {
        return packetId % modulus == remainder;
    }
}

package io.stanchion.node.peer;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.config.ProgramName;
import io.stanchion.proto.peer.Hello;
import io.stanchion.raftsm.model.version.FeatureLevel;

/**
 * The software version of a node.
 *
 * @param featureLevel the highest {@link FeatureLevel} that the node supports
 * @param heapBytes the size of its {@link MemoryPlan}; 0 if that is not known
 */
public record PeerVersion(String version, int featureLevel, long heapBytes) {
    /** The version of a node that is not connected. */
    public static final PeerVersion UNKNOWN = new PeerVersion("", 0, 0);

    /** The version of this node. */
    public static PeerVersion own(MemoryPlan memory) {
        return new PeerVersion(ProgramName.VERSION, FeatureLevel.known(), memory.totalBytes());
    }

    public static PeerVersion of(Hello hello) {
        return new PeerVersion(hello.getVersion(), hello.getFeatureLevel(), hello.getHeapBytes());
    }
}

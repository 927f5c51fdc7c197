package io.stanchion.node.peer;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;

/**
 * The settings of a {@link PeerMesh}.
 *
 * @param queuedBytesMax the limit of the queue for one peer
 * @param stalledMillisMax the stream to a peer that reads nothing for this long is replaced
 * @param homeAccount the account that frames of the streaming service name with an empty string
 */
public record MeshSettings(long queuedBytesMax, long stalledMillisMax, String homeAccount) {
    /** The defaults of {@code max_pending} and {@code write_deadline}, which nats-server applies to its routes. */
    public static MeshSettings defaults(String homeAccount) {
        return of(new MemoryPlan(MemoryPlan.FULL_SIZE_BYTES), homeAccount);
    }

    /** The defaults, with a shorter queue in a small heap. */
    public static MeshSettings of(MemoryPlan plan, String homeAccount) {
        return new MeshSettings(plan.bytes(MemoryPool.MESH_QUEUE), 10_000, homeAccount);
    }
}

package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.memory.ClientMemoryQuota;

/** An open socket, of a client or of a link to another server, that can be closed to free its network buffers. Thread-safe. */
public interface EvictableSocket {
    ClientMemoryQuota.Owner owner();

    /** The approximate size of the network buffers. */
    long heldBytes();

    /** Aborts the connection, because the node is short of buffer memory. */
    void releaseMemory();
}

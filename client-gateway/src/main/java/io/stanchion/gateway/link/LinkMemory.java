package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.ConnectionHeapCost;
import io.stanchion.gateway.connection.EvictableSocket;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.link.wire.LinkProtocol;

/**
 * The memory of one link. A spoke logs in as a user, so its heap is charged like that of a client, with the same shares for users and accounts.
 * Each other link has a share of its own in the {@link LinkContext#memory memory for links}.
 *
 * <p>Owned by the link's event loop; any thread may use it as a {@link EvictableSocket}.
 */
final class LinkMemory implements EvictableSocket {
    /** An upper bound for a link and its dialect, without TLS and interest. */
    private static final int LINK_BYTES = 12 << 10;

    /** The part of {@link #LINK_BYTES} for the names in the latest message line. */
    private static final int USUAL_LINE_BYTES = 2 << 10;

    private final Link link;
    private final LinkContext context;
    private volatile ClientMemoryQuota.Owner owner;
    private MemoryCharge charge;
    private long lineBytes;

    LinkMemory(Link link, LinkContext context) {
        this.link = link;
        this.context = context;
        this.owner = ClientMemoryQuota.Owner.of("", "", link.id());
        this.charge = newCharge();
    }

    private MemoryCharge newCharge() {
        return link.protocol() == LinkProtocol.LEAF && !link.isDialled()
                ? new MemoryCharge(context.gateway().clientMemory(), owner)
                : new MemoryCharge(context.memory(), ClientMemoryQuota.Owner.of("link " + link.id(), "", link.id()));
    }

    static int ofLink(boolean hasTls) {
        return LINK_BYTES + (hasTls ? ConnectionHeapCost.TLS_BYTES : 0);
    }

    /** Charges the link itself, its login, and all that was charged so far, to the owner that has logged in. */
    boolean tryTransferTo(ClientMemoryQuota.Owner loggedIn, long loginBytes) {
        long bytes = charge.bytes() + ofLink(link.isSecure()) + link.webSocket().memoryBytes() + loginBytes;
        charge.release();
        owner = loggedIn;
        charge = newCharge();
        return tryCharge(bytes);
    }

    /** Closes the link if the bytes exceed its share. */
    boolean tryCharge(long bytes) {
        if (link.isClosed()) {
            return false;
        }
        long wanted = charge.bytes() + bytes;
        boolean isGranted = charge.tryResize(wanted);
        if (!isGranted) {
            link.fail(
                    "this link and its subscriptions need " + wanted + " bytes, more than their share of the memory;"
                            + " raise STANCHION_HEAP, or restrict the subjects of the link",
                    "Maximum Subscriptions Exceeded",
                    CloseReason.LINK_MEMORY_EXCEEDED);
        }
        return isGranted;
    }

    /** Replaces the charge for the names that the parser keeps. A line with thousands of queue groups takes more than a megabyte. */
    void chargeLine(long heapBytes) {
        long excess = Math.max(0, heapBytes - USUAL_LINE_BYTES);
        if (excess != lineBytes) {
            release(lineBytes);
            lineBytes = tryCharge(excess) ? excess : 0;
        }
    }

    void release(long bytes) {
        charge.tryResize(Math.max(0, charge.bytes() - bytes));
    }

    void releaseAll() {
        charge.release();
    }

    @Override
    public ClientMemoryQuota.Owner owner() {
        return owner;
    }

    @Override
    public long heldBytes() {
        return link.output().buffer().bufferBytes()
                + link.input().incompleteBytes.get();
    }

    @Override
    public void releaseMemory() {
        link.abort(CloseReason.SLOW_CONSUMER_NODE_MEMORY);
    }
}

package io.stanchion.gateway.link.status;

import io.stanchion.gateway.core.router.HopKind;

/**
 * The role of this node on a leaf link.
 *
 * @param isSpoke true for the dialling side, unless its remote has {@code hub: true}
 * @param isIsolated whether the other server is told no subscriptions behind other leaf links
 */
public record LeafRole(boolean isSpoke, boolean isIsolated) {
    /** What the other server is to this node. */
    public HopKind peer() {
        return isSpoke ? HopKind.HUB : HopKind.LEAF;
    }
}

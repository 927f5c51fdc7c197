package io.stanchion.gateway.link.wire;

import io.stanchion.gateway.core.Subject;
import org.jspecify.annotations.Nullable;

/**
 * A change of interest: {@code LS+}, {@code LS-}, {@code RS+} or {@code RS-}.
 *
 * @param spokeCluster on a route, the cluster of the leaf nodes that have the interest; empty if an {@code LS-} does not name it. Null for the
 *     interest of clients, and on all other links.
 * @param account null on a leaf link
 * @param queue null for plain subscriptions
 * @param weight the number of queue members, or 1 for plain subscriptions; 0 withdraws the interest
 */
public record InterestLine(
        @Nullable Subject spokeCluster,
        @Nullable Subject account,
        Subject pattern,
        @Nullable Subject queue,
        int weight) {}

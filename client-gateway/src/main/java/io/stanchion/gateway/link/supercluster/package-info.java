/**
 * Links between the clusters of a super-cluster, which NATS calls gateways. A link has a direction: the server that has dialled sends
 * messages, and the server that has accepted sends interest. So each node dials each other cluster.
 */
@NullMarked
package io.stanchion.gateway.link.supercluster;

import org.jspecify.annotations.NullMarked;

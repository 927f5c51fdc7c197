/** Partitioning: several streaming services with one cluster ID share a NATS network, and each owns the channels of its list. */
@NullMarked
package io.stanchion.gateway.stan.partition;

import org.jspecify.annotations.NullMarked;

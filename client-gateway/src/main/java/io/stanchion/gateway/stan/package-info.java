/**
 * The streaming service. It subscribes to the router like any client, decodes, logs and counts requests, and appends
 * them to the replicated log. Start with {@code StanService}.
 */
@NullMarked
package io.stanchion.gateway.stan;

import org.jspecify.annotations.NullMarked;

/** Leaf nodes, gateways and routes, and streaming clients behind them. */
@NullMarked
package io.stanchion.systemtests.links;

import org.jspecify.annotations.NullMarked;

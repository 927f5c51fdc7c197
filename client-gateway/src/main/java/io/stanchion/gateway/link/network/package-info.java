/** Starts, reloads and stops all links of a node. */
@NullMarked
package io.stanchion.gateway.link.network;

import org.jspecify.annotations.NullMarked;

/** Leaf nodes: links that join one account of a spoke to one account of a hub. This node can be either. */
@NullMarked
package io.stanchion.gateway.link.leaf;

import org.jspecify.annotations.NullMarked;

/**
 * Assembles a node: builds, starts and stops its components in order. These include links, certificate reloading, a SQL
 * database, an external NATS server, partitioning and fault tolerance. Start with {@code StanchionNode}.
 */
@NullMarked
package io.stanchion.node.server;

import org.jspecify.annotations.NullMarked;

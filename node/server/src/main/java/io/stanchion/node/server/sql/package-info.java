/** Connects a node to its SQL database. */
@NullMarked
package io.stanchion.node.server.sql;

import org.jspecify.annotations.NullMarked;

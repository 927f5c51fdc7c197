/** Connections to PostgreSQL, MariaDB and MySQL, and the schema of the SQL store of nats-streaming-server. */
@NullMarked
package io.stanchion.node.sql;

import org.jspecify.annotations.NullMarked;

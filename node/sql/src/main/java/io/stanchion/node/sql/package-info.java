/**
 * PostgreSQL, MariaDB and MySQL in the schema of nats-streaming-server: connections, rows, the SQL store and mirror,
 * loading and export. Start with {@code Schema} and {@code SqlMirror}.
 */
@NullMarked
package io.stanchion.node.sql;

import org.jspecify.annotations.NullMarked;

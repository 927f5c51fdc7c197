/** Keeps a database in the schema of nats-streaming-server equal to the replicated state. Start with {@code SqlMirror}. */
@NullMarked
package io.stanchion.node.sql.mirror;

import org.jspecify.annotations.NullMarked;

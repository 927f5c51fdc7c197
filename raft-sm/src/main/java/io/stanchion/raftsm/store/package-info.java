/**
 * The state in RocksDB. This package encodes and writes rows, reads messages and the index of streams, and copies the
 * database to other nodes. Start with {@code Store}.
 */
@NullMarked
package io.stanchion.raftsm.store;

import org.jspecify.annotations.NullMarked;

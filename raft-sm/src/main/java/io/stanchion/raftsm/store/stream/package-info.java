/** The index of streams in RocksDB, and reading streams from other threads. */
@NullMarked
package io.stanchion.raftsm.store.stream;

import org.jspecify.annotations.NullMarked;

/**
 * The state as rows: which rows and message runs have changed, the digest of the state, and the {@code StreamRowCache} of
 * streams, whose rows are not on the heap.
 */
@NullMarked
package io.stanchion.raftsm.model.row;

import org.jspecify.annotations.NullMarked;

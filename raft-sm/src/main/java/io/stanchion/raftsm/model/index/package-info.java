/** The index of streams: rows that are not on the heap, with a cache and a write buffer in front of the store. */
@NullMarked
package io.stanchion.raftsm.model.index;

import org.jspecify.annotations.NullMarked;

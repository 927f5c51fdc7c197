/** Tests of streams in memory. */
@NullMarked
package io.stanchion.raftsm.model.stream;

import org.jspecify.annotations.NullMarked;

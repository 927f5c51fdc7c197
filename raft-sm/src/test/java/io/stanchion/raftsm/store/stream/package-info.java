/** Tests of streams on a real store. */
@NullMarked
package io.stanchion.raftsm.store.stream;

import org.jspecify.annotations.NullMarked;

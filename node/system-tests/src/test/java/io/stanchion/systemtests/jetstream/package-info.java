/** Streams, consumers, Key-Value and Object Store. */
@NullMarked
package io.stanchion.systemtests.jetstream;

import org.jspecify.annotations.NullMarked;

/** Serves the pulls and push subscribers of JetStream consumers, as one member of each consumer's dispatcher. No threads, clocks or files. */
@NullMarked
package io.stanchion.raftsm.delivery.jetstream;

import org.jspecify.annotations.NullMarked;

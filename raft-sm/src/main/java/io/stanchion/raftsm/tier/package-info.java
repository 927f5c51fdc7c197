/** The leader's work on tiered storage: it moves old messages to object storage, and deletes the objects that are no longer needed. */
@NullMarked
package io.stanchion.raftsm.tier;

import org.jspecify.annotations.NullMarked;

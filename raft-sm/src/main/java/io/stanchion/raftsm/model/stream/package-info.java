/** The part of a channel that only a stream of JetStream has: its configuration, subjects, holes and message IDs. */
@NullMarked
package io.stanchion.raftsm.model.stream;

import org.jspecify.annotations.NullMarked;

/**
 * The replicated state: channels, streams, consumers, sessions and producers. These plain objects are owned by the
 * apply thread, and changed by commands only. Start with {@code MachineState}.
 */
@NullMarked
package io.stanchion.raftsm.model;

import org.jspecify.annotations.NullMarked;

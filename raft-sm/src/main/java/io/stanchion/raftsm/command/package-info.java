/**
 * The commands of the Raft log: one class per command, with its data and the logic that applies it. This package also
 * validates, decodes and applies whole batches. Start with {@code BatchApplier}.
 */
@NullMarked
package io.stanchion.raftsm.command;

import org.jspecify.annotations.NullMarked;

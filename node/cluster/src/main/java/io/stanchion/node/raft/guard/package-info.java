/** Keeps Raft safe when a disk has lost entries: checks votes and leaders against the marks of the log. */
@NullMarked
package io.stanchion.node.raft.guard;

import org.jspecify.annotations.NullMarked;

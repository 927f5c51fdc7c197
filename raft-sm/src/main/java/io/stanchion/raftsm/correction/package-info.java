/** Corrections of Apache Ratis. {@code raft-sm/RATIS.md} lists the bugs, and has the checklist for an upgrade. */
@NullMarked
package io.stanchion.raftsm.correction;

import org.jspecify.annotations.NullMarked;

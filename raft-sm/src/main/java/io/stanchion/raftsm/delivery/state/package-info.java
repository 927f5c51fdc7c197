/**
 * The delivery state that the model and the leader share: consumers and their members, pending messages as ranges, the
 * reserved sequence, and the changes since the last progress report.
 */
@NullMarked
package io.stanchion.raftsm.delivery.state;

import org.jspecify.annotations.NullMarked;

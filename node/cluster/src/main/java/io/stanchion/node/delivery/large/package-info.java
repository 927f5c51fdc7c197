/** Reads large messages from the disk for their delivery, within a part of the heap. */
@NullMarked
package io.stanchion.node.delivery.large;

import org.jspecify.annotations.NullMarked;

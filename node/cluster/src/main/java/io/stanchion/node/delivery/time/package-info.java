/** The clocks of a leader, its deadlines, its lease, and the turns of accounts. */
@NullMarked
package io.stanchion.node.delivery.time;

import org.jspecify.annotations.NullMarked;

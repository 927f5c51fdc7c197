/** Flow control: accounts take turns on an event loop, and publishers wait for the queues that they fill. */
@NullMarked
package io.stanchion.gateway.core.flow;

import org.jspecify.annotations.NullMarked;

/** Message tracing: each server on the way of a message reports what it has done with it. */
@NullMarked
package io.stanchion.gateway.core.trace;

import org.jspecify.annotations.NullMarked;

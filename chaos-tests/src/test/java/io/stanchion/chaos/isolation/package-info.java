/** Generates expensive input in one account, and measures how long the clients of another account wait meanwhile. */
@NullMarked
package io.stanchion.chaos.isolation;

import org.jspecify.annotations.NullMarked;

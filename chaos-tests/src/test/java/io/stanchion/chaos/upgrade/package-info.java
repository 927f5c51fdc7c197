/** Upgrades from a real build of an earlier commit to this checkout, and between feature levels. */
@NullMarked
package io.stanchion.chaos.upgrade;

import org.jspecify.annotations.NullMarked;

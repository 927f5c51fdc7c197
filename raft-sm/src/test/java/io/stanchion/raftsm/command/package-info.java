/** Tests that apply commands: single ones, scenarios and simulations. */
@NullMarked
package io.stanchion.raftsm.command;

import org.jspecify.annotations.NullMarked;

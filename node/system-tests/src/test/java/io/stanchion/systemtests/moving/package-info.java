/** Imports from both reference servers, and the move from channels to streams. */
@NullMarked
package io.stanchion.systemtests.moving;

import org.jspecify.annotations.NullMarked;

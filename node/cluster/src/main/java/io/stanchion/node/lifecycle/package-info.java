/** Background tasks that survive their own failures. */
@NullMarked
package io.stanchion.node.lifecycle;

import org.jspecify.annotations.NullMarked;

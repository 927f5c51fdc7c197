/**
 * The events and listen addresses that a node reports to its process, and background tasks that survive their own
 * failures.
 */
@NullMarked
package io.stanchion.node.lifecycle;

import org.jspecify.annotations.NullMarked;

/** The checkers of the JetStream workload. */
@NullMarked
package io.stanchion.chaos.checker.jetstream;

import org.jspecify.annotations.NullMarked;

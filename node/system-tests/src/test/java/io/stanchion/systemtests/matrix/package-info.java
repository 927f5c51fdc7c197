/** Every producer through every path to every receiver, with nats-server as the oracle. Start with {@code MatrixIT}. */
@NullMarked
package io.stanchion.systemtests.matrix;

import org.jspecify.annotations.NullMarked;

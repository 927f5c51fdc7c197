/** NATS Streaming, also on an external NATS server and in partitions. */
@NullMarked
package io.stanchion.systemtests.streaming;

import org.jspecify.annotations.NullMarked;

/** The JetStream workload, which each client process runs with jnats beside its NATS Streaming workload. */
@NullMarked
package io.stanchion.chaos.workload.jetstream;

import org.jspecify.annotations.NullMarked;

/** The replicated state of JetStream consumers, the rules for their configurations, and the retention that follows from their acks. */
@NullMarked
package io.stanchion.raftsm.model.consumer;

import org.jspecify.annotations.NullMarked;

/** The messages that clients publish on the subjects of streams, from the router to the log and back to their PubAcks. */
@NullMarked
package io.stanchion.gateway.jetstream.publish;

import org.jspecify.annotations.NullMarked;

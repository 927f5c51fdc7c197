/**
 * The JetStream service of one account on one node: the JSON API, the validation of configurations, publishes, direct
 * gets, pulls and acks. Start with {@code JetStreamService}.
 */
@NullMarked
package io.stanchion.gateway.jetstream;

import org.jspecify.annotations.NullMarked;

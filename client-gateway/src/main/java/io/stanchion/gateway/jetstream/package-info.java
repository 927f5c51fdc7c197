/** The JetStream service of one account on one node: the API, direct gets, pulls and acks, and the subjects of its streams. */
@NullMarked
package io.stanchion.gateway.jetstream;

import org.jspecify.annotations.NullMarked;

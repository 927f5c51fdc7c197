package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;

/** A subscriber that publishes its messages in another account. The subscribers there decide whether a message has a receiver. */
public interface Relay extends Subscriber {
    /** A message passes at most this many relays in a row. */
    int CHAIN_MAX = 16;

    Router target();

    /** The subject in the {@link #target}. A mapping with several destinations may draw another one for the message. */
    Subject targetSubject(Subject subject);
}

package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.ConsumerInfo;

/** The clients that take the messages of a consumer: its waiting pulls, or the subscribers of its deliver subject. */
sealed interface Receivers permits WaitingPulls, PushBinding {
    /** How many messages the clients have asked for. */
    long demand();

    /** Whether a client waits or listens, as far as it was last checked. */
    boolean isActive();

    /** Whether a turn would find a client that can take a message, as far as it was last checked. */
    boolean mayBeReady();

    /**
     * Begins a turn. Returns false if no client can take a message now.
     *
     * @param available how many messages the turn can deliver at most
     */
    boolean begin(long available, long nowNanos);

    /** Sends a message to a client. Returns false if none takes it, which ends the turn. */
    boolean trySend(OutgoingMessage message, long nowNanos);

    /** The consumer has nothing left to deliver. */
    void onDrained();

    /** Sends the heartbeats that are due, and checks the clients. */
    void onTimer(long nowNanos);

    /** A {@link JetStreamSink#tryWatch watch} has ended. The next timer checks the clients. */
    void onSubscribersChanged();

    /** When {@link #onTimer} is due; {@code Long.MAX_VALUE} for never. */
    long nextTimer();

    /** Checks which clients are still there. */
    void refresh(long nowNanos);

    /** Adds the clients to the information about the consumer. */
    void addTo(ConsumerInfo.Builder info);

    /** The consumer was deleted. */
    void close();
}

package io.stanchion.gateway.mqtt;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.MemoryCharge;

/** What a session needs from the connection of its client. To be called on the connection's event loop, unless a method says otherwise. */
public interface MqttTransport {
    PublishingClient publisher();

    /** Any thread. Runs tasks in order, in the turns of the account, and never within this call. Also works after the connection has ended. */
    void execute(Runnable task);

    /** As {@link #execute}, after a delay. */
    Timers.Timer schedule(long delayMillis, Runnable task);

    /** A charge to the memory for connections and subscriptions. */
    MemoryCharge newCharge();

    /** Waits for memory for a large message, and then calls the listener on any thread. The result ends the wait, or releases the memory. */
    Runnable reserveLarge(int bytes, Runnable onGranted);

    /** Writes the CONNACK that accepts the client. */
    void accept(MqttSession session, byte[] packet);

    void write(byte[] packet);

    /** Writes a PUBLISH whose payload is the end of the borrowed content. */
    void write(byte[] head, ByteBuf content, int payloadBytes);

    /** Any thread. */
    boolean isWritable();

    /** Stops passing packets to the session until {@link #resume}. */
    void pause();

    void resume();

    /** Publishes a message of the client to the router. */
    void route(Message message);

    /** Logs a violation if the answer is no. */
    boolean maySubscribe(Subject pattern);

    /** How many subscriptions the connection may have in the router. */
    long subscriptionsMax();

    /** The memory that {@link #trySubscribe} would charge. */
    long subscriptionBytes(Subject pattern, Subject sid);

    /** Returns false if a limit is reached. Messages arrive at {@link SessionSubscriptions#onRouted}. A sid that is in use keeps its subscription. */
    boolean trySubscribe(Subject pattern, Subject sid);

    void unsubscribe(Subject sid);

    /** Logs a problem that does not end the connection. */
    void warn(String problem);

    void close(SessionException reason);
}

package io.stanchion.gateway.net;

import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A port for clients or links: first reserved, then open, then closed permanently. A port that is closed before it has opened never opens. Thread-safe.
 */
public final class Acceptor {
    private final ReservedPort reserved;
    private final Lock changing = new ReentrantLock();

    // Guarded by the lock
    private State state = State.RESERVED;
    private @Nullable Channel listener;

    private enum State {
        RESERVED,
        OPEN,
        CLOSED
    }

    /** Begins to listen. */
    interface ListenCallback {
        Channel on(InetSocketAddress address) throws IOException;
    }

    public Acceptor(ReservedPort reserved) {
        this.reserved = reserved;
    }

    public String host() {
        return reserved.host();
    }

    public int port() {
        return reserved.port();
    }

    BindFailedException failure(Throwable cause) {
        return reserved.failure(cause);
    }

    /** Returns whether this call has opened the port. */
    boolean open(ListenCallback listenCallback) throws IOException {
        changing.lock();
        try {
            if (state != State.RESERVED) {
                return false;
            }
            reserved.close();
            listener = listenCallback.on(new InetSocketAddress(host(), port()));
            state = State.OPEN;
            return true;
        } finally {
            changing.unlock();
        }
    }

    /** Returns when no more connections are accepted. */
    public void close() {
        changing.lock();
        try {
            state = State.CLOSED;
            reserved.close();
            if (listener != null) {
                listener.close().awaitUninterruptibly();
            }
        } finally {
            changing.unlock();
        }
    }
}

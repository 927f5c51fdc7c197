package io.stanchion.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Forwards connections to a loopback port, and can cut, stall or throttle them. Thread-safe; each connection has two threads of its own. */
public final class TcpProxy implements AutoCloseable {
    private static final int BACKLOG = 50;
    private static final int BUFFER_BYTES = 64 * 1024;

    private enum State {
        OPEN,
        STALLED,
        ABANDONED,
        CUT
    }

    private final ServerSocket listener;
    private final InetSocketAddress targetAddress;
    private final Set<Socket> sockets = new HashSet<>();
    private State state = State.OPEN;
    private volatile long nanosPerByte;

    private TcpProxy(int port, InetSocketAddress targetAddress) throws IOException {
        this.listener = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
        this.targetAddress = targetAddress;
    }

    /** The target need not listen yet. */
    public static TcpProxy to(int targetPort) throws IOException {
        return between(LoopbackPorts.free(1), new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
    }

    /** Listens on a loopback port that the caller has chosen. */
    public static TcpProxy between(int port, InetSocketAddress target) throws IOException {
        TcpProxy proxy = new TcpProxy(port, target);
        proxy.spawn(proxy::acceptAll);
        return proxy;
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Closes all connections, and each new one until {@link #heal}. Bytes in transit are lost. */
    public synchronized void cut() {
        enter(State.CUT);
        Set.copyOf(sockets).forEach(this::disconnect);
    }

    /** Holds back all bytes and disconnects until {@link #heal}, like a network that drops every packet. */
    public void stall() {
        enter(State.STALLED);
    }

    /**
     * Like {@link #stall}, but the clients see the end of their connections, and cannot open new ones. So they give up at once, as they
     * would after a timeout. The target gets their last bytes after {@link #heal}.
     */
    public synchronized void abandon() throws IOException {
        enter(State.ABANDONED);
        for (Socket socket : sockets) {
            if (socket.getLocalPort() == port()) {
                socket.shutdownOutput();
            }
        }
    }

    /** Limits each direction of each connection. */
    public void throttle(int bytesPerSecond) {
        nanosPerByte = TimeUnit.SECONDS.toNanos(1) / bytesPerSecond;
    }

    public void heal() {
        enter(State.OPEN);
    }

    private synchronized void enter(State next) {
        state = next;
        notifyAll();
    }

    private void acceptAll() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                spawn(() -> serve(client));
            } catch (IOException e) {
                // closed, which ends the loop
            }
        }
    }

    private void serve(Socket client) {
        Socket target = new Socket();
        try {
            register(client, target);
            target.connect(targetAddress);
            spawn(() -> forward(target, client));
            forward(client, target);
        } catch (IOException e) {
            disconnect(client);
            disconnect(target);
        }
    }

    private synchronized void register(Socket client, Socket target) throws IOException {
        if (state == State.CUT || state == State.ABANDONED) {
            throw new IOException("the proxy is cut");
        }
        sockets.add(client);
        sockets.add(target);
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                awaitEndOfStall();
                if (!to.isOutputShutdown()) {
                    to.getOutputStream().write(buffer, 0, count);
                }
                LockSupport.parkNanos(count * nanosPerByte);
            }
        } catch (IOException e) {
            // one side is gone; the other side learns of it below
        }
        awaitEndOfStall();
        disconnect(from);
        disconnect(to);
    }

    private synchronized void awaitEndOfStall() {
        try {
            while (state == State.STALLED || state == State.ABANDONED) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void disconnect(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            // it is unusable either way
        }
    }

    private void spawn(Runnable task) {
        Thread thread = new Thread(task, "tcp-proxy-" + port());
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }
}

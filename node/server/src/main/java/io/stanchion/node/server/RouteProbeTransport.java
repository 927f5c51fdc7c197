package io.stanchion.node.server;

import io.stanchion.gateway.net.BindFailedException;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.thread.Threads;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes at the route ports of the members. A connection carries one request and one reply, each behind its length (2 bytes, big-endian).
 * Nothing else is routed. Thread-safe.
 */
final class RouteProbeTransport implements ProbeTransport {
    private static final Logger log = LoggerFactory.getLogger(RouteProbeTransport.class);
    private static final int EXCHANGE_MILLIS_MAX = 1_000;
    private static final int INBOUND_MAX = 32;

    /** The kernel accepts this many connections for a frozen process. After that it cannot be told from a machine that is down. */
    private static final int BACKLOG = 4_096;

    private static final long ACCEPT_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The first two bytes of {@code INFO}, read as a length. */
    private static final int NATS_GREETING = 'I' << 8 | 'N';

    private final List<HostPort> routes;
    private final Receiver receiver;
    private final @Nullable ServerSocket listener;
    private final Semaphore inbound = new Semaphore(INBOUND_MAX);

    /** The routes with an exchange in progress. A name lookup has no timeout. */
    private final Set<HostPort> outbound = ConcurrentHashMap.newKeySet();

    /** The routes that have accepted a connection without answering, and have only timed out since. */
    private final Set<HostPort> silent = ConcurrentHashMap.newKeySet();

    private final ExecutorService threads = Executors.newCachedThreadPool(Threads.daemons("ft-route"));
    private final ScheduledExecutorService deadlines = Threads.newScheduler("ft-route");

    private RouteProbeTransport(@Nullable ServerSocket listener, List<HostPort> routes, Receiver receiver) {
        this.listener = listener;
        this.routes = routes;
        this.receiver = receiver;
    }

    /**
     * @param address null if this member does not listen
     * @throws IOException naming the address, if it cannot be listened on
     */
    static RouteProbeTransport open(@Nullable HostPort address, List<HostPort> routes, Receiver receiver)
            throws IOException {
        ServerSocket listener = address == null ? null : listen(address);
        RouteProbeTransport transport = new RouteProbeTransport(listener, routes, receiver);
        if (listener != null) {
            transport.threads.execute(() -> transport.accept(listener));
        }
        return transport;
    }

    private static ServerSocket listen(HostPort address) throws IOException {
        ServerSocket listener = new ServerSocket();
        int port = Math.max(0, address.port());
        try {
            listener.bind(new InetSocketAddress(address.host(), port), BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw new BindFailedException("routes", address.host(), port, "cluster.listen", "cluster.listen", e);
        }
        log.info("Listening for route connections on {}", new HostPort(address.host(), listener.getLocalPort()));
        return listener;
    }

    private void accept(ServerSocket open) {
        while (!open.isClosed()) {
            try {
                admit(open.accept());
            } catch (IOException e) {
                log.debug("no route connection was accepted: {}", e.toString());
                LockSupport.parkNanos(ACCEPT_RETRY_NANOS); // the process may be out of file descriptors
            }
        }
    }

    private void admit(Socket socket) throws IOException {
        if (!inbound.tryAcquire()) {
            socket.close();
            return;
        }
        try {
            threads.execute(() -> answer(socket));
        } catch (RejectedExecutionException e) {
            socket.close(); // this transport is being closed
        }
    }

    private void answer(Socket socket) {
        try (socket) {
            closeAtDeadline(socket);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String origin = "at " + socket.getInetAddress().getHostAddress();
            Optional<byte[]> reply = receiver.onMessage(readFrame(in, in.readUnsignedShort()), origin);
            if (reply.isPresent()) {
                writeFrame(socket, reply.get());
            }
        } catch (IOException | RejectedExecutionException e) {
            log.debug("no probe from {}: {}", socket.getRemoteSocketAddress(), e.toString());
        } finally {
            inbound.release();
        }
    }

    @Override
    public void broadcast(byte[] request) {
        for (HostPort route : routes) {
            if (outbound.add(route)) {
                threads.execute(() -> ask(route, request));
            }
        }
    }

    private void ask(HostPort route, byte[] request) {
        Socket socket = new Socket();
        long startNanos = System.nanoTime();
        try (socket) {
            InetSocketAddress address = new InetSocketAddress(route.host(), route.port());
            startNanos = System.nanoTime();
            closeAtDeadline(socket);
            socket.connect(address);
            writeFrame(socket, request);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int length = in.readUnsignedShort();
            if (length == NATS_GREETING) {
                receiver.onNatsServer(route.toString());
            } else {
                receiver.onRouteReply(readFrame(in, length), route.toString());
            }
            silent.remove(route);
        } catch (IOException | IllegalArgumentException | RejectedExecutionException e) {
            log.trace("no reply from route {}: {}", route, e.toString());
            if (System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(EXCHANGE_MILLIS_MAX)) {
                silent.remove(route);
            } else if (socket.isConnected()) {
                silent.add(route);
            }
        } finally {
            outbound.remove(route);
        }
    }

    @Override
    public Optional<String> frozenMember() {
        return silent.stream().findAny().map(HostPort::toString);
    }

    /** A read timeout would not stop a sender that trickles its bytes. */
    private void closeAtDeadline(Socket socket) {
        var unused = deadlines.schedule(
                () -> {
                    socket.close();
                    return null;
                },
                EXCHANGE_MILLIS_MAX,
                TimeUnit.MILLISECONDS);
    }

    private static byte[] readFrame(DataInputStream in, int length) throws IOException {
        if (length > ProbeCodec.BYTES_MAX) {
            throw new IOException("another protocol");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static void writeFrame(Socket socket, byte[] bytes) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Short.BYTES + bytes.length)
                        .putShort((short) bytes.length)
                        .put(bytes)
                        .array());
    }

    /** Exchanges in progress end at their deadline. */
    @Override
    public void close() {
        try {
            if (listener != null) {
                listener.close();
            }
        } catch (IOException e) {
            log.debug("closing the route port failed", e);
        }
        threads.shutdown();
        deadlines.shutdown();
    }
}

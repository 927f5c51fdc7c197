package io.stanchion.systemtests.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ServerSocketFactory;

/** An HTTP proxy with the login {@code u:p} that takes every host for the loopback address. It refuses the first request. */
final class ConnectProxy implements AutoCloseable {
    private final ServerSocket listener;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicBoolean hasRefused = new AtomicBoolean();

    ConnectProxy(ServerSocketFactory sockets) throws IOException {
        listener = sockets.createServerSocket(0, 0, InetAddress.getLoopbackAddress());
        var unused = threads.submit(this::serve);
    }

    int port() {
        return listener.getLocalPort();
    }

    private long serve() throws IOException {
        try (Socket client = listener.accept()) {
            var unused = threads.submit(this::serve);
            String request = readRequest(client);
            if (!hasRefused.getAndSet(true) || !request.contains("Basic dTpw")) {
                client.getOutputStream().write("HTTP/1.1 407 Refused\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
                return 0;
            }
            try (Socket server =
                    new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(request.split("[ :]", -1)[2]))) {
                client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
                var unusedToo = threads.submit(() -> server.getInputStream().transferTo(client.getOutputStream()));
                return client.getInputStream().transferTo(server.getOutputStream());
            }
        }
    }

    private static String readRequest(Socket client) throws IOException {
        StringBuilder request = new StringBuilder();
        while (request.indexOf("\r\n\r\n") < 0) {
            int next = client.getInputStream().read();
            if (next < 0) {
                throw new EOFException();
            }
            request.append((char) next);
        }
        return request.toString();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}

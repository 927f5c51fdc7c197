package io.stanchion.chaos.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A minimal NATS connection. One thread reads and calls the handlers; any thread may write. Writes are buffered until {@link #flush}. */
final class NatsSocket implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int CONNECT_MILLIS = 10_000;

    /** The server sends a heartbeat to each session every 30 seconds. */
    private static final int SILENCE_MILLIS = 120_000;

    /** Called on the reading thread, without the headers of the message. What it writes is flushed when no more input is buffered. */
    interface Handler {
        void onMessage(String reply, byte[] payload) throws IOException;
    }

    private final Socket socket;
    private final Input in;
    private final CodedOutputStream out;
    private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();
    private final AtomicInteger lastSid = new AtomicInteger();
    private final CompletableFuture<IOException> closed = new CompletableFuture<>();
    private final Thread reader = new Thread(this::read, "bench-reader");

    /** Owned by the reading thread, which must not wait for a blocked publisher unless it has written something. */
    private boolean hasReaderWritten;

    private NatsSocket(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new Input(socket.getInputStream());
        this.out = CodedOutputStream.newInstance(socket.getOutputStream(), BUFFER_BYTES);
    }

    static NatsSocket open(String host, int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(SILENCE_MILLIS);
            NatsSocket nats = new NatsSocket(socket);
            nats.writeLine("CONNECT {\"verbose\":false,\"headers\":true,\"lang\":\"bench\",\"version\":\"1\"}");
            nats.reader.setDaemon(true);
            nats.reader.start();
            return nats;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Returns the sid. */
    int subscribe(String subject, Handler handler) throws IOException {
        int sid = lastSid.incrementAndGet();
        handlers.put(sid, handler);
        writeLine("SUB " + subject + " " + sid);
        return sid;
    }

    void unsubscribe(int sid) throws IOException {
        handlers.remove(sid);
        writeLine("UNSUB " + sid);
    }

    /** @param reply empty for none */
    synchronized void publish(String subject, String reply, MessageLite payload) throws IOException {
        writeLine("PUB " + subject + (reply.isEmpty() ? "" : " ") + reply + " " + payload.getSerializedSize());
        payload.writeTo(out);
        writeLine("");
    }

    /** @param header one line; empty for none */
    synchronized void publish(String subject, String reply, String header, ByteString payload) throws IOException {
        String subjects = reply.isEmpty() ? subject : subject + " " + reply;
        if (header.isEmpty()) {
            writeLine("PUB " + subjects + " " + payload.size());
        } else {
            byte[] block = ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(US_ASCII);
            writeLine("HPUB " + subjects + " " + block.length + " " + (block.length + payload.size()));
            out.writeRawBytes(block);
        }
        out.writeRawBytes(payload);
        writeLine("");
    }

    synchronized void publishEmpty(String subject) throws IOException {
        writeLine("PUB " + subject + " 0");
        writeLine("");
    }

    private synchronized void writeLine(String line) throws IOException {
        out.writeRawBytes((line + "\r\n").getBytes(US_ASCII));
        if (Thread.currentThread().equals(reader)) {
            hasReaderWritten = true;
        }
    }

    synchronized void flush() throws IOException {
        out.flush();
    }

    /** Completes with the reason when the connection has been closed, by either side. */
    CompletableFuture<IOException> closed() {
        return closed;
    }

    private void read() {
        try {
            while (!closed.isDone()) {
                onLine(in.readLine());
                if (hasReaderWritten && in.isDrained()) {
                    hasReaderWritten = false;
                    flush();
                }
            }
        } catch (IOException e) {
            close(e);
        } catch (RuntimeException e) {
            close(new IOException(e));
        }
    }

    private void onLine(String line) throws IOException {
        boolean hasHeaders = line.startsWith("HMSG ");
        if (hasHeaders || line.startsWith("MSG ")) {
            String[] words = line.split(" ", -1); // MSG subject sid [reply] [header size] size
            int headerBytes = hasHeaders ? Integer.parseInt(words[words.length - 2]) : 0;
            in.skipNBytes(headerBytes);
            byte[] payload = in.readPayload(Integer.parseInt(words[words.length - 1]) - headerBytes);
            Handler handler = handlers.get(Integer.valueOf(words[2]));
            if (handler != null) {
                handler.onMessage(words.length > (hasHeaders ? 5 : 4) ? words[3] : "", payload);
            }
        } else if (line.equals("PING")) {
            writeLine("PONG");
        } else if (line.startsWith("-ERR")) {
            throw new IOException("the server said " + line);
        }
    }

    @Override
    public void close() {
        close(new IOException("the connection is closed"));
    }

    private void close(IOException reason) {
        try {
            socket.close();
        } catch (IOException e) {
            reason.addSuppressed(e);
        }
        closed.complete(reason);
    }

    /** Reads lines without taking a lock for each byte. */
    private static final class Input extends BufferedInputStream {
        private final StringBuilder line = new StringBuilder();

        Input(InputStream socket) {
            super(socket, BUFFER_BYTES);
        }

        boolean isDrained() {
            return pos >= count;
        }

        String readLine() throws IOException {
            line.setLength(0);
            for (int b = next(); b != '\n'; b = next()) {
                if (b != '\r') {
                    line.append((char) b);
                }
            }
            return line.toString();
        }

        byte[] readPayload(int bytes) throws IOException {
            byte[] payload = new byte[bytes];
            readNBytes(payload, 0, bytes);
            readLine(); // throws if the payload was cut short
            return payload;
        }

        private int next() throws IOException {
            int b = isDrained() ? read() : buf[pos++] & 0xff;
            if (b < 0) {
                throw new EOFException("the server closed the connection");
            }
            return b;
        }
    }
}

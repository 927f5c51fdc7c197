package io.stanchion.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** An MQTT 3.1.1 connection that sends nothing by itself, so its user decides about each acknowledgement. Used by one thread at a time. */
public final class RawMqttClient implements AutoCloseable {
    // The first byte of a packet
    public static final int PUBLISH = 0x30;
    public static final int PUBACK = 0x40;
    public static final int PUBREC = 0x50;
    public static final int PUBREL = 0x62;
    public static final int PUBCOMP = 0x70;
    public static final int RETAIN = 1;
    public static final int DUP = 8;

    // The flags of CONNECT
    public static final int PERSISTENT = 0;
    public static final int CLEAN = 2;
    public static final int WILL = 4;
    public static final int WILL_QOS_1 = 8;
    public static final int WILL_RETAIN = 0x20;
    public static final int LOGIN = 0xc0;

    private static final List<String> NAMES = List.of(
            "",
            "",
            "CONNACK",
            "PUBLISH",
            "PUBACK",
            "PUBREC",
            "PUBREL",
            "PUBCOMP",
            "",
            "SUBACK",
            "",
            "UNSUBACK",
            "",
            "PINGRESP");

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;

    /**
     * A packet of the server.
     *
     * @param id the packet ID; for CONNACK, its two bytes
     * @param body the payload of a PUBLISH; for other packets, the bytes after the ID in hexadecimal
     */
    public record Packet(int type, int id, String topic, String body) {
        public boolean isPublish() {
            return (type & 0xf0) == PUBLISH;
        }

        public int qos() {
            return (type >> 1) & 3;
        }

        /** Such as {@code PUBACK 7}, or {@code a/b=text q1 dup} for a PUBLISH. */
        @Override
        public String toString() {
            return isPublish()
                    ? topic + "=" + body + " q" + qos() + ((type & DUP) == 0 ? "" : " dup")
                            + ((type & RETAIN) == 0 ? "" : " retained")
                    : (NAMES.get(type >> 4) + " " + id + " " + body).strip();
        }
    }

    public RawMqttClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port), Timeouts.TIMEOUT_MILLIS);
    }

    public RawMqttClient(Socket connected, int timeoutMillis) throws IOException {
        socket = connected;
        socket.setSoTimeout(timeoutMillis);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1024));
        out = new BufferedOutputStream(socket.getOutputStream(), 1024);
    }

    /** A string gets its length, an integer takes two bytes, and an array is copied. */
    public static byte[] encode(int type, Object... fields) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (Object field : fields) {
            byte[] bytes = field instanceof String text
                    ? text.getBytes(UTF_8)
                    : field instanceof byte[] raw ? raw : new byte[0];
            if (!(field instanceof byte[])) {
                int number = field instanceof Integer given ? given : bytes.length;
                body.write(number >> 8);
                body.write(number);
            }
            body.writeBytes(bytes);
        }
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(type);
        int rest = body.size();
        for (; rest > 0x7f; rest >>= 7) {
            packet.write(rest | 0x80);
        }
        packet.write(rest);
        packet.writeBytes(body.toByteArray());
        return packet.toByteArray();
    }

    /** Buffers a packet until {@link #flush}, or until {@link #read} has to wait. */
    public RawMqttClient send(int type, Object... fields) throws IOException {
        return write(encode(type, fields));
    }

    public RawMqttClient write(byte[] bytes) throws IOException {
        out.write(bytes);
        return this;
    }

    public void flush() throws IOException {
        out.flush();
    }

    /** @param fields the client ID, and what the flags announce */
    public RawMqttClient connect(int flags, String... fields) throws IOException {
        return send(
                0x10,
                Stream.<Object>concat(Stream.of("MQTT", 0x400 | flags, 0), Stream.of(fields))
                        .toArray());
    }

    /** With the packet ID 1. */
    public RawMqttClient subscribe(String filter, int qos) throws IOException {
        return send(0x82, 1, filter, new byte[] {(byte) qos});
    }

    public RawMqttClient publish(String topic, String payload, int qos, int flags, int id) throws IOException {
        return send(PUBLISH | qos << 1 | flags, topic, qos == 0 ? new byte[0] : id, payload.getBytes(UTF_8));
    }

    public Packet read() throws IOException {
        if (!hasInput()) {
            flush();
        }
        int type = in.readUnsignedByte();
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = in.readUnsignedByte();
            length |= (digit & 0x7f) << shift;
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        ByteBuffer body = ByteBuffer.wrap(bytes);
        int first = length == 0 ? 0 : body.getChar();
        if ((type & 0xf0) != PUBLISH) {
            return new Packet(type, first, "", HexFormat.of().formatHex(bytes, body.position(), length));
        }
        body.position(2 + first);
        int id = (type & 6) == 0 ? 0 : body.getChar();
        return new Packet(
                type,
                id,
                new String(bytes, 2, first, UTF_8),
                new String(bytes, body.position(), body.remaining(), UTF_8));
    }

    public boolean hasInput() throws IOException {
        return in.available() > 0;
    }

    /** Returns the ID of the next packet, which must have this {@link Packet#toString text}. */
    public int expect(String text) throws IOException {
        flush();
        Packet next = read();
        if (!next.toString().equals(text)) {
            throw new AssertionError("expected " + text + ", but got " + next);
        }
        return next.id;
    }

    /** The server must close the connection without another packet. */
    public void expectEnd() throws IOException {
        try {
            throw new AssertionError("expected the end, but got " + read());
        } catch (EOFException | SocketException expected) {
            close();
        }
    }

    public void disconnect() throws IOException {
        send(0xe0).expectEnd();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

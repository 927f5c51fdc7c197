package io.stanchion.systemtests.security;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.MessageLite;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A NATS client that sends exactly what a test says, and keeps all messages and errors. Every user has the password "pw". */
final class RawConnection implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;
    private final List<Received> messages = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    /**
     * One MSG.
     *
     * @param sid of the subscription
     * @param reply empty if there is none
     * @param payload one character for each byte
     */
    record Received(String subject, String sid, String reply, String payload) {
        byte[] bytes() {
            return payload.getBytes(ISO_8859_1);
        }
    }

    RawConnection(int port, String user) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        send("CONNECT {\"verbose\":false,\"pedantic\":false,\"user\":\"" + user + "\",\"pass\":\"pw\"}");
    }

    /** Returns whether the server has accepted the operation. */
    boolean send(String operation) throws IOException {
        int before = errors.size();
        socket.getOutputStream().write((operation + "\r\nPING\r\n").getBytes(ISO_8859_1));
        String line;
        do {
            line = readOperation();
        } while (!line.equals("PONG"));
        return errors.size() == before;
    }

    /** The subject is also the ID of the subscription. */
    boolean subscribe(String subject) throws IOException {
        return send("SUB " + subject + " " + subject);
    }

    /** Publishes; an empty {@code reply} stands for none. */
    boolean publish(String subject, String reply, MessageLite message) throws IOException {
        return publish(subject, reply, message.toByteString().toString(ISO_8859_1));
    }

    boolean publish(String subject, String reply, String payload) throws IOException {
        return send("PUB " + subject + " " + reply + " " + payload.length() + "\r\n" + payload);
    }

    /** Waits for the next message with this subject, and removes it. */
    Received await(String subject) throws IOException {
        for (int i = 0; ; i++) {
            while (i == messages.size()) {
                readOperation();
            }
            if (messages.get(i).subject.equals(subject)) {
                return messages.remove(i);
            }
        }
    }

    /** The messages that the server has sent so far, without the awaited ones. */
    List<Received> messages() throws IOException {
        send("PONG");
        return List.copyOf(messages);
    }

    List<String> errors() {
        return List.copyOf(errors);
    }

    private String readOperation() throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new EOFException("the server has closed the connection: " + errors);
        } else if (line.startsWith("-ERR")) {
            errors.add(line);
        } else if (line.startsWith("MSG ")) {
            String[] words = line.split(" +", -1);
            StringBuilder payload = new StringBuilder();
            for (int left = Integer.parseInt(words[words.length - 1]); left > 0; left--) {
                payload.append((char) in.read());
            }
            in.readLine();
            messages.add(new Received(words[1], words[2], words.length == 5 ? words[3] : "", payload.toString()));
        }
        return line;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

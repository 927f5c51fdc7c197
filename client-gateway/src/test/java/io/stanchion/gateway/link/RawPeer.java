package io.stanchion.gateway.link;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Another server that sends raw protocol text. */
public final class RawPeer implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader lines;

    public RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        this.lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
    }

    public static RawPeer connect(int port) throws IOException {
        return new RawPeer(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Sends the lines with one write. */
    public void say(String... texts) throws IOException {
        write(String.join("\r\n", texts) + "\r\n");
    }

    public void write(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    /** The next line that is no PING; null at the end of the link. */
    public String readLine() throws IOException {
        String line = readLineOrPing();
        return "PING".equals(line) ? readLine() : line;
    }

    public String readLineOrPing() throws IOException {
        return lines.readLine();
    }

    /** Sends PING, and returns the lines before its PONG. */
    public List<String> roundTrip() throws IOException {
        say("PING");
        List<String> read = new ArrayList<>();
        for (String line = readLine(); !"PONG".equals(line); line = readLine()) {
            if (line == null) {
                throw new AssertionError("the link has ended after " + read);
            }
            read.add(line);
        }
        return read;
    }

    public List<String> readToEnd() throws IOException {
        List<String> read = new ArrayList<>();
        for (String line = readLine(); line != null; line = readLine()) {
            read.add(line);
        }
        return read;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

package io.stanchion.gateway.link.leaf;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.link.RawPeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;

/** The other end of a leaf link. JSON is written and read with {@code '} in place of {@code "}, and empty payloads are skipped. */
final class ScriptedPeer implements AutoCloseable {
    private final RawPeer raw;

    ScriptedPeer(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        raw = new RawPeer(socket);
    }

    static ScriptedPeer dial(int port) throws IOException {
        return new ScriptedPeer(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    void say(String... texts) throws IOException {
        raw.say(String.join("\r\n", texts).replace('\'', '"'));
    }

    /** Sends an empty message to each subject. */
    void publish(String... subjects) throws IOException {
        for (String subject : subjects) {
            say("LMSG " + subject + " 0", "");
        }
    }

    String readLine() throws IOException {
        String line = raw.readLine();
        assertThat(line).as("a line before the end of the link").isNotNull();
        return line.isEmpty() ? readLine() : requoted(line);
    }

    /** Returns when the node has acted on all that was sent, with the lines that it has sent meanwhile. */
    List<String> sync() throws IOException {
        return raw.roundTrip().stream().map(ScriptedPeer::requoted).toList();
    }

    /** The lines up to the end of the link. */
    List<String> readAll() throws IOException {
        return raw.readToEnd().stream().map(ScriptedPeer::requoted).toList();
    }

    private static String requoted(String line) {
        return line.replace('"', '\'');
    }

    /** The marker of the node for loop detection, among its lines. */
    static String markerIn(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("LS+ $LDS."))
                .findFirst()
                .orElseThrow()
                .substring("LS+ ".length());
    }

    @Override
    public void close() throws IOException {
        raw.close();
    }
}

package io.stanchion.gateway.link.supercluster;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The other end of one link, whose lines the test writes. In its lines, an apostrophe stands for a quotation mark. */
final class ScriptedServer implements AutoCloseable {
    private static final int PINGS_MAX = 5;

    private final Socket socket;
    private final BufferedReader lines;

    private ScriptedServer(Socket socket) throws IOException {
        this.socket = socket;
        this.lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
    }

    static ScriptedServer dial(int port) throws IOException {
        return new ScriptedServer(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    static ServerSocket listen() throws IOException {
        ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        listener.setSoTimeout(TIMEOUT_MILLIS);
        return listener;
    }

    static ScriptedServer accept(ServerSocket listener) throws IOException {
        return new ScriptedServer(listener.accept());
    }

    static String info(String cluster, int... ports) {
        return "INFO {'server_id':'N%s','server_name':'%s-1','headers':true,'gateway':'%s','gateway_iom':true,'gateway_urls':%s}"
                .formatted(cluster, cluster, cluster, urls(ports));
    }

    static String gossip(String cluster, int port) {
        return "INFO {'gateway':'%s','gateway_cmd':1,'gateway_urls':%s}".formatted(cluster, urls(port));
    }

    static String urls(int... ports) {
        return Arrays.stream(ports)
                .mapToObj(port -> "'127.0.0.1:" + port + "'")
                .collect(Collectors.joining(",", "[", "]"));
    }

    ScriptedServer say(String... said) throws IOException {
        String text =
                Stream.of(said).map(line -> line.replace('\'', '"') + "\r\n").collect(Collectors.joining());
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return this;
    }

    /** The next line that is not a PING; null when the node has closed the link. */
    String read() throws IOException {
        String line = lines.readLine();
        for (int pings = 0; "PING".equals(line); pings++) {
            assertThat(pings).as("PINGs and nothing else").isLessThan(PINGS_MAX);
            say("PONG");
            line = lines.readLine();
        }
        return line == null ? null : line.replace('"', '\'').strip();
    }

    /** The lines up to the first one that contains the text, inclusive. */
    List<String> readUntil(String text) throws IOException {
        List<String> found = new ArrayList<>();
        do {
            String line = read();
            assertThat(line).as("the link has ended after %s", found).isNotNull();
            found.add(line);
        } while (!found.get(found.size() - 1).contains(text));
        return found;
    }

    String await(String text) throws IOException {
        List<String> found = readUntil(text);
        return found.get(found.size() - 1);
    }

    /** The PONG tells the node that its login is accepted. */
    void acceptLogin() throws IOException {
        assertThat(read()).startsWith("CONNECT");
        assertThat(read()).startsWith("INFO");
        assertThat(lines.readLine()).isEqualTo("PING");
        say("PONG");
    }

    /** Returns when the node has processed all earlier lines. */
    List<String> sync() throws IOException {
        return say("PING").readUntil("PONG");
    }

    /** The last line before the node closes the link. */
    String lastLine() throws IOException {
        String last = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            last = line;
        }
        return last;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

package io.stanchion.gateway.link.leaf;

/** The other end of a leaf link, as raw text. JSON is written and read with {@code '} in place of {@code "}. */
final class ScriptedPeer implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader lines;

    ScriptedPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    static ScriptedPeer dial(int port) throws IOException {
        return new ScriptedPeer(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    void say(String... texts) throws IOException {
        socket.getOutputStream().write((String.join("\r\n", texts).replace('\'', '"') + "\r\n").getBytes(UTF_8));
    }

    /** Sends an empty message to each subject. */
    void publish(String... subjects) throws IOException {
        for (String subject : subjects) {
            say("LMSG " + subject + " 0", "");
        }
    }

    /** The next line that is neither a PING nor an empty payload; null at the end of the link. */
    String readLine() throws IOException {
        String line = lines.readLine();
        while ("PING".equals(line) || "".equals(line)) {
            line = lines.readLine();
        }
        return line == null ? null : line.replace('"', '\'');
    }

    /** The lines before the first one that starts with this text. */
    List<String> readUntil(String start) throws IOException {
        List<String> before = new ArrayList<>();
        while (true) {
            String line = readLine();
            assertThat(line).as("%s after %s", start, before).isNotNull();
            if (line.startsWith(start)) {
                return before;
            }
            before.add(line);
        }
    }

    /** Returns when the node has acted on all that was sent, with the lines that it has sent meanwhile. */
    List<String> sync() throws IOException {
        say("PING");
        return readUntil("PONG");
    }

    /** The lines up to the end of the link. */
    List<String> readAll() throws IOException {
        List<String> all = new ArrayList<>();
        for (String line = readLine(); line != null; line = readLine()) {
            all.add(line);
        }
        return all;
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
        socket.close();
    }
}

package io.stanchion.chaos.guide;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.Installation;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One of the machines 10.0.0.1, 10.0.0.2 and so on of the guides. A directory stands for its file system, and loopback ports for its address.
 * Commands and files are used as printed, except for absolute paths, addresses and ports. {@code scp} becomes {@code cp}, and {@code systemctl}
 * starts and stops the command of the unit file. A machine runs one server at a time.
 */
final class GuideHost {
    private static final Pattern PLACE =
            Pattern.compile("(?:10\\.0\\.0\\.(\\d):)?(/var/lib/|/etc/|/backup/|\\b[468]222\\b)");
    private static final Pattern STARTS_NODE = Pattern.compile("(bin/stanchion|nats-server) -(?!.* -t$).*");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final List<GuideHost> network;
    private final String nodeId;
    private final Path root;
    private final int firstPort = LoopbackPorts.free(4);
    private final Map<String, String> variables = new HashMap<>();
    private @Nullable ChildProcess server;

    private GuideHost(List<GuideHost> network, String nodeId, Path root) throws IOException {
        this.network = network;
        this.nodeId = nodeId;
        this.root = root;
        for (String directory : List.of("var/lib", "etc", "backup")) {
            Files.createDirectories(root.resolve(directory));
        }
    }

    /** The machines of the nodes with these IDs. */
    static List<GuideHost> create(Path directory, String... nodeIds) throws IOException {
        List<GuideHost> network = new ArrayList<>();
        for (String nodeId : nodeIds) {
            network.add(new GuideHost(network, nodeId, directory.resolve(nodeId)));
        }
        return network;
    }

    String nodeId() {
        return nodeId;
    }

    int clientPort() {
        return firstPort;
    }

    void export(String variable, String value) {
        variables.put(variable, value);
    }

    /** @param file relative to the root, which is also the working directory */
    void write(String file, String text) throws IOException {
        Files.writeString(root.resolve(file), translate(text));
    }

    /** Runs the commands in one shell, and fails at the first error. A node continues to run in the background. */
    void follow(Guide guide) throws Exception {
        assertThat(guide.commands()).as("commands in %s", guide).isNotEmpty();
        List<String> script = new ArrayList<>();
        for (String command : guide.commands()) {
            if (command.startsWith("systemctl ") || STARTS_NODE.matcher(command).matches()) {
                runAndClear(script);
                control(command);
            } else {
                script.add(command.replaceFirst("^scp ", "cp "));
            }
        }
        runAndClear(script);
    }

    private void runAndClear(List<String> script) throws Exception {
        if (!script.isEmpty()) {
            run(String.join("\n", script));
            script.clear();
        }
    }

    void run(String script) throws Exception {
        ChildProcess.run(shell(script));
    }

    /** Runs the only command of a guide in the background. */
    ChildProcess begin(Guide guide) throws IOException {
        assertThat(guide.commands()).hasSize(1);
        return new ChildProcess(shell("exec " + guide.commands().get(0)));
    }

    int raftPort() {
        return firstPort + 3;
    }

    void control(String command) throws Exception {
        switch (command) {
            case "systemctl stop stanchion" -> stopServer();
            case "systemctl start stanchion" -> startService();
            default -> start(shell("exec " + command));
        }
    }

    void startService() throws IOException {
        String unit = Files.readString(Guide.DEPLOY.resolve("systemd/stanchion.service"));
        start(shell(unit.replaceFirst(
                "(?s).*\nEnvironmentFile=-(\\S+).*\nExecStart=([^\n]+).*",
                "set -a; NODE_ID=" + nodeId + "; . $1; exec $2")));
    }

    void startOldServer(String file) throws IOException {
        start(ExternalProgram.NATS_STREAMING_SERVER.command("-c", file).directory(root.toFile()));
    }

    private void start(ProcessBuilder command) throws IOException {
        assertThat(server).as("the server that still runs").isNull();
        server = new ChildProcess(command);
    }

    String log() throws IOException {
        return server.output();
    }

    void awaitLog(String text) throws IOException {
        server.awaitOutput(text);
    }

    void stopServer() throws IOException, InterruptedException {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    void awaitHealthy() {
        awaitPage("/healthz", "\"ok\"");
    }

    void awaitPage(String path, String text) {
        await().ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(page(path)).contains(text));
    }

    String page(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + address("8222") + path);
        return HTTP.send(HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private ProcessBuilder shell(String script) {
        String launcher = Matcher.quoteReplacement(Installation.launcher().toString());
        String translated = translate(script).replaceAll("(/opt/stanchion/)?bin/stanchion", launcher);
        ProcessBuilder shell = new ProcessBuilder("bash", "-ec", translated).directory(root.toFile());
        shell.environment().putAll(variables);
        return shell;
    }

    private String translate(String text) {
        return PLACE.matcher(text.replaceAll("(?m)^port: 4222", "listen: 4222")).replaceAll(found -> {
            boolean hasHost = found.group(1) != null;
            GuideHost guideHost = hasHost ? network.get(Integer.parseInt(found.group(1)) - 1) : this;
            String place = found.group(2);
            if (place.startsWith("/")) {
                return Matcher.quoteReplacement(guideHost.root + place);
            }
            return hasHost ? guideHost.address(place) : '"' + address(place) + '"';
        });
    }

    /** The Raft port follows the peer port. */
    private String address(String printedPort) {
        return "127.0.0.1:" + (firstPort + List.of("4222", "8222", "6222").indexOf(printedPort));
    }
}

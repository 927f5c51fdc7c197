package io.stanchion.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.Difference;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What the same clients have seen at nats-server and at our gateway, both started with the same file.
 *
 * @param reference the outcome of each probe at nats-server, or {@link #INVALID}
 * @param details the file, and why a server has refused it
 */
record Comparison(List<String> reference, List<String> ours, String details) {
    /** The server does not start with the file. */
    static final String INVALID = "invalid";

    static Comparison of(Path directory, String config, Probe... probes) throws Exception {
        Path file = Files.writeString(Files.createTempFile(directory, "server", ".conf"), config + "\n");
        StringBuilder details = new StringBuilder(config).append('\n');
        List<String> reference = runReference(file, probes, details);
        return new Comparison(reference, runOurs(file, probes, details), details.toString());
    }

    private static List<String> runReference(Path file, Probe[] probes, StringBuilder details) throws Exception {
        int port = LoopbackPorts.free(1);
        Path log = Path.of(file + ".log");
        Process server = ExternalProgram.NATS_SERVER
                .command("-c", file.toString(), "-a", "127.0.0.1", "-p", Integer.toString(port))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().until(() -> !server.isAlive() || Files.readString(log).contains("Server is ready"));
            if (server.isAlive()) {
                return outcomes(port, probes);
            }
            details.append(Files.readString(log));
            return List.of(INVALID);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static List<String> runOurs(Path file, Probe[] probes, StringBuilder details) throws Exception {
        NatsServer server;
        try {
            var order = (ConfigLoader.Run)
                    new ConfigLoader(ProgramName.STANCHION, name -> null).load("-c", file.toString());
            OcspSettings ocsp = order.config().gateway().ocsp();
            GatewayConfig config = order.config().gateway().toBuilder()
                    .address("127.0.0.1", 0)
                    .threads(1)
                    .ocsp(new OcspSettings(ocsp.stapling(), ocsp.cache(), null))
                    .build();
            server = NatsServer.start(config, new Accounts(), () -> false, () -> true);
        } catch (InvalidConfigException | IOException e) {
            details.append(e.getMessage());
            return List.of(INVALID);
        }
        try (server) {
            return outcomes(server.port(), probes);
        }
    }

    private static List<String> outcomes(int port, Probe[] probes) throws Exception {
        List<String> outcomes = new ArrayList<>();
        for (Probe probe : probes) {
            outcomes.add(probe.outcome(port));
        }
        return outcomes;
    }

    void assertSame() {
        assertThat(ours).as(details).isEqualTo(reference);
    }

    /** Also states the first word of each outcome, so that a mistake in the test cannot make both servers refuse everything. */
    void assertBoth(String... verdicts) {
        assertSame();
        assertThat(verdictsOf(ours)).as(details).containsExactly(verdicts);
    }

    /** There is one probe. */
    void assertDifference(Difference intended, String ofReference, String ofOurs) {
        assertThat(verdictsOf(reference)).as("%s: %s", intended, details).containsExactly(ofReference);
        assertThat(verdictsOf(ours)).as("%s: %s", intended, details).containsExactly(ofOurs);
    }

    private static List<String> verdictsOf(List<String> outcomes) {
        return outcomes.stream().map(outcome -> outcome.split(" ", 2)[0]).toList();
    }
}

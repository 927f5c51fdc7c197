package io.stanchion.node.cli;

import static io.stanchion.testkit.OpensslAuthority.stapledStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.embedded.Stanchion;
import io.stanchion.node.cli.process.EndpointFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.OcspTestBase;
import io.stanchion.testkit.OpensslAuthority;
import io.stanchion.testkit.OpensslAuthority.Answer;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

@InSuite(Suite.LINKS)
class FailedReloadIT extends OcspTestBase {
    private final int port = LoopbackPorts.free(4);

    @Test
    void shouldLeaveThePeerPortAloneIfTheClientPortRefusesItsCertificate() throws Exception {
        String first = member("a") + "ocsp { mode: always }\n";
        String revoked = authority.issue("revoked", Answer.REVOKED, OpensslAuthority.MUST_STAPLE);
        NodeConfig next = load(first.replace("always", "must") + "tls { " + authority.tlsEntries(revoked) + " }");

        try (Stanchion a = Stanchion.builder().config(first).startAsync();
                Stanchion b = Stanchion.builder().config(member("b")).startAsync();
                EndpointFile endpoint = new EndpointFile()) {
            a.awaitReady();
            b.awaitReady();
            await().until(() -> stapledStatus(port, "1_3").equals("good"));
            ConfigReloader reloader = new ConfigReloader(load(first), () -> next, endpoint);
            reloader.begin();

            assertThat(reloader.run(a.internals().orElseThrow(), null)).contains("is revoked");

            assertThat(stapledStatus(port, "1_3")).isEqualTo("good");
        }
    }

    private String member(String id) throws Exception {
        return """
                listen: "127.0.0.1:-1"
                streaming { dir: "%s", cluster { node_id: %s, peers: ["a=127.0.0.1:%d", "b=127.0.0.1:%d"], tls { %s } } }
                """.formatted(
                directory.resolve(id), id, port, port + 2, authority.tlsEntries(authority.issue(id, Answer.GOOD)));
    }

    private NodeConfig load(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("node.conf"), text);
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load("-c", file.toString())).config();
    }
}

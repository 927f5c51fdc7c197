package io.stanchion.systemtests.security;

import static io.stanchion.testkit.OpensslAuthority.isServed;
import static io.stanchion.testkit.OpensslAuthority.stapledStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.embedded.Stanchion;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.OcspTestBase;
import io.stanchion.testkit.OpensslAuthority.Answer;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/** Two nodes with OCSP on the port for clients. {@link OcspPortsIT} covers the other ports. */
@InSuite(Suite.SECURITY)
class OcspIT extends OcspTestBase {
    private final int port = LoopbackPorts.free(6);

    @Test
    void shouldStapleAndRefuseRevokedClients() throws Exception {
        String files = authority.tlsEntries(authority.issue("good", Answer.GOOD));
        SSLContext stolen = authority.context(authority.issue("stolen", Answer.REVOKED));
        try (Stanchion a = start("a", port, files);
                Stanchion b = start("b", port + 1, files)) {
            a.awaitReady();
            b.awaitReady();

            assertThat(stapledStatus(port, "1_3")).isEqualTo("good");
            assertThat(isServed(authority.context("good"), port + 1, "")).isTrue();
            assertThat(isServed(stolen, port + 1, "")).isFalse();
        }
    }

    private Stanchion start(String id, int clientPort, String files) throws Exception {
        String text = """
                ocsp { mode: always }
                listen: "127.0.0.1:%d"
                tls { %s, verify: true, ocsp_peer { verify: true, ca_timeout: 60 }, handshake_first: true }
                streaming {
                  dir: "%s"
                  cluster { node_id: %s, secret: "only the nodes of this test know it", peers: ["a=127.0.0.1:%d", "b=127.0.0.1:%d"] }
                }
                """.formatted(clientPort, files, directory.resolve(id), id, port + 2, port + 4);
        return Stanchion.builder()
                .configFile(Files.writeString(directory.resolve(id + ".conf"), text))
                .startAsync();
    }
}

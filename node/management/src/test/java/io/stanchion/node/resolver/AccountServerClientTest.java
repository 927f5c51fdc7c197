package io.stanchion.node.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.node.config.AccountServerConfig;
import io.stanchion.testkit.TestAccountServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first handshake of a busy machine can take longer than a fetch may, so fetches are repeated. */
class AccountServerClientTest {
    @TempDir
    private Path directory;

    private CertificateAuthority authority;

    @BeforeEach
    void createAuthority() throws IOException {
        authority = CertificateAuthority.create(directory.resolve("authority"), Instant.now());
    }

    private OutboundTlsSettings issue(String name) throws IOException {
        Path files = directory.resolve(name);
        authority.issue(name, files);
        return AccountServerConfig.tls(
                files.resolve(Names.CERTIFICATE).toString(),
                files.resolve(Names.KEY).toString(),
                files.resolve(Names.AUTHORITY).toString(),
                false);
    }

    private static AccountServerClient clientOf(TestAccountServer server, OutboundTlsSettings tls) throws IOException {
        return new AccountServerClient(
                AccountServerConfig.parse(server.url()).orElseThrow().with(tls));
    }

    private static void awaitAnswer(AccountServerClient client) {
        await().ignoreExceptions().until(() -> client.tryGet(""), "ok"::equals);
    }

    private static void awaitRefusal(AccountServerClient client, String reason) {
        await().untilAsserted(() -> assertThatThrownBy(client::probe).hasMessageContaining(reason));
    }

    @Test
    void shouldTrustOnlyTheAuthorityInCaFile() throws IOException {
        OutboundTlsSettings own = issue("node");
        try (TestAccountServer server =
                TestAccountServer.withMutualTls(issue("localhost").newContext())) {
            OutboundTlsSettings withoutAuthority =
                    AccountServerConfig.tls(own.certificate().file(), own.key().file(), "", false);

            awaitRefusal(clientOf(server, withoutAuthority), "certification path");
            awaitAnswer(clientOf(server, own));
        }
    }

    @Test
    void shouldAcceptTheCertificateOfAnotherHostOnlyIfInsecure() throws IOException {
        OutboundTlsSettings own = issue("node");
        try (TestAccountServer server =
                TestAccountServer.withMutualTls(issue("elsewhere").newContext())) {
            awaitRefusal(clientOf(server, own), "localhost found");
            assertThat(server.probes()).isZero();

            awaitAnswer(clientOf(
                    server,
                    AccountServerConfig.tls(own.certificate().file(), own.key().file(), "", true)));
        }
    }
}

package io.stanchion.gateway.external;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.gateway.external.ExternalNatsConfig.Login;
import io.stanchion.gateway.external.ExternalNatsConfig.Tls;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InSuite(Suite.SECURITY)
class ExternalNatsTlsTest {
    @TempDir
    private static Path directory;

    private static TestKeys client;
    private static TestKeys server;
    private static ScriptedNats nats;

    @BeforeAll
    static void listen() throws Exception {
        client = TestKeys.generate(directory, "client", "client.example");
        server = TestKeys.generate(directory, "server", "nats.example");
        nats = new ScriptedNats(server.serverFor(client), connect -> true);
    }

    @AfterAll
    static void close() throws IOException {
        nats.close();
    }

    @Test
    void shouldShowItsCertificateAndCheckTheServersName() throws Exception {
        connect(tls(client.keyFile(), server.certificateFile(), "nats.example", false))
                .close();
    }

    @Test
    void shouldReadRenewedFilesForEachConnectionAndKeepTheLastUsableOnes() throws Exception {
        Path authority = Files.copy(Path.of(client.certificateFile()), directory.resolve("renewed-ca.pem"));
        Options options = new Options.Builder()
                .server(nats.url())
                .connectionTimeout(TIMEOUT)
                .sslContext(tls(client.keyFile(), authority.toString(), "nats.example", false)
                        .newContext())
                .build();
        assertThatThrownBy(() -> Nats.connect(options)).isInstanceOf(IOException.class);

        Files.copy(Path.of(server.certificateFile()), authority, StandardCopyOption.REPLACE_EXISTING);
        Nats.connect(options).close();

        Files.writeString(authority, "-----BEGIN CERTIFICATE-----\nMIIB");
        Nats.connect(options).close();
    }

    @Test
    void shouldReadKeysInTheOlderFormat() throws Exception {
        connect(tls(client.rsaKeyFile(), server.certificateFile(), "nats.example", false))
                .close();
    }

    @Test
    void shouldRefuseTheKeyOfAnotherCertificate() {
        assertThatThrownBy(() -> connect(tls(server.keyFile(), server.certificateFile(), "nats.example", false)))
                .hasMessageContaining("streaming.tls.client_key: ")
                .hasMessageContaining("is not the key of the certificate");
    }

    @Test
    void shouldRefuseAServerOfAnotherName() throws Exception {
        assertThatThrownBy(() -> connect(tls(client.keyFile(), server.certificateFile(), "", false)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot connect to NATS at " + nats.url())
                .hasMessageContaining("localhost");
    }

    @Test
    void shouldRefuseAServerThatNobodyVouchesFor() throws Exception {
        assertThatThrownBy(() -> connect(tls(client.keyFile(), client.certificateFile(), "nats.example", false)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("certification path");
    }

    @Test
    void shouldTrustAnybodyIfAskedTo() throws Exception {
        connect(tls(client.keyFile(), client.certificateFile(), "", true)).close();
    }

    @Test
    void shouldUseTlsIfTheServerAsksForIt() {
        assertThatThrownBy(() -> connect(ExternalNatsConfig.NONE.tls()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot connect to NATS at " + nats.url())
                .hasMessageContaining("certification path"); // so far does only TLS get
    }

    @Test
    void shouldSayThatAHostIsUnknown() {
        ExternalNatsConfig config = new ExternalNatsConfig(
                List.of(ServerUrl.parse("nats://nobody.invalid:4222").orElseThrow()),
                ExternalNatsConfig.Login.ANONYMOUS,
                ExternalNatsConfig.NONE.tls());
        assertThatThrownBy(() -> ExternalNatsConnection.connect(config, "test", reason -> {}, MemoryPlan.ofWholeHeap()))
                .isInstanceOf(IOException.class)
                .hasMessage("cannot connect to NATS at nats://nobody.invalid:4222: unknown host nobody.invalid");
    }

    private static Tls tls(String keyFile, String authorityFile, String serverName, boolean trustsAnybody)
            throws Exception {
        return new Tls(true, client.certificateFile(), keyFile, authorityFile, serverName, trustsAnybody);
    }

    private static ExternalNatsConnection connect(Tls tls) throws IOException, InterruptedException {
        return ExternalNatsConnection.connect(
                new ExternalNatsConfig(List.of(ServerUrl.parse(nats.url()).orElseThrow()), Login.ANONYMOUS, tls),
                "test",
                reason -> {},
                MemoryPlan.ofWholeHeap());
    }
}

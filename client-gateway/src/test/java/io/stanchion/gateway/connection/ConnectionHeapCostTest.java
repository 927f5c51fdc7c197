package io.stanchion.gateway.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.ResourceLeakDetector;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.MemoryBoundedMap;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.JwtPrincipal;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.Issuer;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.wire.ConnectOptions;
import io.stanchion.gateway.wire.Credentials;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import io.stanchion.testkit.UsedHeap;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares what a connection is charged with the heap that it takes. */
@InSuite(Suite.RESOURCES)
class ConnectionHeapCostTest {
    private static final String LONGEST = "\u20ac".repeat(ConnectOptions.NAME_LENGTH_MAX);
    private static final String CONNECT =
            "CONNECT {\"verbose\":false,\"name\":\"%s\",\"lang\":\"%s\",\"version\":\"%s\"}\r\n"
                    .formatted(LONGEST, LONGEST, LONGEST);

    /** A long line stays incomplete. */
    private static final byte[] OPERATIONS = (CONNECT + "PING\r\nPUB " + "a".repeat(4000) + " 1\r\n").getBytes(UTF_8);

    private final ResourceLeakDetector.Level leakDetection = ResourceLeakDetector.getLevel();

    /** The build has Netty keep stack traces with every buffer, which would count as heap of the connection that holds it. */
    @BeforeEach
    void disableLeakDetection() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    @AfterEach
    void restoreLeakDetection() {
        ResourceLeakDetector.setLevel(leakDetection);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldChargeAtLeastTheMeasuredHeapAndAtMostTwiceAsMuch(boolean isTls, @TempDir Path directory)
            throws Exception {
        int count = isTls ? 2_000 : 3_000; // enough that the heap of the server itself does not matter
        TestKeys keys = TestKeys.generate(directory, "server", "localhost");
        TlsSettings tls = new TlsSettings(
                List.of(new TlsSettings.Files(keys.certificateFile(), keys.keyFile())),
                keys.certificateFile(),
                TlsSettings.ClientCertificate.NONE,
                "TLSv1.2",
                List.of(),
                List.of(),
                Set.of(),
                Timeouts.TIMEOUT_MILLIS,
                TlsSettings.ALWAYS,
                false,
                0,
                OcspPeerSettings.OFF);
        GatewayConfig config =
                GatewayConfig.builder().address("127.0.0.1", 0).threads(1).build();
        SocketFactory sockets = isTls ? keys.serverFor(keys).getSocketFactory() : SocketFactory.getDefault();
        List<Socket> clients = new ArrayList<>();
        try (NatsServer server = NatsServer.start(
                isTls ? config.toBuilder().tls(tls).build() : config, new Accounts(), () -> false, () -> true)) {
            for (int i = 0; i < count; i++) {
                clients.add(connect(sockets, server.port()));
            }
            long charged = ConnectionHeapCost.PLAIN_BYTES + (isTls ? ConnectionHeapCost.TLS_BYTES : 0L);
            long connected = UsedHeap.bytes();
            server.close();
            long ofHistory = 3 * ConnectOptions.NAME_LENGTH_MAX; // monitoring still has the names
            long measured = (connected - UsedHeap.bytes()) / count + ofHistory + 2 * MemoryBoundedMap.FREE_BYTES;

            assertThat(charged).isBetween(measured, 2 * measured);
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    private static Socket connect(SocketFactory sockets, int port) throws IOException {
        Socket client = sockets.createSocket("127.0.0.1", port);
        client.setTcpNoDelay(true);
        client.setSoTimeout(Timeouts.TIMEOUT_MILLIS);
        client.getOutputStream().write(OPERATIONS);
        BufferedReader lines = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
        assertThat(lines.readLine()).startsWith("INFO");
        assertThat(lines.readLine()).isEqualTo("PONG");
        return client;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'pub':{'allow':[%s]}|'a'",
                "'pub':{'allow':[%s]}|'orders.eu.created'",
                "'tags':[%s]|'a'",
                "'x':[%s]|{'':[]}"
            })
    void shouldChargeAtLeastTheMeasuredHeapOfAJwt(String claimAndElement) throws Exception {
        String[] parts = claimAndElement.split("\\|", -1);
        Issuer operator = Issuer.operator();
        Issuer account = Issuer.account();
        String jwt = account.issueUser(
                Issuer.user(),
                "'bearer_token':true," + parts[0].formatted(String.join(",", Collections.nCopies(300, parts[1]))));
        JwtAuthenticator jwtAuthenticator = new JwtAuthenticator(
                new TrustedOperators(Set.of(operator.id()), Set.of(), "", Set.of()),
                new AccountJwtCache(),
                Instant::now);
        jwtAuthenticator.accounts().put(AccountJwt.decode(operator.issueAccount(account, "'limits':{'conn':-1}")));
        Credentials shown = new Credentials("", "", "", "", "", jwt);
        List<JwtPrincipal> passes =
                new ArrayList<>(List.of(jwtAuthenticator.check(shown, "", "127.0.0.1", ConnectionType.STANDARD)));

        long before = UsedHeap.bytes();
        for (int i = 0; i < 100; i++) {
            passes.add(jwtAuthenticator.check(shown, "", "127.0.0.1", ConnectionType.STANDARD));
        }
        long measured = (UsedHeap.bytes() - before) / 100;

        assertThat(ConnectionHeapCost.ofJwt(jwt.length(), passes.get(0).user().permissions()))
                .isGreaterThan(measured);
    }
}

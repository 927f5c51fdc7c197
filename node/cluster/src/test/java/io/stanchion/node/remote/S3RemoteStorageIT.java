package io.stanchion.node.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.stanchion.node.config.RemoteStorageConfig;
import io.stanchion.node.config.type.Secret;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.OpensslAuthority;
import io.stanchion.testkit.S3Server;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TcpProxy;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@InSuite(Suite.MODES)
class S3RemoteStorageIT extends RemoteStorageTestBase {
    @TempDir
    private static Path directory;

    @AutoClose
    private static OpensslAuthority authority;

    @AutoClose
    private static S3Server server;

    private String url = "s3://" + S3Server.BUCKET + "/" + UUID.randomUUID();
    private String secret = S3Server.SECRET_ACCESS_KEY;
    private Duration timeout = Timeouts.TIMEOUT;

    @BeforeAll
    static void start() throws Exception {
        authority = new OpensslAuthority(directory);
        String name = authority.issue("s3", OpensslAuthority.Answer.GOOD);
        server = S3Server.start(directory.resolve("objects"), authority.certificateFile(name), authority.keyFile(name));
    }

    @BeforeEach
    void open() {
        storage = connect(server.port());
    }

    private RemoteStorage connect(int port) {
        return connect("http://127.0.0.1:" + port, "");
    }

    private RemoteStorage connect(String endpoint, String caFile) {
        return RemoteStorages.open(new RemoteStorageConfig(
                url, endpoint, "", null, caFile, new Secret(S3Server.ACCESS_KEY_ID), new Secret(secret), timeout));
    }

    @Test
    void shouldListMoreThanOnePage() throws IOException {
        for (int i = 0; i < 1001; i++) {
            storage.put("a/" + i, CONTENT);
        }
        List<RemoteStorage.Entry> listed = new ArrayList<>();

        storage.list("a/", listed::add);

        assertThat(listed).hasSize(1001).doesNotHaveDuplicates();
    }

    @Test
    void shouldTrustOnlyTheConfiguredAuthority() throws IOException {
        String endpoint = "https://localhost:" + server.tlsPort();
        try (RemoteStorage trusting = connect(endpoint, authority.certificateFile(OpensslAuthority.ROOT));
                RemoteStorage other = connect(endpoint, "")) {
            trusting.put("a", CONTENT);

            assertThat(trusting.get("a", 0, 5)).isEqualTo(CONTENT);
            assertThatThrownBy(() -> other.get("a", 0, 5)).hasMessageContaining("certification path");
        }
    }

    @Test
    void shouldNameTheRemedyButNotTheSecret() {
        url = "s3://absent";
        try (RemoteStorage absent = connect(server.port())) {
            assertThatThrownBy(() -> absent.list("", object -> {})).hasMessageContaining("create the bucket");
        }
        secret = "hidden";
        try (RemoteStorage refused = connect(server.port())) {
            assertThatThrownBy(() -> refused.put("a", CONTENT))
                    .hasMessageContaining("check the credentials")
                    .hasMessageNotContaining(secret);
        }
    }

    @Test
    void shouldGiveUpOnASilentServerAndRecover() throws IOException {
        storage.put("a", CONTENT);
        timeout = Duration.ofSeconds(1);
        try (TcpProxy proxy = TcpProxy.to(server.port());
                RemoteStorage distant = connect(proxy.port())) {
            proxy.stall();
            assertThatThrownBy(() -> distant.get("a", 0, 5)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> distant.put("b", new byte[16 << 20])).isInstanceOf(IOException.class);
            assertThat(Thread.interrupted()).isFalse();

            proxy.heal();
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(distant.get("a", 0, 5)).isEqualTo(CONTENT));
        }
    }

    @Test
    void shouldRefuseAnAnswerThatIgnoresTheRange() throws IOException {
        HttpServer endless = serveEndlessly(Duration.ZERO, new CompletableFuture<>());
        try (RemoteStorage wrong = connect(endless.getAddress().getPort())) {
            assertThatThrownBy(() -> wrong.get("a", 0, 5)).hasMessageContaining("exactly the bytes 0-4");
            assertThatThrownBy(() -> wrong.get("a", 1, 5)).hasMessageContaining("exactly the bytes 1-5");
        } finally {
            endless.stop(0);
        }
    }

    @Test
    void shouldCloseAConnectionThatTrickles() throws IOException {
        storage.put("a", CONTENT); // loads the classes, which may take longer than the timeout
        timeout = Duration.ofSeconds(2);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        HttpServer endless = serveEndlessly(Duration.ofMillis(50), closed);
        try (RemoteStorage slow = connect(endless.getAddress().getPort())) {
            assertThatThrownBy(() -> slow.get("a", 0, 1 << 20)).isInstanceOf(IOException.class);
            assertThat(closed).succeedsWithin(Timeouts.TIMEOUT);
        } finally {
            endless.stop(0);
        }
    }

    private static HttpServer serveEndlessly(Duration perByte, CompletableFuture<Boolean> closed) throws IOException {
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                while (true) {
                    exchange.getResponseBody().write(1);
                    exchange.getResponseBody().flush();
                    LockSupport.parkNanos(perByte.toNanos());
                }
            } finally {
                closed.complete(true);
            }
        });
        http.start();
        return http;
    }
}

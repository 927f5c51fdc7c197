package io.stanchion.node.monitor;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.stanchion.gateway.connection.ConnectionDirectory;
import io.stanchion.gateway.connection.status.GatewayMetrics;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.config.AdminConfig;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.raftsm.model.view.ReplicaView;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP server of the monitoring port. The content of the pages is tested with a running node. */
class MonitorServerTest {
    private static final String HOST = "127.0.0.1";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private AdminReply adminReply = AdminReply.getDefaultInstance();
    private String basePath = "";

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void shouldAnswerWhenOthersDoNotFinishTheirRequests() throws Exception {
        MonitorServer server = start(HOST, -1);
        for (int i = 0; i < 20; i++) {
            Socket half = connect(server);
            half.getOutputStream().write("GET /healthz HTT".getBytes(StandardCharsets.US_ASCII));
        }
        assertThat(healthStatus(server)).isEqualTo(200);
    }

    /** Kubernetes restarts a node whose liveness probe fails. */
    @Test
    void shouldCloseTheConnectionThatWaitsLongestWhenThereAreTooMany() throws Exception {
        MonitorServer server = start(HOST, -1);
        Socket first = connect(server);
        for (int i = 0; i < 600; i++) {
            connect(server);
        }
        assertThat(healthStatus(server)).isEqualTo(200);
        assertThat(isClosed(first)).isTrue();
    }

    @Test
    void shouldServeEverythingBelowTheBasePath() throws Exception {
        basePath = "/a/b";
        MonitorServer server = start(HOST, -1);

        for (String path : List.of("/a/b/healthz", "/a/b/ui", "/a/b/ui/main.js", "/streaming/isFTActive")) {
            assertThat(get(server, path)).as(path).startsWith("HTTP/1.1 20");
        }
        for (String path : List.of("/", "/healthz", "/api", "/ui", "/a/bhealthz", "/a/b/../../healthz")) {
            assertThat(get(server, path)).as(path).startsWith("HTTP/1.1 404");
        }
        assertThat(get(server, "/a/b")).contains("href=\"/a/b/varz\"");
        assertThat(get(server, "/a/b/streaming")).contains("href=\"/a/b/streaming/serverz\"");
        assertThat(get(server, "/a/b/api")).contains("\"/a/b/api/channels\"");
    }

    private String get(MonitorServer server, String path) throws IOException {
        return ask(server, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    }

    @Test
    void shouldKeepTheConnectionOfAnOperatorWhoseRequestIsBeingServed() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch served = new CountDownLatch(1);
        User operator =
                User.withPassword("ann", Password.of("$2a$11$2Z.OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.S"));
        MonitorServer server = start(HOST, -1, new HealthyNode() {
            @Override
            public AdminConfig admin() {
                if (Thread.currentThread().getName().startsWith("monitor-operator")) {
                    begun.countDown();
                    await(served);
                }
                return new AdminConfig(true, new Authenticator(List.of(operator), "", Authenticator.TIMEOUT_MILLIS));
            }
        });
        Socket client = connect(server);
        client.getOutputStream()
                .write("GET /api/whoami HTTP/1.0\r\nAuthorization: Basic YW5uOmZvbw==\r\n\r\n"
                        .getBytes(StandardCharsets.US_ASCII));
        await(begun);
        for (int i = 0; i < 600; i++) {
            connect(server);
        }
        assertThat(healthStatus(server)).isEqualTo(200);
        served.countDown();
        assertThat(readAll(client)).contains(" 200 OK").contains("\"operator\":true");
    }

    @Test
    void shouldNotLetThePagesOfOtherSitesReadANodeWithLogins() throws Exception {
        MonitorServer server = start(HOST, -1, new HealthyNode() {
            @Override
            public AdminConfig admin() {
                return new AdminConfig(true, Authenticator.OPEN);
            }
        });

        assertThat(ask(server, "GET /healthz?callback=f HTTP/1.0\r\n\r\n"))
                .contains("cross-origin-resource-policy: same-origin")
                .doesNotContain("access-control-allow-origin")
                .endsWith("\n{\"status\":\"ok\"}");
    }

    @Test
    void shouldAnswerAClientThatEndsItsSendingSideAfterTheRequest() throws Exception {
        Socket client = connect(start(HOST, -1));
        client.getOutputStream().write("GET /healthz HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        client.shutdownOutput();
        assertThat(readAll(client)).startsWith("HTTP/1.").contains(" 200 OK").endsWith("{\"status\":\"ok\"}");
    }

    @Test
    void shouldEndTlsWhenTheClientHasEndedIt(@TempDir Path directory) throws Exception {
        Socket client = secured(connect(start(HOST, -1, new Secured(directory), true)));
        client.getOutputStream().write("GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(client.getInputStream().read()).isEqualTo('H');
        client.shutdownOutput();
        assertThat(readAll(client)).endsWith("{\"status\":\"ok\"}");
    }

    @Test
    void shouldAnswerAClientThatEndsItsTlsWithTheRequest(@TempDir Path directory) throws Exception {
        Socket client = secured(connect(start(HOST, -1, new Secured(directory), true)));
        client.getOutputStream().write("GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        client.shutdownOutput();
        assertThat(readAll(client)).contains(" 200 OK").endsWith("{\"status\":\"ok\"}");
    }

    private static Socket secured(Socket plain) throws Exception {
        SSLContext trusting = SSLContext.getInstance("TLS");
        trusting.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return trusting.getSocketFactory().createSocket(plain, HOST, plain.getPort(), false);
    }

    @Test
    void shouldAnswerRequestsThatComeTogetherInTheirOrder() throws Exception {
        String answers = ask(
                start(HOST, -1),
                "GET /healthz HTTP/1.1\r\n\r\nHEAD /healthz HTTP/1.1\r\n\r\nPOST /healthz HTTP/1.1\r\ncontent-length: 3\r\n\r\nabc"
                        + "GET //livez HTTP/1.1\r\nconnection: close\r\n\r\n");
        List<String> statuses =
                answers.lines().filter(line -> line.contains("HTTP/1.1 ")).toList();
        assertThat(statuses)
                .extracting(line -> line.substring(line.indexOf("HTTP/1.1 ") + 9))
                .containsExactly("200 OK", "200 OK", "405 Method Not Allowed", "200 OK");
        assertThat(answers.split("\\{\"status\":\"ok\"}", -1))
                .as("bodies, none for HEAD")
                .hasSize(3);
    }

    @Test
    void shouldAnswerThousandsOfPipelinedRequests() throws Exception {
        String answers = ask(start(HOST, -1), "PUT / HTTP/1.1\r\n\r\n".repeat(2_000) + "GET /livez HTTP/1.0\r\n\r\n");
        assertThat(answers.split("HTTP/1.1 405 ", -1)).hasSize(2_001);
        assertThat(answers).contains(" 200 OK");
    }

    @Test
    void shouldRefuseRequestsThatWouldTakeMuchMoreMemoryThanTheirLength() throws Exception {
        MonitorServer server = start(HOST, -1);
        Socket client = connect(server);
        client.getOutputStream()
                .write(("GET /healthz HTTP/1.1\r\n" + "a:b\r\n".repeat(4_000)).getBytes(StandardCharsets.US_ASCII));
        assertThat(client.getInputStream().readNBytes(12))
                .asString(StandardCharsets.US_ASCII)
                .isEqualTo("HTTP/1.1 431");
        assertThat(ask(server, "GET /healthz?" + "a&".repeat(200) + " HTTP/1.0\r\n\r\n"))
                .contains("more than 100 parameters");
    }

    @Test
    void shouldTakeCharactersThatNobodyEscaped() throws Exception {
        MonitorServer server = start(HOST, -1);
        for (String odd : List.of("a|b^c{d}\"e\"<f>`g`[h]\\", "größe", "50%", "%zz", "a;b", "a#b")) {
            assertThat(ask(server, "GET //healthz?x=" + odd + " HTTP/1.1\r\nconnection: close\r\n\r\n"))
                    .as(odd)
                    .startsWith("HTTP/1.1 200 OK");
        }
    }

    @Test
    void shouldRefuseWhatIsNoRequestOrTooLong() throws Exception {
        MonitorServer server = start(HOST, -1);
        assertThat(ask(server, "GET /health% HTTP/1.1\r\nconnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 400 Bad Request");
        assertThat(ask(server, "PING\r\n\r\n")).startsWith("HTTP/1.1 400 Bad Request");
        assertThat(ask(server, "GET /healthz?" + "x".repeat(70_000) + " HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 414 ");
        assertThat(healthStatus(server)).isEqualTo(200);
    }

    @Test
    void shouldAnswerWhileOthersDoNotReadTheirLargeAnswers() throws Exception {
        int bytes = 8 << 20; // more than the socket buffers hold
        adminReply = AdminReply.newBuilder().addParagraphs("x".repeat(bytes)).build();
        MonitorServer server = start(HOST, -1);
        String request = "GET /api/channels HTTP/1.0\r\n\r\n";
        Socket stalled = connect(server);
        stalled.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        assertThat(stalled.getInputStream().read()).isEqualTo('H');

        assertThat(ask(server, request).length()).isGreaterThan(bytes);

        assertThat(readAll(stalled).length()).as("no timeout was needed").isGreaterThan(bytes);
    }

    @Test
    void shouldAnswerShortPagesWhileALongOneIsMade() throws Exception {
        CountDownLatch made = new CountDownLatch(1);
        MonitorServer server = start(HOST, -1, new HealthyNode() {
            @Override
            public ConnectionDirectory connections() {
                await(made);
                throw new UnsupportedOperationException("long enough");
            }
        });
        List<Socket> waiting = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Socket client = connect(server);
            client.getOutputStream().write("GET /connz?subs=1 HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            waiting.add(client);
        }
        assertThat(healthStatus(server)).isEqualTo(200);
        made.countDown();
        for (Socket client : waiting) {
            assertThat(readAll(client)).contains("500 Internal Server Error");
        }
    }

    /** Kubernetes restarts a node whose liveness probe fails. */
    @Test
    void shouldAnswerProbesWhileManyScrapesHang() throws Exception {
        CountDownLatch read = new CountDownLatch(1);
        MonitorServer server = start(HOST, -1, new HealthyNode() {
            // Both block, because the registry asks its collectors in an order that differs from run to run.
            @Override
            public ReplicaView replica() {
                await(read);
                throw new UnsupportedOperationException("long enough");
            }

            @Override
            public GatewayMetrics gateway() {
                await(read);
                throw new UnsupportedOperationException("long enough");
            }
        });
        List<Socket> scrapes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            Socket client = connect(server);
            client.getOutputStream().write("GET /metrics HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            scrapes.add(client);
        }
        // One is being answered and eight wait. The server may read the requests in another order than they were sent.
        Awaitility.await().untilAsserted(() -> {
            scrapes.removeIf(MonitorServerTest::isClosed);
            assertThat(scrapes).hasSize(9);
        });
        assertThat(ask(server, "GET /livez HTTP/1.0\r\n\r\n")).contains(" 200 OK");
        assertThat(healthStatus(server)).isEqualTo(200);
        read.countDown();
        scrapes.get(0).setSoTimeout(TIMEOUT_MILLIS);
        assertThat(readAll(scrapes.get(0))).contains("500 Internal Server Error");
    }

    private static boolean isClosed(Socket client) {
        try {
            client.setSoTimeout(1);
            return client.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Socket connect(MonitorServer server) throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), server.port());
        opened.add(client);
        client.setSoTimeout(TIMEOUT_MILLIS);
        return client;
    }

    private String ask(MonitorServer server, String request) throws IOException {
        Socket client = connect(server);
        client.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return readAll(client);
    }

    private static String readAll(Socket client) throws IOException {
        return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void shouldSayWhyItCannotListen() throws Exception {
        int taken = start(HOST, -1).port();
        assertThatThrownBy(() -> start(HOST, taken))
                .hasMessage("cannot listen for monitoring on 127.0.0.1:" + taken
                        + ": the port is taken; stop what listens there, or choose another with http_port");
        assertThatThrownBy(() -> start("192.0.2.1", taken))
                .hasMessageEndingWith(": this is not an address of this machine; correct http");
        assertThatThrownBy(() -> start("nobody.invalid", taken)).hasMessageEndingWith(": unknown host; correct http");
    }

    private static int healthStatus(MonitorServer server) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + HOST + ":" + server.port() + "/healthz");
        HttpRequest request = HttpRequest.newBuilder(uri).timeout(TIMEOUT).build();
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.discarding())
                .statusCode();
    }

    private MonitorServer start(String host, int port) throws IOException {
        return start(host, port, new HealthyNode());
    }

    private MonitorServer start(String host, int port, NodeView node) throws IOException {
        return start(host, port, node, false);
    }

    private MonitorServer start(String host, int port, NodeView node, boolean isSecure) throws IOException {
        NodeInfo nodeInfo = new NodeInfo(
                new NodeInfo.Names("N", "N", "S", "orders", "a"),
                "0",
                "2",
                new NodeInfo.Address(host, 4222),
                "FILE",
                false,
                1_000,
                Instant.EPOCH,
                MemoryPlan.ofWholeHeap());
        MonitorServer server = MonitorServer.start(
                new NodeInfo.Monitor(new NodeInfo.Address(host, port), isSecure, basePath),
                nodeInfo,
                node,
                Clock.systemUTC(),
                request -> adminReply);
        opened.add(server);
        return server;
    }

    /** Has a certificate. */
    private static final class Secured extends HealthyNode {
        private final ServerTls tls;

        Secured(Path directory) throws IOException {
            CertificateAuthority.create(directory, Instant.now()).issue("a", directory);
            String certificate = directory.resolve(Names.CERTIFICATE).toString();
            TlsSettings.Files files = new TlsSettings.Files(
                    certificate, directory.resolve(Names.KEY).toString());
            tls = ServerTls.load(
                    new TlsSettings(
                            List.of(files),
                            "",
                            ClientCertificate.NONE,
                            "TLSv1.2",
                            List.of(),
                            List.of(),
                            Set.of(),
                            TIMEOUT_MILLIS,
                            0,
                            false,
                            0,
                            OcspPeerSettings.OFF),
                    "tls");
        }

        @Override
        public ServerTls tls() {
            return tls;
        }
    }
}

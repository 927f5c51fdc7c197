package io.stanchion.systemtests.security;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.embedded.Stanchion;
import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with TLS on every port. Their files are mounted as Kubernetes mounts a secret, and nobody sends a signal. */
@InSuite(Suite.SECURITY)
class CertificateReloadIT {
    private static final int PORTS_PER_NODE = 7;

    private final int clientPort = LoopbackPorts.free(2 * PORTS_PER_NODE);
    private final int webSocketPort = clientPort + 1;
    private final int monitorPort = clientPort + 2;
    private final int peerPort = clientPort + 3;
    private final int raftPort = clientPort + 4;
    private final int leafPort = clientPort + 5;
    private final int routePort = clientPort + 6;

    @TempDir
    private Path directory;

    @Test
    void shouldUseRenewedFilesOnAllPortsAndKeepTheOldOnesWhileTheNewOnesAreUnusable() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create(directory.resolve("authority"), Instant.now());
        X509Certificate first = authority.issue("a", directory.resolve("first"));
        X509Certificate second = authority.issue("a", directory.resolve("second"));
        authority.issue("a", directory.resolve("mismatched"));
        Files.copy(
                directory.resolve("first").resolve(Names.KEY),
                directory.resolve("mismatched").resolve(Names.KEY),
                StandardCopyOption.REPLACE_EXISTING);
        List.of("clients", "websocket", "links", "peers").forEach(secret -> mount(secret, "first"));

        try (Stanchion a = start("a", clientPort);
                Stanchion b = start("b", clientPort + PORTS_PER_NODE)) {
            awaitCertificate(first, clientPort, webSocketPort, monitorPort, leafPort, routePort, peerPort, raftPort);

            // One thread polls all files in this order. So the first secret was tried when the last one is in force.
            mount("clients", "mismatched");
            mount("peers", "second");
            awaitCertificate(second, peerPort, raftPort);
            awaitCertificate(first, clientPort, monitorPort, webSocketPort);

            mount("clients", "second");
            mount("websocket", "second");
            mount("links", "second");
            awaitCertificate(second, clientPort, monitorPort, webSocketPort, leafPort, routePort);
        }
    }

    /** The files are links through {@code ..data}, which is replaced atomically. */
    private void mount(String secret, String version) {
        try {
            Path mount = Files.createDirectories(directory.resolve(secret));
            Path next = Files.createSymbolicLink(mount.resolve("..data_tmp"), directory.resolve(version));
            Files.move(next, mount.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
            for (String name : List.of(Names.CERTIFICATE, Names.KEY, Names.AUTHORITY)) {
                if (!Files.exists(mount.resolve(name))) {
                    Files.createSymbolicLink(mount.resolve(name), Path.of("..data", name));
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private Stanchion start(String id, int port) throws IOException {
        String text = """
                listen: "127.0.0.1:%d"
                tls { %s, handshake_first: true }
                websocket { listen: "127.0.0.1:%d", tls { %s } }
                https: "127.0.0.1:%d"
                leafnodes { listen: "127.0.0.1:%d", tls { %s, handshake_first: true } }
                cluster { nats_routes: true, listen: "127.0.0.1:%d", tls { %s } }
                streaming {
                  dir: "%s"
                  cluster { node_id: %s, peers: ["a=127.0.0.1:%d", "b=127.0.0.1:%d"], tls { %s } }
                }
                """.formatted(
                        port,
                        files("clients"),
                        port + 1,
                        files("websocket"),
                        port + 2,
                        port + 5,
                        files("links"),
                        port + 6,
                        files("links"),
                        directory.resolve(id),
                        id,
                        peerPort,
                        peerPort + PORTS_PER_NODE,
                        files("peers"));
        return Stanchion.builder()
                .configFile(Files.writeString(directory.resolve(id + ".conf"), text))
                .startAsync();
    }

    private String files(String secret) {
        Path mount = directory.resolve(secret);
        return "cert_file: \"%s\", key_file: \"%s\", ca_file: \"%s\""
                .formatted(mount.resolve(Names.CERTIFICATE), mount.resolve(Names.KEY), mount.resolve(Names.AUTHORITY));
    }

    private static void awaitCertificate(X509Certificate expected, int... ports) {
        Arrays.stream(ports)
                .forEach(port ->
                        await("port " + port).ignoreExceptions().until(() -> certificateAt(port), expected::equals));
    }

    /** Ends the handshake at the certificate of the server, so it works on ports that want one from the client, too. */
    private static X509Certificate certificateAt(int port) throws IOException, GeneralSecurityException {
        Recorder recorder = new Recorder();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {recorder}, null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
        }
        return recorder.seen;
    }

    private static final class Recorder implements X509TrustManager {
        private X509Certificate seen;

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            seen = chain[0];
            throw new CertificateException("recorded");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}

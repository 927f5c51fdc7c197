package io.stanchion.testkit;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

/**
 * A certificate authority whose certificates and OCSP responses come from OpenSSL. The HTTP server of {@code openssl ocsp} listens on all
 * interfaces, so a server on loopback runs that command for each request. Each certificate has a URL of its own. Thread-safe.
 */
public final class OpensslAuthority implements AutoCloseable {
    /** The name of the root certificate. */
    public static final String ROOT = "root";

    public static final String MUST_STAPLE = "tlsfeature=status_request";
    public static final String AUTHORITY = "basicConstraints=critical,CA:true";
    public static final String SIGNER = "extendedKeyUsage=OCSPSigning";
    public static final Duration VALIDITY = Duration.ofMinutes(10);

    private final Path directory;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Issued> issued = new ConcurrentHashMap<>();
    private final AtomicInteger serials = new AtomicInteger(0x1000);
    private final CountDownLatch released = new CountDownLatch(1);

    /** How the responder answers for a certificate. */
    public enum Answer {
        GOOD,
        REVOKED,
        UNKNOWN,
        /** Good, without the time of the next update. */
        OPEN_ENDED,
        /** Good, but POST is refused. */
        ONLY_GET,
        /** A response about the root certificate. */
        OTHER_CERTIFICATE,
        BAD_SIGNATURE,
        GARBAGE,
        OVERSIZED,
        /** The connection is closed. */
        UNREACHABLE,
        /** Good, but the body waits for {@link #release}. */
        SLOW
    }

    private record Issued(
            int serial,
            String issuer,
            AtomicReference<String> signer,
            AtomicReference<Answer> answer,
            AtomicInteger requests) {}

    public OpensslAuthority(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        Files.writeString(directory.resolve("empty.cnf"), "[req]\ndistinguished_name=name\n[name]\n");
        generate(ROOT, "-addext " + AUTHORITY);
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.setExecutor(threads);
        server.start();
    }

    /** Returns the name. The certificate is valid for localhost. */
    public String issue(String name, Answer answer, String... extensions) throws IOException, InterruptedException {
        return issueBelow(ROOT, name, answer, extensions);
    }

    /** The file of the certificate also has its issuers, except for the root. */
    public String issueBelow(String issuer, String name, Answer answer, String... extensions)
            throws IOException, InterruptedException {
        int serial = serials.incrementAndGet();
        StringBuilder options =
                new StringBuilder("-CA %s.pem -CAkey %s.key -set_serial %d".formatted(issuer, issuer, serial));
        options.append(" -addext subjectAltName=DNS:localhost,IP:127.0.0.1");
        Stream.of(extensions).forEach(extension -> options.append(" -addext ").append(extension));
        if (options.indexOf("authorityInfoAccess") < 0) {
            options.append(" -addext authorityInfoAccess=OCSP;URI:").append(url(name));
        }
        generate(name, options.toString());
        if (!issuer.equals(ROOT)) {
            Path file = Path.of(certificateFile(name));
            Files.writeString(file, Files.readString(file) + Files.readString(Path.of(certificateFile(issuer))));
        }
        issued.put(
                name,
                new Issued(
                        serial,
                        issuer,
                        new AtomicReference<>(issuer),
                        new AtomicReference<>(answer),
                        new AtomicInteger()));
        return name;
    }

    private void generate(String name, String options) throws IOException, InterruptedException {
        openssl("req -config empty.cnf -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90"
                + " -subj /CN=%s -keyout %s.key -out %s.pem %s".formatted(name, name, name, options));
    }

    private void openssl(String arguments) throws IOException, InterruptedException {
        ChildProcess.run(ExternalProgram.OPENSSL.command(arguments.split(" ")).directory(directory.toFile()));
    }

    private Issued find(String name) {
        return Objects.requireNonNull(issued.get(name), name);
    }

    public void answer(String name, Answer answer) {
        find(name).answer().set(answer);
    }

    /** Signs the responses about a certificate with another key than that of its issuer. */
    public void signWith(String name, String signer) {
        find(name).signer().set(signer);
    }

    public int requests(String name) {
        return find(name).requests().get();
    }

    /** Ends the delay of all slow answers. */
    public void release() {
        released.countDown();
    }

    public String url(String name) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + name;
    }

    public String certificateFile(String name) {
        return directory.resolve(name + ".pem").toString();
    }

    public String keyFile(String name) {
        return directory.resolve(name + ".key").toString();
    }

    /** The entries of a TLS block with this certificate. */
    public String tlsEntries(String name) {
        return "cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 60"
                .formatted(certificateFile(name), keyFile(name), certificateFile(ROOT));
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String[] path = exchange.getRequestURI().getPath().split("/", 3);
            Issued certificate = find(path[1]);
            Answer answer = Objects.requireNonNull(certificate.answer().get());
            certificate.requests().incrementAndGet();
            boolean isPost = exchange.getRequestMethod().equals("POST");
            byte[] request = isPost
                    ? exchange.getRequestBody().readAllBytes()
                    : Base64.getDecoder().decode(path[2]);
            if (answer == Answer.ONLY_GET && isPost) {
                exchange.sendResponseHeaders(405, -1);
            } else if (answer != Answer.UNREACHABLE) {
                byte[] response = switch (answer) {
                    case GARBAGE -> request;
                    case OVERSIZED -> new byte[1 << 20];
                    default -> sign(certificate, answer, request);
                };
                exchange.sendResponseHeaders(200, response.length);
                if (answer == Answer.SLOW) {
                    exchange.getResponseBody().flush();
                    released.await();
                }
                exchange.getResponseBody().write(response);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private byte[] sign(Issued certificate, Answer answer, byte[] request) throws IOException, InterruptedException {
        String id = "exchange" + serials.incrementAndGet();
        String state = answer == Answer.REVOKED ? "R\t491231000000Z\t250101000000Z" : "V\t491231000000Z\t";
        Files.writeString(
                directory.resolve(id + ".txt"),
                "%s\t%X\tunknown\t/CN=any\n".formatted(state, answer == Answer.UNKNOWN ? 0x10 : certificate.serial()));
        Files.write(directory.resolve(id + ".request"), request);
        String signer = certificate.signer().get();
        openssl("ocsp -noverify -index %s.txt -respout %s.response -CA %s.pem -rsigner %s.pem -rkey %s.key"
                        .formatted(id, id, certificate.issuer(), signer, signer)
                + (answer == Answer.OTHER_CERTIFICATE
                        ? " -issuer root.pem -cert root.pem"
                        : " -reqin " + id + ".request")
                + (answer == Answer.OPEN_ENDED ? "" : " -nmin " + VALIDITY.toMinutes())
                + (certificate.issuer().equals(signer) ? " -resp_no_certs" : "")
                + (answer == Answer.BAD_SIGNATURE ? " -badsig" : ""));
        return Files.readAllBytes(directory.resolve(id + ".response"));
    }

    public List<X509Certificate> chain(String name) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(Path.of(certificateFile(name)))) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        }
    }

    /** For a client that presents this certificate, and trusts the root. */
    public SSLContext context(String name) throws IOException, GeneralSecurityException {
        byte[] key = Base64.getMimeDecoder()
                .decode(Files.readString(Path.of(keyFile(name))).replaceAll("-----.*-----", ""));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("authority", chain(ROOT).get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        store.setKeyEntry(
                name,
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
                new char[0],
                chain(name).toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /**
     * The status that {@code openssl s_client} finds stapled at a port that begins with TLS: good, revoked, unknown, or none; "refused" if the
     * server presents no certificate.
     *
     * @param version {@code 1_2} or {@code 1_3}
     */
    public static String stapledStatus(int port, String version) throws IOException {
        Process client = ExternalProgram.OPENSSL
                .command("s_client", "-status", "-tls" + version, "-connect", "127.0.0.1:" + port)
                .redirectErrorStream(true)
                .start();
        client.getOutputStream().close();
        String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return Stream.of("good", "revoked", "unknown")
                .filter(status -> output.contains("Cert Status: " + status))
                .findAny()
                .orElse(output.contains("BEGIN CERTIFICATE") ? "none" : "refused");
    }

    /** Connects to a client port that begins with TLS. */
    private static Socket connect(SSLContext client, int port) throws IOException {
        Socket socket = client.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(Timeouts.TIMEOUT_MILLIS);
        return socket;
    }

    /** Sends CONNECT, these operations and PING at once. Returns whether the server answers PONG. */
    public static boolean isServed(SSLContext client, int port, String operations) throws IOException {
        try (Socket socket = connect(client, port)) {
            socket.getOutputStream()
                    .write(("CONNECT {\"verbose\":false}\r\n" + operations + "PING\r\n")
                            .getBytes(StandardCharsets.UTF_8));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            String line;
            do {
                line = in.readLine();
            } while (line != null && !line.equals("PONG"));
            return line != null;
        } catch (SSLException | SocketException e) {
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        release();
        server.stop(0);
        threads.shutdown();
        threads.awaitTermination(Timeouts.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
}

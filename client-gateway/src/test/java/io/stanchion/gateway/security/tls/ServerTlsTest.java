package io.stanchion.gateway.security.tls;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.stanchion.gateway.security.IssuedKey;
import io.stanchion.gateway.security.TestKeys;
import io.stanchion.gateway.security.ocsp.OcspPeerSettings;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerTlsTest {
    @TempDir
    private static Path directory;

    private static TlsSettings.Files shop;
    private static TlsSettings.Files billing;

    /** The others have RSA keys. */
    private static TlsSettings.Files ecdsa;

    @BeforeAll
    static void generateKeys() throws Exception {
        shop = rsa("shop", "shop.example");
        billing = rsa("billing", "*.billing.example");
        CertificateAuthority.create(directory, Instant.now()).issue("ecdsa", directory);
        ecdsa = new TlsSettings.Files(
                directory.resolve(Names.CERTIFICATE).toString(),
                directory.resolve(Names.KEY).toString());
    }

    private static TlsSettings.Files rsa(String name, String host) throws Exception {
        TestKeys keys = TestKeys.generate(directory, name, host);
        return new TlsSettings.Files(keys.certificateFile(), keys.keyFile());
    }

    @Test
    void shouldWarnOfTheNextAuthorityThatExpiresUnlessItWasRenewed() throws Exception {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Instant end = now.plus(Duration.ofDays(100));
        String authorities = IssuedKey.selfSigned("CN=next", end)
                .write(
                        directory.resolve("authorities.pem"),
                        IssuedKey.selfSigned("CN=renewed", now.plus(Duration.ofDays(1))),
                        IssuedKey.selfSigned("CN=renewed", now.plus(Duration.ofDays(500))));
        ServerTls tls = ServerTls.load(
                new TlsSettings(
                        List.of(ecdsa),
                        authorities,
                        TlsSettings.ClientCertificate.REQUIRED,
                        "TLSv1.2",
                        List.of(),
                        List.of(),
                        Set.of(),
                        2_000,
                        0,
                        false,
                        0,
                        OcspPeerSettings.OFF),
                "tls");

        assertThat(tls.expiryWarnings("tls", now)).isEmpty();
        assertThat(tls.expiryWarnings("tls", end.minus(Duration.ofDays(29))))
                .singleElement()
                .asString()
                .startsWith("an authority in tls.ca_file expires at " + end);
        assertThat(tls.expiryWarnings("tls", tls.expiry())).anyMatch(line -> line.contains("tls.cert_file expires"));
    }

    @Test
    void shouldRefuseTheKeyOfAnotherCertificate() {
        for (TlsSettings.Files other : List.of(billing, ecdsa)) {
            assertThatThrownBy(() -> load(List.of(), ecdsa, new TlsSettings.Files(shop.certificate(), other.key())))
                    .hasMessage("tls.key_file: " + other.key() + " is not the key of the certificate in "
                            + shop.certificate());
        }
    }

    @Test
    void shouldReadAKeyAndUnorderedCertificatesFromOneFile() throws Exception {
        String file = join(shop.key(), shop.certificate(), ecdsa.certificate(), billing.certificate());

        assertThat(handshake(load(List.of(), new TlsSettings.Files(file, file)), client -> {}))
                .isEqualTo("CN=shop");
    }

    @Test
    void shouldSayThatTheCertificateOfTheKeyMustComeFirst() throws Exception {
        String file = join(billing.certificate(), shop.certificate());

        assertThatThrownBy(() -> load(List.of(), new TlsSettings.Files(file, shop.key())))
                .hasMessageEndingWith(file + "; move it to the top of the file");
    }

    @ParameterizedTest
    @CsvSource({
        "TLSv1.3, shop.example, CN=shop",
        "TLSv1.3, EU.billing.example, CN=billing",
        "TLSv1.2, eu.billing.example, CN=billing",
        "TLSv1.3, a.eu.billing.example, CN=shop",
        "TLSv1.3, billing.example, CN=shop"
    })
    void shouldShowTheCertificateForTheRequestedHostOrElseTheFirst(String version, String host, String subject)
            throws Exception {
        String shown = handshake(load(List.of(), shop, ecdsa, billing), client -> {
            client.setProtocols(new String[] {version});
            client.setServerNames(List.of(new SNIHostName(host)));
        });

        assertThat(shown).isEqualTo(subject);
    }

    @Test
    void shouldExchangeKeysOnlyOnTheConfiguredCurves() throws Exception {
        ServerTls tls = load(List.of("secp384r1"), shop);

        assertThat(handshake(tls, client -> {})).isEqualTo("CN=shop");
        assertThatThrownBy(() -> handshake(
                        tls,
                        client -> client.setAlgorithmConstraints(new KeyExchangeGroups(Set.of("x25519", "secp256r1")))))
                .isInstanceOf(SSLException.class);
    }

    @Test
    void shouldShowACertificateWhoseCurveIsNotConfigured() throws Exception {
        assertThat(handshake(load(List.of("x25519"), ecdsa), client -> {})).isEqualTo("CN=ecdsa");
    }

    @Test
    void shouldOfferOnlyCipherSuitesWithEcdheByDefault() throws Exception {
        assertThat(load(List.of(), shop).newEngine().getEnabledCipherSuites())
                .filteredOn(suite -> suite.contains("_WITH_"))
                .isNotEmpty()
                .allMatch(suite -> suite.startsWith("TLS_ECDHE_"));
    }

    /** A resumed session has a chain that no handshake has verified with these authorities, at this time. */
    @Test
    void shouldVerifyTheChainOfAClientAgainAfterTheHandshake() throws Exception {
        String authority = directory.resolve(Names.AUTHORITY).toString();
        ServerTls tls = ServerTls.load(
                new TlsSettings(
                        List.of(shop),
                        authority,
                        ClientCertificate.REQUIRED,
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

        tls.checkClient(PemFiles.certificates("client", ecdsa.certificate()));
        assertThatThrownBy(() -> tls.checkClient(PemFiles.certificates("client", billing.certificate())))
                .isInstanceOf(CertificateException.class);
    }

    private static String join(String... files) throws Exception {
        StringBuilder text = new StringBuilder();
        for (String file : files) {
            text.append(Files.readString(Path.of(file)));
        }
        return Files.writeString(Files.createTempFile(directory, "joined", ".pem"), text)
                .toString();
    }

    private static ServerTls load(List<String> curves, TlsSettings.Files... certificates) throws Exception {
        return ServerTls.load(
                new TlsSettings(
                        List.of(certificates),
                        "",
                        ClientCertificate.NONE,
                        "TLSv1.2",
                        List.of(),
                        curves,
                        Set.of(),
                        TIMEOUT_MILLIS,
                        0,
                        false,
                        0,
                        OcspPeerSettings.OFF),
                "tls");
    }

    /** Returns the subject of the certificate that the client gets. */
    private static String handshake(ServerTls tls, Consumer<SSLParameters> options) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        options.accept(parameters);
        engine.setSSLParameters(parameters);
        EmbeddedChannel server = channel(tls.newEngine());
        EmbeddedChannel client = channel(engine);
        try {
            while (!client.outboundMessages().isEmpty()) {
                transfer(client, server);
                transfer(server, client);
            }
            var shown = (X509Certificate) engine.getSession().getPeerCertificates()[0];
            return shown.getSubjectX500Principal().getName();
        } catch (DecoderException e) {
            throw new SSLException(e);
        } finally {
            client.releaseOutbound();
            server.releaseOutbound();
        }
    }

    private static EmbeddedChannel channel(SSLEngine engine) {
        SslHandler handler = new SslHandler(engine);
        handler.setHandshakeTimeoutMillis(0);
        return new EmbeddedChannel(handler);
    }

    private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.<ByteBuf>readOutbound());
        }
    }
}

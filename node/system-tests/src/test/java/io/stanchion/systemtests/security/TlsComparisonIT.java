package io.stanchion.systemtests.security;

import static io.stanchion.systemtests.security.Comparison.INVALID;
import static io.stanchion.systemtests.security.Probe.ACCEPTED;
import static io.stanchion.systemtests.security.Probe.REFUSED;
import static io.stanchion.systemtests.security.Probe.certificate;
import static io.stanchion.systemtests.security.Probe.host;
import static io.stanchion.systemtests.security.TestCertificate.authority;

import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same certificates and blocks {@code tls} at nats-server and here. */
@InSuite(Suite.REFERENCE)
class TlsComparisonIT {
    private static final ExtendedKeyUsage SERVERS_ONLY = new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth);

    @TempDir
    private static Path directory;

    private static TestCertificate root;
    private static TestCertificate server;

    @BeforeAll
    static void generateCertificates() throws Exception {
        root = authority("CN=root").selfSigned();
        server = TestCertificate.of("CN=server").forHost("localhost").signedBy(root);
    }

    @Test
    void shouldMapCertificatesToTheSameUsers() throws Exception {
        TestCertificate expired = authority("CN=expired").shiftedByDays(-10).selfSigned();

        Comparison.of(
                        directory,
                        mapping(List.of("CN=admin", "CN=app,O=Shop"), root, expired),
                        client("CN=admin", root),
                        client("EMAILADDRESS=a@x.test,CN=app,O=Shop", root),
                        client("CN=ADMIN", root),
                        client("CN=admin", expired))
                .assertBoth(ACCEPTED, ACCEPTED, REFUSED, REFUSED);
    }

    @Test
    void shouldShowTheSameCertificates() throws Exception {
        TestCertificate intermediate = authority("CN=intermediate").signedBy(root);
        TestCertificate shop =
                TestCertificate.of("CN=shop").forHost("*.shop.test").signedBy(intermediate);
        String combined = file(shop.keyPem() + shop.pem() + root.pem() + intermediate.pem());
        String certs = "certs: [{%s}, {cert_file: %s, key_file: %s}], curve_preferences: [CurveP384, X25519]"
                .formatted(pair(server), combined, combined);

        Comparison.of(directory, tls(certs), host("eu.shop.test"), host("other.test"))
                .assertBoth(ACCEPTED, ACCEPTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "Ed25519"})
    void shouldAcceptOnlyTheKeyOfTheFirstCertificate(String algorithm) throws Exception {
        TestCertificate own = TestCertificate.of("CN=own")
                .withKey(algorithm)
                .forHost("own.test")
                .signedBy(root);
        TestCertificate other =
                TestCertificate.of("CN=other").withKey(algorithm).signedBy(root);

        Comparison.of(
                        directory,
                        tls("certificates: [{" + pair(own) + "}, {" + pair(server) + "}]"),
                        host("own.test"),
                        host("localhost"),
                        host("other.test"))
                .assertBoth(ACCEPTED, ACCEPTED, ACCEPTED);
        for (String chain : List.of(other.pem(), server.pem(), root.pem() + own.pem())) {
            Comparison.of(directory, tls("cert_file: " + file(chain) + ", key_file: " + file(own.keyPem())))
                    .assertBoth(INVALID);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insecure: true",
                "connection_rate_limit: 100",
                "allow_insecure_cipher_suites: true",
                "connection_rate_limit: 0, ocsp_peer: false, verify_cert_and_check_known_urls: false",
                "verify_cert_and_check_known_urls: true",
                "handshake_first: auto_fallback",
                "min_version: \"1.3\"",
                "min_version: \"1.1\"",
                "curve_preferences: [X25519]",
                "curve_preferences: [CurveP521]",
                "curve_preferences: [X25519MLKEM768, CurveP256]",
                "curve_preferences: [P256]",
                "cipher_suites: [TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_AES_128_GCM_SHA256]",
                "cipher_suites: [NONE]",
                "verify: true",
                "verify_and_map: true",
                "pinned_certs: []"
            })
    void shouldTreatAKeyAlike(String entry) throws Exception {
        String config = tls(pair(server) + ", ca_file: " + file(root.pem()) + ", " + entry);

        Comparison.of(directory, config, certificate(), client("CN=app", root)).assertSame();
    }

    @Test
    void shouldVerifyAnOptionalCertificate() throws Exception {
        String config = tls(pair(server) + ", ca_file: " + file(root.pem()) + ", verify: optional");
        Probe expired =
                certificate(TestCertificate.of("CN=app").shiftedByDays(-1000).signedBy(root));

        Comparison.of(directory, config, certificate(), client("CN=app", root), expired)
                .assertBoth(ACCEPTED, ACCEPTED, REFUSED);
    }

    @Test
    void shouldTrustTheSameAuthorities() throws Exception {
        GeneralSubtree[] shop = {new GeneralSubtree(new GeneralName(GeneralName.dNSName, "shop.test"))};
        TestCertificate early = authority("CN=early").shiftedByDays(10).selfSigned();
        TestCertificate forServers = authority("CN=servers")
                .with(Extension.extendedKeyUsage, SERVERS_ONLY)
                .selfSigned();
        TestCertificate constrained = authority("CN=constrained")
                .with(Extension.nameConstraints, new NameConstraints(shop, null))
                .selfSigned();
        TestCertificate noAuthority = TestCertificate.of("CN=no authority").selfSigned();
        TestCertificate expired =
                TestCertificate.of("CN=expired").shiftedByDays(-10).selfSigned();
        TestCertificate sha1 = authority("CN=sha1").withDigest("SHA1").selfSigned();

        Comparison.of(
                        directory,
                        verifying(early, forServers, constrained, noAuthority, expired, sha1),
                        certificate(noAuthority),
                        client("CN=app", sha1),
                        certificate(TestCertificate.of("CN=app")
                                .forHost("app.shop.test")
                                .signedBy(constrained)),
                        certificate(TestCertificate.of("CN=app")
                                .forHost("app.store.test")
                                .signedBy(constrained)),
                        client("CN=app", early),
                        client("CN=app", forServers),
                        client("CN=app", noAuthority),
                        certificate(expired))
                .assertBoth(ACCEPTED, ACCEPTED, ACCEPTED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED);
    }

    @Test
    void shouldAcceptTheSameChainsOfClients() throws Exception {
        TestCertificate upper = authority("CN=upper").signedBy(root);
        TestCertificate lower = authority("CN=lower").signedBy(upper);
        TestCertificate leaf = TestCertificate.of("CN=app").signedBy(lower);

        Comparison.of(
                        directory,
                        verifying(root),
                        certificate(leaf, lower, upper),
                        certificate(leaf, root, upper, server, lower),
                        certificate(leaf, upper),
                        clientBelow(authority("CN=expired").shiftedByDays(-10).signedBy(root)),
                        clientBelow(authority("CN=sha1").withDigest("SHA1").signedBy(root)),
                        clientBelow(authority("CN=servers")
                                .with(Extension.extendedKeyUsage, SERVERS_ONLY)
                                .signedBy(root)),
                        certificate(
                                TestCertificate.of("CN=app").shiftedByDays(-10).signedBy(root)),
                        certificate(
                                TestCertificate.of("CN=app").withDigest("SHA1").signedBy(root)),
                        certificate(TestCertificate.of("CN=app")
                                .with(Extension.extendedKeyUsage, SERVERS_ONLY)
                                .signedBy(root)))
                .assertBoth(ACCEPTED, ACCEPTED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED, REFUSED);
    }

    @Test
    void shouldJudgeCertificatesDifferentlyWhereTheReferencePageSaysSo() throws Exception {
        TestCertificate notForSignatures = TestCertificate.of("CN=app")
                .with(Extension.keyUsage, new KeyUsage(KeyUsage.keyEncipherment))
                .signedBy(root);
        Comparison.of(directory, verifying(root), certificate(notForSignatures))
                .assertDifference(Difference.TLS_CERTIFICATE_CHECKS, ACCEPTED, REFUSED);

        TestCertificate direct = TestCertificate.of("CN=direct")
                .with(Extension.basicConstraints, new BasicConstraints(0))
                .selfSigned();
        Comparison.of(
                        directory,
                        verifying(direct),
                        clientBelow(authority("CN=intermediate").signedBy(direct)))
                .assertDifference(Difference.TLS_CERTIFICATE_CHECKS, REFUSED, ACCEPTED);

        String singleUser = mapping(List.of(), root).replace("users: []", "user: \"CN=app\", password: pw");
        Comparison.of(directory, singleUser, client("CN=app", root))
                .assertDifference(Difference.TLS_MAPPED_SINGLE_USER, REFUSED, ACCEPTED);
    }

    @Test
    void shouldPreferTheSameAlternativeNames() throws Exception {
        GeneralName email = new GeneralName(GeneralName.rfc822Name, "a@x.test");
        GeneralName dns = new GeneralName(GeneralName.dNSName, "app.test");
        GeneralName uri = new GeneralName(GeneralName.uniformResourceIdentifier, "spiffe://x.test/app");

        Comparison.of(
                        directory,
                        mapping(List.of("CN=app", "spiffe://x.test/app", "app.test", "a@x.test"), root),
                        certificate(TestCertificate.of("CN=app")
                                .named(uri, dns, email)
                                .signedBy(root)),
                        certificate(TestCertificate.of("CN=app").named(uri, dns).signedBy(root)),
                        certificate(TestCertificate.of("CN=app").named(uri).signedBy(root)),
                        certificate(TestCertificate.of("CN=other")
                                .forHost("APP.test")
                                .signedBy(root)),
                        client("EMAILADDRESS=a@x.test,CN=other", root))
                .assertBoth(ACCEPTED, ACCEPTED, ACCEPTED, REFUSED, REFUSED);
    }

    /** With several users in another order than the certificate, nats-server picks one at random. So there is at most one such user. */
    @SeededTest
    void shouldMapGeneratedSubjectsToTheSameUsers(long seed) throws Exception {
        Random random = new Random(seed);
        List<String> attributes = new ArrayList<>(List.of(
                "CN=app",
                "CN=Zoë",
                "O=Shop\\, Inc.",
                "OU=a",
                "OU=b",
                "C=DE",
                "L=a  b",
                "DC=shop",
                "DC=test",
                "SERIALNUMBER=7",
                "UID=7",
                "EMAILADDRESS=a@x.test",
                "ST=x+STREET=y"));
        for (int round = 0; round < 10; round++) {
            Collections.shuffle(attributes, random);
            List<String> subject = new ArrayList<>(attributes.subList(0, 2 + random.nextInt(4)));
            String written = String.join(",", subject);
            Set<String> users =
                    new LinkedHashSet<>(List.of(written.toUpperCase(Locale.ROOT).replace("Ë", "E")));
            List<String> common = subject.stream()
                    .filter(part -> !part.matches("(UID|EMAILADDRESS|DC)=.*"))
                    .toList();
            if (!common.isEmpty() && common.size() < subject.size()) {
                users.add(String.join(",", common));
            }
            if (random.nextBoolean()) {
                Collections.shuffle(subject, random);
                users.add(String.join(", ", subject));
            }

            Comparison.of(
                            directory,
                            mapping(List.copyOf(users), root),
                            client(written, root),
                            client(written + ",UID=8", root))
                    .assertSame();
        }
    }

    private static Probe client(String subject, TestCertificate issuer) throws Exception {
        return certificate(TestCertificate.of(subject).signedBy(issuer));
    }

    private static Probe clientBelow(TestCertificate intermediate) throws Exception {
        return certificate(TestCertificate.of("CN=app").signedBy(intermediate), intermediate);
    }

    private static String verifying(TestCertificate... authorities) throws IOException {
        return tls(pair(server) + ", verify: true, ca_file: " + bundle(authorities));
    }

    /** Each user is denied another subject. */
    private static String mapping(List<String> users, TestCertificate... authorities) throws IOException {
        List<String> entries = new ArrayList<>();
        for (String user : users) {
            entries.add("{user: '%s', permissions: {publish: {deny: %s}}}"
                    .formatted(user, Probe.SUBJECTS.get(entries.size())));
        }
        return tls(pair(server) + ", verify_and_map: true, ca_file: " + bundle(authorities))
                + "authorization { timeout: 60, users: " + entries + " }";
    }

    private static String tls(String entries) {
        return "tls { timeout: 60, " + entries + " }\n";
    }

    private static String pair(TestCertificate own) throws IOException {
        return "cert_file: " + file(own.pem()) + ", key_file: " + file(own.keyPem());
    }

    private static String bundle(TestCertificate... authorities) throws IOException {
        StringBuilder text = new StringBuilder();
        for (TestCertificate authority : authorities) {
            text.append(authority.pem());
        }
        return file(text.toString());
    }

    /** Returns the path in quotes. */
    private static String file(String text) throws IOException {
        return "\"" + Files.writeString(Files.createTempFile(directory, "tls", ".pem"), text) + '"';
    }
}

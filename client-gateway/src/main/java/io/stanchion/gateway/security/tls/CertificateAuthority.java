package io.stanchion.gateway.security.tls;

import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.platform.PrivateFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Signs certificates for the nodes of one cluster. It is for operators who have no certificate authority; nodes never use it. */
public final class CertificateAuthority {
    private static final String CERTIFICATE = "ca.pem";
    private static final String KEY = "ca-key.pem";
    private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3_650);
    private static final Duration NODE_VALIDITY = Duration.ofDays(1_825);

    /** Clocks of other nodes may be behind. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofDays(1);

    private static final int SERIAL_NUMBER_BITS = 120;

    private final PrivateKey key;
    private final X509Certificate certificate;
    private final Instant now;

    private CertificateAuthority(PrivateKey key, X509Certificate certificate, Instant now) {
        this.key = key;
        this.certificate = certificate;
        this.now = now;
    }

    /** Creates a new authority, and writes its certificate and its key into that directory. */
    public static CertificateAuthority create(Path directory, Instant now) throws IOException {
        KeyPair pair = newKeyPair();
        X500Name name = name("Stanchion cluster authority");
        Instant end = now.plus(AUTHORITY_VALIDITY);
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name, newSerialNumber(), Date.from(now.minus(CLOCK_TOLERANCE)), Date.from(end), name, pair.getPublic());
        try {
            JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            builder.addExtension(
                    Extension.subjectKeyIdentifier, false, extensions.createSubjectKeyIdentifier(pair.getPublic()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // SHA-1 is part of Java
        }
        X509Certificate certificate = sign(builder, pair.getPrivate());
        Files.createDirectories(directory);
        write(directory.resolve(CERTIFICATE), certificate);
        writeKey(directory.resolve(KEY), pair.getPrivate());
        return new CertificateAuthority(pair.getPrivate(), certificate, now);
    }

    /** Whether there is an authority in that directory. */
    public static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(KEY));
    }

    public static CertificateAuthority open(Path directory, Instant now) throws IOException {
        CertifiedKey own = CertifiedKey.read(
                new Named("authority", directory.resolve(CERTIFICATE).toString()),
                new Named("authority", directory.resolve(KEY).toString()));
        return new CertificateAuthority(own.key(), own.certificate(), now);
    }

    /**
     * Writes a new certificate for a node, its key, and the certificate of this authority into a directory, under the names that
     * {@link Names} has.
     */
    public X509Certificate issue(String node, Path directory) throws IOException {
        KeyPair pair = newKeyPair();
        Instant authorityEnd = certificate.getNotAfter().toInstant();
        Instant end = now.plus(NODE_VALIDITY);
        X500Name issuer;
        X509v3CertificateBuilder builder;
        try {
            issuer = new JcaX509CertificateHolder(certificate).getSubject();
            builder = new JcaX509v3CertificateBuilder(
                    issuer,
                    newSerialNumber(),
                    Date.from(now.minus(CLOCK_TOLERANCE)),
                    Date.from(end.isBefore(authorityEnd) ? end : authorityEnd),
                    name(node),
                    pair.getPublic());
            JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
            }));
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, extensions.createAuthorityKeyIdentifier(certificate));
        } catch (GeneralSecurityException e) {
            throw new IOException("the authority's certificate cannot be used: " + TlsErrors.of(e), e);
        }
        X509Certificate issued = sign(builder, key);
        Files.createDirectories(directory);
        write(directory.resolve(Names.CERTIFICATE), issued);
        writeKey(directory.resolve(Names.KEY), pair.getPrivate());
        write(directory.resolve(Names.AUTHORITY), certificate);
        return issued;
    }

    /** The files of a node. */
    public static final class Names {
        public static final String CERTIFICATE = "node.pem";
        public static final String KEY = "node-key.pem";
        public static final String AUTHORITY = CertificateAuthority.CERTIFICATE;

        private Names() {}
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key) throws IOException {
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("the authority's key cannot sign: " + TlsErrors.of(e), e);
        }
    }

    private static KeyPair newKeyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // part of Java
        }
    }

    private static X500Name name(String common) {
        return new X500NameBuilder().addRDN(BCStyle.CN, common).build();
    }

    private static BigInteger newSerialNumber() {
        return new BigInteger(SERIAL_NUMBER_BITS, new SecureRandom()).add(BigInteger.ONE);
    }

    private static void write(Path file, X509Certificate content) throws IOException {
        Files.writeString(file, pem(content));
    }

    /** Only the owner may read it, from its first byte on. */
    private static void writeKey(Path file, PrivateKey content) throws IOException {
        Files.deleteIfExists(file);
        PrivateFiles.createPrivateFile(file);
        Files.writeString(file, pem(new JcaPKCS8Generator(content, null)), StandardCharsets.US_ASCII);
    }

    private static String pem(Object content) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(content);
        }
        return text.toString();
    }
}

package io.stanchion.systemtests.security;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A generated certificate with its key. */
record TestCertificate(KeyPair pair, X509Certificate certificate) {
    static Builder of(String subject) {
        return new Builder(subject);
    }

    static Builder authority(String subject) throws IOException {
        return of(subject).with(Extension.basicConstraints, new BasicConstraints(true));
    }

    String pem() throws IOException {
        return pem(certificate);
    }

    String keyPem() throws IOException {
        return pem(new JcaPKCS8Generator(pair.getPrivate(), null));
    }

    private static String pem(Object content) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(content);
        }
        return text.toString();
    }

    /** By default, the key is on the curve P-256, and the certificate is valid from yesterday until tomorrow. */
    static final class Builder {
        private final X500Principal subject;
        private final List<Extension> extensions = new ArrayList<>();
        private Instant middle = Instant.now();
        private String algorithm = "EC";
        private String digest = "SHA256";

        private Builder(String subject) {
            this.subject = new X500Principal(subject);
        }

        Builder with(ASN1ObjectIdentifier extension, ASN1Encodable value) throws IOException {
            extensions.add(Extension.create(extension, false, value));
            return this;
        }

        Builder named(GeneralName... names) throws IOException {
            return with(Extension.subjectAlternativeName, new GeneralNames(names));
        }

        Builder forHost(String host) throws IOException {
            return named(new GeneralName(GeneralName.dNSName, host));
        }

        /** Moves the validity period. */
        Builder shiftedByDays(int days) {
            middle = middle.plus(Duration.ofDays(days));
            return this;
        }

        Builder withKey(String keyAlgorithm) {
            algorithm = keyAlgorithm;
            return this;
        }

        Builder withDigest(String name) {
            digest = name;
            return this;
        }

        TestCertificate selfSigned() throws GeneralSecurityException, IOException, OperatorCreationException {
            return signedBy(null);
        }

        /** The issuer must have an EC key. */
        TestCertificate signedBy(@Nullable TestCertificate issuer)
                throws GeneralSecurityException, IOException, OperatorCreationException {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            if (!algorithm.equals("Ed25519")) {
                generator.initialize(algorithm.equals("EC") ? 256 : 2048);
            }
            KeyPair pair = generator.generateKeyPair();
            var builder = new JcaX509v3CertificateBuilder(
                    issuer == null ? subject : issuer.certificate().getSubjectX500Principal(),
                    new BigInteger(100, new SecureRandom()),
                    Date.from(middle.minus(Duration.ofDays(1))),
                    Date.from(middle.plus(Duration.ofDays(1))),
                    subject,
                    pair.getPublic());
            for (Extension extension : extensions) {
                builder.addExtension(extension);
            }
            var signer = new JcaContentSignerBuilder(digest + "withECDSA")
                    .build((issuer == null ? pair : issuer.pair()).getPrivate());
            return new TestCertificate(pair, new JcaX509CertificateConverter().getCertificate(builder.build(signer)));
        }
    }
}

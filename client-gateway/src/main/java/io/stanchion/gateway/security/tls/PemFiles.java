package io.stanchion.gateway.security.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.openssl.PEMException;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.jspecify.annotations.Nullable;

/**
 * Reads certificates and private keys in PEM format, as OpenSSL writes them. The parameter {@code key} is the name of the setting;
 * error messages start with it and name the file. Thread-safe.
 */
final class PemFiles {
    private static final Map<ASN1ObjectIdentifier, String> KEY_ALGORITHMS = Map.of(
            PKCSObjectIdentifiers.rsaEncryption, "RSA",
            X9ObjectIdentifiers.id_ecPublicKey, "EC",
            EdECObjectIdentifiers.id_Ed25519, "Ed25519");

    private static final String UNSUPPORTED_KEY = "it is neither RSA nor EC nor Ed25519";

    /** Bouncy Castle reports truncated DER only in the text of its exceptions. */
    private static final Pattern TRUNCATED = Pattern.compile("out of bounds length|truncated|EOF found");

    private PemFiles() {}

    /** All certificates of the file, in its order. At least one. Other content, such as a private key, is skipped. */
    static X509Certificate[] certificates(String key, String file) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        Reader text = read(key, file);
        try (PemReader reader = new PemReader(text)) {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                if (block.getType().equals(PEMParser.TYPE_CERTIFICATE)) {
                    found.add((X509Certificate)
                            factory.generateCertificate(new ByteArrayInputStream(block.getContent())));
                }
            }
        } catch (CertificateException | IOException | DecoderException e) {
            throw new IOException(
                    key + ": certificate " + (found.size() + 1) + " in " + file + " cannot be read: " + TlsErrors.of(e),
                    e);
        }
        if (found.isEmpty()) {
            throw new IOException(key + ": " + file + " does not contain a certificate in PEM format");
        }
        return found.toArray(X509Certificate[]::new);
    }

    /** The first private key of the file: RSA, EC or Ed25519, without a password. The format is PKCS #8, PKCS #1 or SEC 1. */
    static PrivateKey privateKey(String key, String file) throws IOException {
        try {
            PrivateKeyInfo found = firstKey(read(key, file));
            if (found == null) {
                throw new IOException(
                        key + ": " + file + " does not contain a private key in PEM format without a password");
            }
            return convert(found);
        } catch (InvalidKeyException e) {
            throw new IOException(key + ": the private key in " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static @Nullable PrivateKeyInfo firstKey(Reader text) throws InvalidKeyException {
        try (PEMParser parser = new PEMParser(text)) {
            for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
                if (block instanceof PrivateKeyInfo pkcs8) {
                    return pkcs8;
                } else if (block instanceof PEMKeyPair pair) {
                    return pair.getPrivateKeyInfo();
                }
            }
            return null;
        } catch (IOException | DecoderException e) {
            throw new InvalidKeyException(
                    TRUNCATED.matcher(TlsErrors.of(e)).find() ? "it is truncated" : "it is corrupt", e);
        }
    }

    /** The key comes from the providers that the JVM already has. Bouncy Castle is not installed as one. */
    private static PrivateKey convert(PrivateKeyInfo key) throws InvalidKeyException {
        AlgorithmIdentifier algorithm = key.getPrivateKeyAlgorithm();
        String name = KEY_ALGORITHMS.get(algorithm.getAlgorithm());
        if (name == null) {
            throw new InvalidKeyException(UNSUPPORTED_KEY);
        }
        if (name.equals("EC") && !(algorithm.getParameters() instanceof ASN1ObjectIdentifier)) {
            throw new InvalidKeyException(
                    algorithm.getParameters() == null
                            ? "it does not say on which curve it is"
                            : "its curve has no name");
        }
        try {
            return new JcaPEMKeyConverter()
                    .setAlgorithmMapping(algorithm.getAlgorithm(), name)
                    .getPrivateKey(key);
        } catch (PEMException e) {
            throw new InvalidKeyException(UNSUPPORTED_KEY, e);
        }
    }

    private static Reader read(String key, String file) throws IOException {
        try {
            // Editors on Windows start a file with a byte order mark, which would hide the first block.
            return new StringReader(
                    new String(Files.readAllBytes(Path.of(file)), StandardCharsets.UTF_8).replace("\uFEFF", ""));
        } catch (IOException | InvalidPathException e) {
            throw new IOException(key + ": cannot read " + file + ": " + TlsErrors.of(e), e);
        }
    }
}

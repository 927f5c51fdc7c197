package io.stanchion.gateway.security;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A key with a self-signed certificate, and its files. A name has the same key in all tests of a JVM, because a new one takes a second. */
public final class TestKeys {
    private static final char[] PASSWORD = "changeit".toCharArray();
    private static final int RSA_2048_HEAD_BYTES = 26;
    private static final Map<String, KeyPair> PAIRS = new HashMap<>();

    private final KeyStore store;
    private final Path directory;
    private final String name;

    private TestKeys(KeyStore store, Path directory, String name) {
        this.store = store;
        this.directory = directory;
        this.name = name;
    }

    public static TestKeys generate(Path directory, String name, String host) throws Exception {
        KeyPair pair = pairOf(name);
        X500Principal subject = new X500Principal("CN=" + name);
        Instant now = Instant.now();
        X509CertificateHolder signed = new JcaX509v3CertificateBuilder(
                        subject,
                        BigInteger.valueOf(now.toEpochMilli()),
                        Date.from(now),
                        Date.from(now.plus(Duration.ofDays(2))),
                        subject,
                        pair.getPublic())
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, host)))
                .build(new JcaContentSignerBuilder("SHA256withRSA").build(pair.getPrivate()));
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry(name, pair.getPrivate(), PASSWORD, new Certificate[] {
            new JcaX509CertificateConverter().getCertificate(signed)
        });
        return new TestKeys(store, directory, name);
    }

    private static synchronized KeyPair pairOf(String name) throws GeneralSecurityException {
        if (!PAIRS.containsKey(name)) {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            PAIRS.put(name, generator.generateKeyPair());
        }
        return PAIRS.get(name);
    }

    public String certificateFile() throws IOException, GeneralSecurityException {
        return pem("CERTIFICATE", store.getCertificate(name).getEncoded(), "-cert.pem");
    }

    public String keyFile() throws IOException, GeneralSecurityException {
        return pem("PRIVATE KEY", key().getEncoded(), "-key.pem");
    }

    /** The older format of the same key: what lies inside the newer one. */
    public String rsaKeyFile() throws IOException, GeneralSecurityException {
        byte[] encoded = key().getEncoded();
        return pem("RSA PRIVATE KEY", Arrays.copyOfRange(encoded, RSA_2048_HEAD_BYTES, encoded.length), "-rsa-key.pem");
    }

    public Key key() throws GeneralSecurityException {
        return store.getKey(name, PASSWORD);
    }

    /** A server with this key that accepts clients with the other key. */
    public SSLContext serverFor(TestKeys client) throws GeneralSecurityException, IOException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD);
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("client", client.store.getCertificate(client.name));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private String pem(String what, byte[] der, String suffix) throws IOException {
        String text = "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
                + "\n-----END " + what + "-----\n";
        return Files.writeString(directory.resolve(name + suffix), text).toString();
    }
}

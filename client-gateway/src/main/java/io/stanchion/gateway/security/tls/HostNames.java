package io.stanchion.gateway.security.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;

/** TLS with host names that contain an underscore, as the services of Docker Compose often do. Java refuses such names, and Go accepts them. */
public final class HostNames {
    public static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";
    public static final String SNI = "server_name";

    private HostNames() {}

    /** Whether Java cannot verify a certificate for this host. */
    public static boolean isRefusedByJava(String host) {
        return host.contains("_");
    }

    /** @throws CertificateException unless the first certificate has a DNS name for the host */
    public static void verify(X509Certificate[] chain, String host) throws CertificateException {
        if (chain.length == 0 || !new PeerNames(false, true, "", List.of(host)).admit(chain[0])) {
            throw new CertificateException("the certificate is not for the host " + host);
        }
    }

    /**
     * Java 17 ends a handshake in which a client asks for such a name (SNI). So the whole process ignores SNI, unless a port needs it to choose a
     * certificate. Java reads the property once, before the first TLS connection.
     */
    public static boolean shouldIgnoreSni(Stream<TlsSettings> ports) {
        return ports.noneMatch(HostNames::needsSni)
                && System.getProperty(DISABLED_EXTENSIONS) == null
                && hasStrictSni();
    }

    private static boolean hasStrictSni() {
        try {
            var unused = new SNIHostName("a_b".getBytes(StandardCharsets.US_ASCII));
            return false;
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    private static boolean needsSni(TlsSettings port) {
        return port.certificates().size() > 1;
    }

    /** @throws IOException if a reload has added a second certificate to a process that ignores SNI */
    static void checkSni(TlsSettings port, String block) throws IOException {
        if (needsSni(port) && System.getProperty(DISABLED_EXTENSIONS, "").contains(SNI)) {
            throw new IOException(
                    block
                            + ".certs: this process ignores the host names that clients ask for (SNI); restart it to use several certificates");
        }
    }
}

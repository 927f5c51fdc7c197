package io.stanchion.systemtests.security;

import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.stanchion.gateway.security.NkeyPair;
import io.stanchion.gateway.security.tls.CertificateSelector;
import io.stanchion.gateway.security.tls.CertifiedKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** One connection of a client. Its outcome is {@link #REFUSED}, or {@link #ACCEPTED} followed by what the client has seen. */
interface Probe {
    String ACCEPTED = "accepted";
    String REFUSED = "refused";

    /** Published to after the login. The errors show the permissions, and so which user the client is. */
    List<String> SUBJECTS = List.of("a", "b", "c", "d");

    String outcome(int port) throws IOException, GeneralSecurityException;

    /** Sends these fields in CONNECT. They are written with single quotes. */
    static Probe login(String fields) {
        return port -> {
            try (Socket socket = open(port)) {
                return converse(socket, fields);
            }
        };
    }

    /** Also signs the nonce, as a NATS proxy with this key does. */
    static Probe signedBy(NkeyPair proxy, String fields) {
        return port -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                String info = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
                String nonce = info.replaceAll(".*\"nonce\":\"([^\"]*)\".*", "$1");
                return converse(socket, fields + ",'proxy_sig':'" + proxy.sign(nonce.getBytes(UTF_8)) + "'");
            }
        };
    }

    /** Begins with a PROXY header of version 1 that has these fields. */
    static Probe proxied(String fields) {
        return port -> {
            try (Socket socket = open(port)) {
                socket.getOutputStream().write(("PROXY " + fields + "\r\n").getBytes(UTF_8));
                return converse(socket, "");
            }
        };
    }

    /** Shows this chain, which may be empty. */
    static Probe certificate(TestCertificate... chain) {
        return port -> secured(port, "localhost", chain);
    }

    /** Asks for the certificate of this host. */
    static Probe host(String name) {
        return port -> secured(port, name);
    }

    private static Socket open(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        int next;
        do {
            next = socket.getInputStream().read(); // INFO
        } while (next != '\n' && next >= 0);
        return socket;
    }

    private static String secured(int port, String host, TestCertificate... chain)
            throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys(chain), InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (Socket plain = open(port)) {
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, false);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(host)));
            socket.setSSLParameters(parameters);
            String outcome = converse(socket, "");
            if (outcome.equals(REFUSED)) {
                return outcome;
            }
            return outcome + " by "
                    + Stream.of(socket.getSession().getPeerCertificates())
                            .map(shown -> ((X509Certificate) shown).getSubjectX500Principal())
                            .toList();
        }
    }

    private static KeyManager[] keys(TestCertificate... chain) {
        if (chain.length == 0) {
            return new KeyManager[0];
        }
        CertifiedKey key = new CertifiedKey(
                chain[0].pair().getPrivate(),
                Stream.of(chain).map(TestCertificate::certificate).toList());
        return new KeyManager[] {new CertificateSelector(List.of(key))};
    }

    private static String converse(Socket socket, String fields) throws IOException {
        StringBuilder script =
                new StringBuilder("CONNECT {'verbose':false" + (fields.isEmpty() ? "" : ",") + fields + "}\r\n");
        SUBJECTS.forEach(subject -> script.append("PUB " + subject + " 0\r\n\r\n"));
        script.append("SUB a 1\r\nPING\r\n");
        StringBuilder outcome = new StringBuilder(ACCEPTED);
        try {
            socket.getOutputStream().write(script.toString().replace('\'', '"').getBytes(UTF_8));
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.equals("PONG")) {
                    return outcome.toString();
                } else if (line.startsWith("-ERR")) {
                    outcome.append(' ').append(line);
                }
            }
            return REFUSED;
        } catch (SSLException | SocketException e) {
            return REFUSED;
        }
    }
}

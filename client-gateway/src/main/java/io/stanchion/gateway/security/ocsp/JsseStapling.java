package io.stanchion.gateway.security.ocsp;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLDecoder;
import java.net.URLStreamHandler;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import javax.net.ssl.SSLContext;
import org.bouncycastle.cert.ocsp.CertificateID;
import org.bouncycastle.cert.ocsp.OCSPReq;
import org.jspecify.annotations.Nullable;

/**
 * Passes staples to Java's TLS implementation (JSSE), which has no API for that. JSSE can only fetch a response itself: unverified, during the
 * handshake, and so on an event loop. So its responder is set to a URL whose handler answers from memory. Thread-safe.
 */
public final class JsseStapling {
    /** Permits this class to set the system properties of JSSE. The executable sets it; an application that embeds a node decides itself. */
    public static final String PERMISSION = "stanchion.ocsp.stapling";

    static final String SCHEME = "stanchion-staple";

    private static final String RESPONDER = SCHEME + "://memory/";
    private static final String ENABLED = "jdk.tls.server.enableStatusRequestExtension";

    /** The staples of all nodes in the JVM, each with the number of its last change. A staple stays while a TLS context refers to it. */
    private static final Map<OcspStaple, Long> STAPLES = new WeakHashMap<>();

    /** Guarded by {@link #STAPLES}. */
    private static long changes;

    private JsseStapling() {}

    static void checkAvailable() throws IOException {
        if (!Boolean.getBoolean(PERMISSION)) {
            throw new IOException(
                    "OCSP stapling changes the system properties jdk.tls.stapling.* of this JVM; permit that with -D"
                            + PERMISSION + "=true, or set ocsp: false");
        }
        try {
            var unused = URI.create(RESPONDER).toURL();
        } catch (MalformedURLException e) {
            throw new IOException(
                    "OCSP stapling needs Stanchion and its META-INF/services on the class path of the JVM; put them there, or set ocsp: false",
                    e);
        }
    }

    /** A context reads the switch when it is created, and the other properties at its first handshake. */
    public static synchronized SSLContext newContext() throws NoSuchAlgorithmException {
        System.setProperty("jdk.tls.stapling.responderURI", RESPONDER);
        System.setProperty("jdk.tls.stapling.responderOverride", "true");
        System.setProperty("jdk.tls.stapling.ignoreExtensions", "true");
        System.setProperty("jdk.tls.stapling.cacheLifetime", "1"); // seconds until a renewed staple is in use
        String before = System.setProperty(ENABLED, "true");
        try {
            return SSLContext.getInstance("TLS");
        } finally {
            System.setProperty(ENABLED, Objects.requireNonNullElse(before, "false"));
        }
    }

    static void offer(OcspStaple staple) {
        synchronized (STAPLES) {
            STAPLES.put(staple, ++changes);
        }
    }

    private static byte[] answer(byte[] request) throws IOException {
        CertificateID id = new OCSPReq(request).getRequestList()[0].getCertID();
        Map<OcspStaple, Long> staples;
        synchronized (STAPLES) {
            staples = new HashMap<>(STAPLES);
        }
        return staples.entrySet().stream()
                .sorted(Map.Entry.<OcspStaple, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .filter(staple -> staple.certificate().hasId(id))
                .flatMap(staple -> staple.current().stream())
                .findFirst()
                .orElseThrow(() -> new IOException("no staple for this certificate"))
                .encoded();
    }

    static URLStreamHandler newUrlHandler() {
        return new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL url) {
                return new MemoryConnection(url);
            }
        };
    }

    /** JSSE puts a short request into the path, and a long one into the body. */
    private static final class MemoryConnection extends HttpURLConnection {
        private final ByteArrayOutputStream posted = new ByteArrayOutputStream();
        private byte @Nullable [] body;

        MemoryConnection(URL url) {
            super(url);
        }

        @Override
        public OutputStream getOutputStream() {
            return posted;
        }

        @Override
        public int getResponseCode() {
            return HTTP_OK;
        }

        @Override
        public int getContentLength() {
            try {
                return body().length;
            } catch (IOException e) {
                return -1; // reading the body reports it
            }
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new ByteArrayInputStream(body());
        }

        private byte[] body() throws IOException {
            if (body == null) {
                String path = URLDecoder.decode(url.getPath().replaceFirst("^/+", ""), StandardCharsets.US_ASCII);
                body = answer(
                        path.isEmpty()
                                ? posted.toByteArray()
                                : Base64.getDecoder().decode(path));
            }
            return body;
        }

        @Override
        public void connect() {}

        @Override
        public void disconnect() {}

        @Override
        public boolean usingProxy() {
            return false;
        }
    }
}

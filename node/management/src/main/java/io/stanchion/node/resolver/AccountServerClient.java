package io.stanchion.node.resolver;

import io.stanchion.gateway.security.jwt.Jwt;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.node.config.AccountServerConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** The HTTP client of an account server. Its calls block. Thread-safe. */
final class AccountServerClient implements JwtSource {
    /** For the connection, for each read, and for the whole body. */
    private static final int TIMEOUT_MILLIS = 2_000;

    private static final int CHUNK_BYTES = 8 << 10;

    private final AccountServerConfig config;

    /** Null for plain HTTP. Java reuses connections only as long as the factory is the same. */
    private volatile @Nullable SSLSocketFactory tls;

    /** @throws IOException naming the setting, if a TLS file cannot be used */
    AccountServerClient(AccountServerConfig config) throws IOException {
        this.config = config;
        this.tls = readTlsFiles(config);
    }

    private static @Nullable SSLSocketFactory readTlsFiles(AccountServerConfig config) throws IOException {
        return config.isSecure() ? config.tls().newContext().getSocketFactory() : null;
    }

    /** Reads the TLS files again, or throws and changes nothing. */
    void renewCertificates() throws IOException {
        tls = readTlsFiles(config);
    }

    /** Checks that an account server answers: it has status 200 at the URL without a key. */
    @Override
    public void probe() throws IOException {
        if (tryGet("") == null) {
            throw new IOException("cannot fetch " + config.url() + ": status 404, but this URL must have status 200");
        }
    }

    @Override
    public String remedy() {
        return "Start the account server, or correct resolver and resolver_tls";
    }

    /** @throws IOException naming the URL */
    @Override
    public @Nullable String tryGet(String key) throws IOException {
        String url = config.url() + key;
        HttpURLConnection http = newRequest(url);
        try {
            int status = http.getResponseCode();
            if (status == HttpURLConnection.HTTP_OK) {
                return readBody(http.getInputStream());
            } else if (status != HttpURLConnection.HTTP_NOT_FOUND) {
                throw new IOException("status " + status);
            }
            InputStream explanation = http.getErrorStream();
            if (explanation != null) {
                readBody(explanation); // so that the connection can be reused
            }
            return null;
        } catch (IOException | IllegalArgumentException e) {
            http.disconnect();
            throw new IOException("cannot fetch " + url + ": " + TlsErrors.of(e), e);
        }
    }

    private HttpURLConnection newRequest(String url) throws IOException {
        HttpURLConnection http = (HttpURLConnection) URI.create(url).toURL().openConnection();
        SSLSocketFactory factory = tls;
        if (factory != null && http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(factory);
        }
        if (!config.login().isEmpty()) {
            String login = config.login().value();
            byte[] pair = (login.contains(":") ? login : login + ":").getBytes(StandardCharsets.UTF_8);
            http.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
        }
        http.setRequestProperty("Accept", "*/*");
        http.setUseCaches(false);
        http.setConnectTimeout(TIMEOUT_MILLIS);
        http.setReadTimeout(TIMEOUT_MILLIS);
        return http;
    }

    private static String readBody(InputStream body) throws IOException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int length = body.read(chunk); length >= 0; length = body.read(chunk)) {
            text.write(chunk, 0, length);
            if (text.size() > Jwt.BYTES_MAX) {
                throw new IOException("the response is longer than 1 MiB");
            } else if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("the response is too slow");
            }
        }
        body.close();
        return text.toString(StandardCharsets.UTF_8).strip();
    }

    /** The URL, without a login. */
    @Override
    public String toString() {
        return config.url().toString();
    }
}

package io.stanchion.testkit;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Serves the JWTs of accounts over HTTP, as nats-account-server does. It sends no notifications. Thread-safe. */
public final class TestAccountServer implements AutoCloseable {
    private static final String PATH = "/jwt/v1/accounts/";

    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, String> jwts = new ConcurrentHashMap<>(Map.of("", "ok"));
    private final AtomicInteger probes = new AtomicInteger();
    private volatile boolean isFailing;
    private volatile String authorization = "";

    public TestAccountServer() throws IOException {
        http.createContext(PATH, this::answer);
        http.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String key = exchange.getRequestURI().getPath().substring(PATH.length());
            String jwt = jwts.get(key);
            authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            if (isFailing || jwt == null) {
                exchange.sendResponseHeaders(isFailing ? 503 : 404, -1);
            } else {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(jwt.getBytes(StandardCharsets.UTF_8));
            }
            if (key.isEmpty()) {
                probes.incrementAndGet();
            }
        }
    }

    /** The URL to which a public key is appended. */
    public String url() {
        return "http://127.0.0.1:" + http.getAddress().getPort() + PATH;
    }

    public void put(String key, String jwt) {
        jwts.put(key, jwt);
    }

    public void remove(String key) {
        jwts.remove(key);
    }

    /** Whether all requests get status 503. */
    public void setFailing(boolean fails) {
        isFailing = fails;
    }

    /** The number of answered requests for the URL without a key. */
    public int probes() {
        return probes.get();
    }

    /** The header {@code Authorization} of the last request. */
    public String authorization() {
        return authorization;
    }

    @Override
    public void close() {
        http.stop(0);
    }
}

package io.stanchion.gateway.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.websocket.HandshakeSettings.Cookies;
import io.stanchion.gateway.wire.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which requests are upgraded to a WebSocket, and the responses to the others. */
class WebSocketUpgradeHandlerTest {
    private static final String COMPRESSION =
            "Sec-WebSocket-Extensions: permessage-deflate; server_no_context_takeover; client_no_context_takeover\n";

    private static HandshakeSettings rules(boolean sameOrigin, String... origins) {
        return new HandshakeSettings(
                sameOrigin,
                List.of(origins).stream()
                        .map(text -> WebOrigin.parse(text).orElseThrow())
                        .toList(),
                true,
                2_000,
                new Cookies("u", "p", "t", "j"),
                Map.of("X-Served-By", "a"));
    }

    private static String answer(HandshakeSettings rules, String request, String... headers) throws Exception {
        try (WebSocketClient client = new WebSocketClient(rules)) {
            return client.request(request, headers);
        }
    }

    @Test
    void shouldBeginAWebSocket() throws Exception {
        assertThat(answer(HandshakeSettings.DEFAULTS, WebSocketClient.REQUEST, "Sec-WebSocket-Protocol: nats"))
                .isEqualTo("""
                        HTTP/1.1 101 Switching Protocols
                        Upgrade: websocket
                        Connection: Upgrade
                        Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=

                        """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET / | POST / | 405 Method Not Allowed
            Host: nats.example:8080 | X: y | 400 Bad Request
            Upgrade: websocket | Upgrade: h2c | 400 Bad Request
            keep-alive, Upgrade | keep-alive | 400 Bad Request
            dGhlIHNhbXBsZSBub25jZQ== | dGhlIHNhbXBsZQ== | 400 Bad Request
            dGhlIHNhbXBsZSBub25jZQ== | ? | 400 Bad Request
            Version: 13 | Version: 8 | 400 Bad Request
            GET / | GET /leafnode | 404 Not Found
            GET / HTTP/1.1 | INFO? | 400 Bad Request
            """)
    void shouldRefuseOtherRequests(String right, String wrong, String status) throws Exception {
        try (WebSocketClient client = new WebSocketClient(HandshakeSettings.DEFAULTS)) {
            String answer = client.request(WebSocketClient.REQUEST.replace(right, wrong));

            assertThat(answer)
                    .startsWith("HTTP/1.1 " + status + "\n")
                    .contains("\nSec-WebSocket-Version: 13\n")
                    .endsWith("\n\n" + status.substring(4) + "\n");
            assertThat(client.socket().isOpen()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            true, , http://nats.example:8080, 101
            true, , http://NATS.example:8080, 101
            true, , http://nats.example, 403
            true, , http://evil.example:8080, 403
            true, , null, 403
            true, , , 101
            false, https://app.example, https://app.example, 101
            false, https://app.example, https://app.example:443, 101
            false, https://app.example, http://app.example, 403
            false, https://app.example, https://app.example.evil, 403
            false, https://app.example, , 101
            false, , https://anybody.example, 101
            true, https://app.example, http://nats.example:8080, 403
            """)
    void shouldOnlyServePagesOfAllowedSites(boolean sameOrigin, String allowed, String origin, int status)
            throws Exception {
        HandshakeSettings rules = allowed == null ? rules(sameOrigin) : rules(sameOrigin, allowed);
        String[] headers = origin == null ? new String[0] : new String[] {"Origin: " + origin};

        assertThat(answer(rules, WebSocketClient.REQUEST, headers)).startsWith("HTTP/1.1 " + status + " ");
    }

    /** The proxy has terminated TLS, so the page has another scheme than the request. */
    @Test
    void shouldTakeAPageBehindAProxyForOneOfTheSameSite() throws Exception {
        String request = WebSocketClient.REQUEST.replace("nats.example:8080", "nats.example");

        assertThat(answer(rules(true), request, "Origin: https://nats.example")).startsWith("HTTP/1.1 101 ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            permessage-deflate; client_max_window_bits | true
            x-other, permessage-deflate; server_no_context_takeover; client_no_context_takeover | true
            permessage-deflate; server_max_window_bits=15 | true
            permessage-deflate; server_max_window_bits=10 | false
            permessage-deflate; server_max_window_bits=10, permessage-deflate | true
            x-webkit-deflate-frame | false
            """)
    void shouldAgreeOnCompression(String offer, boolean isAccepted) throws Exception {
        String header = "Sec-WebSocket-Extensions: " + offer;

        assertThat(answer(rules(false), WebSocketClient.REQUEST, header).contains(COMPRESSION))
                .isEqualTo(isAccepted);
        assertThat(answer(HandshakeSettings.DEFAULTS, WebSocketClient.REQUEST, header))
                .doesNotContain("Extensions");
    }

    @Test
    void shouldReadClientDetailsFromTheHeaders() throws Exception {
        try (WebSocketClient client = new WebSocketClient(rules(false))) {
            String answer = client.request(
                    WebSocketClient.REQUEST,
                    "Cookie: other=1; u=ann; p=\"p=w\"; u=planted",
                    "Cookie: t=tok",
                    "X-Forwarded-For: 10.1.2.3, 10.0.0.1");

            assertThat(answer).contains("\nX-Served-By: a\n");
            assertThat(client.upgradeRequest())
                    .isEqualTo(new UpgradeClientInfo(
                            new Credentials("ann", "p=w", "tok", "", ""), "10.1.2.3", UpgradeClientInfo.Protocol.NATS));
        }
    }

    @Test
    void shouldRefuseFramesBeforeTheAnswer() throws Exception {
        try (WebSocketClient client = new WebSocketClient(HandshakeSettings.DEFAULTS)) {
            String request = WebSocketClient.REQUEST + "\nPING";

            assertThat(client.request(request)).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void shouldNotReadHeadersWithoutEnd() throws Exception {
        try (WebSocketClient client = new WebSocketClient(HandshakeSettings.DEFAULTS)) {
            client.say("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
            byte[] header = ("X: " + "x".repeat(1_000) + "\r\n").getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < 32; i++) {
                assertThat(client.say(header)).isEmpty();
            }

            assertThat(client.say(header)).startsWith("HTTP/1.1 431 Request Header Fields Too Large\n");
        }
    }

    @Test
    void shouldAcceptTwentyKilobytesOfCookies() throws Exception {
        assertThat(answer(HandshakeSettings.DEFAULTS, WebSocketClient.REQUEST, "Cookie: a=" + "x".repeat(20 << 10)))
                .startsWith("HTTP/1.1 101 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:b\r\n", " folded\r\n"})
    void shouldNotKeepManyShortHeaderLines(String line) throws Exception {
        try (WebSocketClient client = new WebSocketClient(HandshakeSettings.DEFAULTS)) {
            String start = "GET / HTTP/1.1\r\nHost: a\r\n" + line.repeat(126);
            assertThat(client.say(start.getBytes(StandardCharsets.US_ASCII))).isEmpty();

            assertThat(client.say(line.getBytes(StandardCharsets.US_ASCII))).startsWith("HTTP/1.1 431 ");
            assertThat(client.socket().isOpen()).isFalse();
        }
    }

    @Test
    void shouldNotWaitForeverForARequest() throws Exception {
        try (WebSocketClient client = new WebSocketClient(HandshakeSettings.DEFAULTS)) {
            client.say("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
            client.socket().advanceTimeBy(1_999, TimeUnit.MILLISECONDS);
            assertThat(client.hear()).isEmpty();

            client.socket().advanceTimeBy(1, TimeUnit.MILLISECONDS);
            client.socket().runScheduledPendingTasks();
            assertThat(client.hear()).startsWith("HTTP/1.1 408 Request Timeout\n");
            assertThat(client.socket().isOpen()).isFalse();
        }
    }
}

package io.stanchion.gateway.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.FuzzTarget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A request is upgraded, refused with an HTTP status, or awaited until the timeout. The server never closes without a response. */
class HandshakeFuzzTest extends FuzzTarget {
    private static final HandshakeSettings RULES = new HandshakeSettings(
            true, List.of(), true, 2_000, new HandshakeSettings.Cookies("u", "p", "t", "j"), Map.of());

    @Override
    protected List<byte[]> seeds() {
        String request = WebSocketClient.REQUEST.replace("\n", "\r\n");
        return bytesOf(
                request + "\r\n",
                request.replace("GET / ", "GET /leafnode ") + "\r\n",
                request + "Origin: http://nats.example:8080\r\nCookie: u=ann; p=\"secret\"; t=x; j=y\r\n\r\n",
                request + "Sec-WebSocket-Extensions: permessage-deflate; server_max_window_bits=15\r\n"
                        + "X-Forwarded-For: ::1, 10.0.0.1\r\nNats-No-Masking: true\r\n\r\n",
                request + "Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n");
    }

    @Override
    protected void check(byte[] input, Path scratch) throws Exception {
        try (WebSocketClient client = new WebSocketClient(RULES)) {
            String response = client.say(input);
            client.socket().advanceTimeBy(RULES.timeoutMillis(), TimeUnit.MILLISECONDS);
            response += client.hear();

            boolean isUpgraded = client.upgradeRequest() != null;
            assertThat(response).startsWith(isUpgraded ? "HTTP/1.1 101 " : "HTTP/1.1 4");
            assertThat(client.socket().isOpen()).as("open after %s", response).isEqualTo(isUpgraded);
        }
    }
}

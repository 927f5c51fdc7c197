package io.stanchion.node.it;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.time.Duration;

/** A responder and a requester in two accounts, and the latency metrics of their requests. */
final class MeasuredService implements AutoCloseable {
    static final String ACCOUNTS = """
            accounts {
              NEWS {
                users: [{ user: news, password: pw, permissions { allow_responses: yes } }]
                exports: [
                  { service: "ask.*", latency: times }
                  { service: ask.late, latency { subject: times, sampling: "100%" }, response_threshold: "100ms" }
                  { service: traced, latency { subject: times, sampling: headers } }
                  { service: ping }
                ]
              }
              SHOP {
                users: [{ user: shop, password: pw }]
                imports: [
                  { service { account: NEWS, subject: "ask.*" } }
                  { service { account: NEWS, subject: ask.late }, to: late }
                  { service { account: NEWS, subject: traced }, share: true }
                  { service { account: NEWS, subject: ping } }
                ]
              }
              SYS {}
            }
            system_account: SYS
            """;

    final Connection requester;
    private final Connection responder;
    private final Subscription metrics;

    MeasuredService(int requesterPort, int responderPort) throws Exception {
        requester = connect(requesterPort, "shop");
        responder = connect(responderPort, "news");
        metrics = responder.subscribe("times");
        responder.subscribe("ask.late");
        responder
                .createDispatcher(request -> {
                    if (request.getReplyTo() != null) {
                        responder.publish(request.getReplyTo(), null);
                    }
                })
                .subscribe("ask.now")
                .subscribe("traced")
                .subscribe("ping");
        awaitPath();
    }

    private static Connection connect(int port, String user) throws Exception {
        return Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + port)
                .userInfo(user, "pw")
                .connectionName(user)
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .build());
    }

    /** Returns when a request that is not measured has been answered. */
    void awaitPath() {
        await().until(() -> requester.request("ping", null, Duration.ofSeconds(1)) != null);
    }

    JsonNode measure() throws Exception {
        assertThat(requester.request("ask.now", null, TIMEOUT)).isNotNull();
        return nextMetric();
    }

    JsonNode nextMetric() throws Exception {
        return new ObjectMapper().readTree(metrics.nextMessage(TIMEOUT).getData());
    }

    @Override
    @SuppressWarnings("try") // the library's close may be interrupted
    public void close() throws InterruptedException {
        requester.close();
        responder.close();
    }
}

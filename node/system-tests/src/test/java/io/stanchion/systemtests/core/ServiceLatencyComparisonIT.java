package io.stanchion.systemtests.core;

import static io.stanchion.testkit.LinkKind.listen;
import static io.stanchion.testkit.LinkKind.urls;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.impl.Headers;
import io.stanchion.systemtests.fixture.LinkedCluster;
import io.stanchion.systemtests.fixture.MeasuredService;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.ReferenceServer;
import io.stanchion.testkit.ReferenceServer.Version;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The latency metrics of a node and of nats-server. */
@InSuite(Suite.REFERENCE)
class ServiceLatencyComparisonIT {
    private static final List<String> HEADERS = List.of(
            "traceparent=00-a-b-01 tracestate=x other=y",
            "traceparent=00-a-b-00",
            "uber-trace-id=a:b:0:1 uberctx-key=v",
            "Uber-Trace-Id=a:b:0:2 b3=1",
            "X-B3-Sampled=1 X-B3-SpanId=s",
            "X-B3-Sampled=0 X-B3-TraceId=t",
            "X-B3-TraceId=t",
            "b3=a-b-0-c",
            "b3=0",
            "b3=a-b",
            "other=y");

    @Test
    void shouldPublishTheSameMetrics() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(i -> MeasuredService.ACCOUNTS, 1, List.of());
                ReferenceServer reference = ReferenceServer.start(Version.LATEST, "real", MeasuredService.ACCOUNTS)) {
            assertThat(metricsAt(cluster.nodes().get(0).clientPort()))
                    .containsExactlyElementsOf(metricsAt(reference.port()));
        }
    }

    private static List<String> metricsAt(int port) throws Exception {
        try (MeasuredService service = new MeasuredService(port, port)) {
            List<JsonNode> metrics = new ArrayList<>(List.of(service.measure()));
            for (String line : HEADERS) {
                Headers headers = new Headers();
                Stream.of(line.split(" ", -1))
                        .map(pair -> pair.split("=", -1))
                        .forEach(pair -> headers.add(pair[0], pair[1]));
                assertThat(service.requester.request("traced", headers, null, TIMEOUT))
                        .isNotNull();
            }
            service.requester.subscribe("in.*");
            service.requester.publish("ask.now", null);
            service.requester.publish("ask.nobody", "in.1", null);
            service.requester.publish("late", "in.2", null);
            while (metrics.get(metrics.size() - 1).path("status").asInt() != 504) {
                metrics.add(service.nextMetric());
            }
            return metrics.stream()
                    .map(ServiceLatencyComparisonIT::withoutTimes)
                    .toList();
        }
    }

    private static String withoutTimes(JsonNode metric) {
        return metric.propertyStream().map(Map.Entry::getKey).toList()
                + Stream.of(
                                "/type",
                                "/status",
                                "/description",
                                "/header",
                                "/requestor/acc",
                                "/requestor/name",
                                "/responder/acc",
                                "/responder/user",
                                "/responder/kind")
                        .map(field -> metric.at(field).toString())
                        .collect(Collectors.joining(" "));
    }

    @Test
    void shouldExchangeReportsOverARoute() throws Exception {
        List<Integer> ports = LinkedCluster.freePorts(2);
        String login = "name: east, authorization { user: r, password: p, timeout: 30 }";
        String ours = "cluster { nats_routes: true, %s, %s, routes: %s }\n"
                .formatted(
                        login, listen(ports.get(0)), urls(ports.subList(1, 2)).replace("//", "//r:p@"));
        String theirs = "cluster { %s, %s }\n".formatted(login, listen(ports.get(1)));
        try (ReferenceServer reference =
                        ReferenceServer.start(Version.LATEST, "real", MeasuredService.ACCOUNTS + theirs);
                TestCluster cluster = TestCluster.startWith(i -> MeasuredService.ACCOUNTS + ours, 1, List.of())) {
            assertResponderKnown(cluster.nodes().get(0).clientPort(), reference.port());
            assertResponderKnown(reference.port(), cluster.nodes().get(0).clientPort());
        }
    }

    private static void assertResponderKnown(int requesterPort, int responderPort) throws Exception {
        try (MeasuredService service = new MeasuredService(requesterPort, responderPort)) {
            assertThat(service.measure().at("/responder/name").asText()).isEqualTo("news");
        }
    }
}

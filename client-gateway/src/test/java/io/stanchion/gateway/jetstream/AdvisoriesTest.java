package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.Limit;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.stream.StreamReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AdvisoriesTest {
    private final JetStreamFixture js = new JetStreamFixture();

    private static List<String> listen(Router router, String event) {
        List<String> received = new ArrayList<>();
        router.subscribe(
                Subject.of(AdvisoryPublisher.ADVISORY + event),
                null,
                SubscriptionScope.CLUSTER,
                message -> received.add(
                        message.content().toString(StandardCharsets.UTF_8).replace('"', '\'')));
        return received;
    }

    @Test
    void shouldAuditARequestWithoutItsDomainAndIgnoreAForgedClient() {
        List<String> audits = listen(js.router, "API");

        js.send(
                JetStreamFixture.ROOT,
                "$JS.hub.API.STREAM.DELETE.S",
                null,
                "Nats-Request-Info: {\"acc\":\"forged\"}",
                "x");

        assertThat(audits)
                .singleElement()
                .asString()
                .contains("'subject':'$JS.API.STREAM.DELETE.S'", "'request':'x'", "'domain':'hub'", "'server':'n1'")
                .doesNotContain("forged");
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldShortenAHugeRequestInItsAudit() {
        List<String> audits = listen(js.router, "API");

        js.ask("$JS.API.STREAM.DELETE.S", "\1".repeat(300_000));

        assertThat(audits.get(0).length()).isLessThan(JetStreamFixture.PAYLOAD_BYTES_MAX);
        assertThat(js.router.limitCounters().count(Limit.AUDIT_SIZE)).isOne();
    }

    @Test
    void shouldLeaveAShortAuditOfAUserWhoHasUsedUpItsMemory() {
        List<String> audits = listen(js.router, "API");
        js.send(
                JetStreamFixture.user("ann", ">", ">"),
                "$JS.API.STREAM.PURGE.S",
                null,
                "",
                "{'filter':'orders'}" + " ".repeat(1_000));
        for (int bytes = JetStreamFixture.MEMORY_BYTES; bytes > 0; ) {
            if (!js.resources
                    .newCharge(ClientMemoryQuota.Owner.of("A", "ann", 0))
                    .tryResize(bytes)) {
                bytes /= 2;
            }
        }
        js.applied(StreamReply.newBuilder().setError(JetStreamError.INVALID_CONFIG.with("x".repeat(10_000))));

        assertThat(audits)
                .singleElement()
                .asString()
                .contains("'subject':'$JS.API.STREAM.PURGE.S'")
                .doesNotContain("orders");
    }

    @Test
    void shouldNotAuditARequestThatIsRefusedOnArrival() {
        List<String> audits = listen(js.router, "API");
        js.send(JetStreamFixture.ROOT, "$JS.API.INFO", JetStreamFixture.INBOX, "Nats-Required-Api-Level: 99", "");

        assertThat(js.answer()).contains("10185");
        assertThat(audits).isEmpty();
    }

    @Test
    void shouldReportRefusedRequestsOnceToTheSystemAccount() {
        List<String> reports = listen(js.system.router(), "API.LIMIT_REACHED");
        for (int i = 0; i < 20; i++) {
            js.ask("$JS.API.INFO", " ".repeat(200_000));
        }

        js.system.reportRefusals();
        js.system.reportRefusals();

        assertThat(reports).singleElement().asString().contains("'dropped':" + js.answers.size() + ",");
    }

    @Test
    void shouldNameEachOfManyConsumers() {
        List<String> advisories = listen(js.router, ">");
        List<String> consumers = IntStream.range(0, 200).mapToObj(i -> "C" + i).toList();

        js.service.publishForAll(Advisory.Kind.STREAM_QUORUM_LOST, "S", Advisory.Kind.CONSUMER_QUORUM_LOST, consumers);

        assertThat(advisories).hasSize(201).last().asString().contains("consumer_quorum_lost", "'consumer':'C199'");
    }
}

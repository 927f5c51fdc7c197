package io.stanchion.node.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.monitor.NodeInfo;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerEnvelopeWriterTest {
    private final ServerEnvelopeWriter envelope = new ServerEnvelopeWriter(
            new NodeInfo(
                    new NodeInfo.Names("ID", "node-a", "S", "orders", "a"),
                    "0.1.0",
                    "2.10.29",
                    new NodeInfo.Address("127.0.0.1", 4222),
                    "FILE",
                    true,
                    0,
                    Instant.EPOCH,
                    MemoryPlan.ofWholeHeap()),
            InstantSource.fixed(Instant.EPOCH));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true  | {}",
                "true  | {\"server_name\": \"node\", \"cluster\": \"orders\", \"host\": null}",
                "false | {\"server_name\": \"node\", \"exact_match\": true}",
                "true  | {\"server_name\": \"node-a\", \"exact_match\": true}",
                "false | {\"cluster\": \"other\"}",
                "false | {\"tags\": [\"eu\"]}"
            })
    void shouldAnswerOnlyWhenThisServerIsMeant(boolean isMeant, String options) throws FailedRequestException {
        assertThat(envelope.isAddressedBy(RequestOptions.parse(options.getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(isMeant);
    }
}

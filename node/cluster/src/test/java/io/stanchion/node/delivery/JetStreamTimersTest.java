package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.jetstream.JetStreamResources;
import io.stanchion.gateway.jetstream.PublishBatchLimits;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BeginTermProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.store.Store;
import io.stanchion.raftsm.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JetStreamTimersTest {
    private final LeaderFixture leader = new LeaderFixture();
    private final Deliveries deliveries = leader.term.deliveries();

    @Test
    void shouldHandleAQueuedAckBeforeATimerThatIsDueLater(@TempDir Path directory) throws IOException {
        try (Store store = Store.open(directory, StoreSettings.defaults(), Encryption.off(), leader.faults::add);
                JetStreamResources resources =
                        new JetStreamResources(MemoryPlan.ofWholeHeap(), PublishBatchLimits.DEFAULTS)) {
            deliveries.serveJetStream(new JetStreamDeliveryContext(
                    account -> leader.router, store.streams(), (account, advisory) -> {}, resources.traffic()));
            createConsumer(store, 50 * MILLI);
            for (int i = 0; i < 1_000; i++) {
                deliveries.onQuery("A", () -> true, consumers -> {});
            }
            ConsumerRequest ack = ConsumerRequest.newBuilder()
                    .setStream("S")
                    .setConsumer("C")
                    .addAcked(1)
                    .addAcked(0)
                    .build();
            deliveries.onConsumerRequest("A", ack, reply -> {});

            leader.pass(60 * MILLI);
            assertThat(leader.proposed).noneMatch(CommandProto::hasDeleteConsumer);
            leader.pass(60 * MILLI);
            assertThat(leader.proposed).anyMatch(CommandProto::hasDeleteConsumer);
            deliveries.close();
        }
    }

    private void createConsumer(Store store, long inactiveNanos) {
        Batch.Builder entry = Batch.newBuilder().setGateway("a").setNumber(1).setTimeNanos(leader.now());
        entry.addCommandsBuilder().setBeginTerm(BeginTermProto.getDefaultInstance());
        entry.addCommandsBuilder()
                .getStreamBuilder()
                .setAccount("A")
                .setName("S")
                .getCreateBuilder()
                .setName("S")
                .addSubjects("s");
        entry.addCommandsBuilder()
                .getPutConsumerBuilder()
                .setAccount("A")
                .setStream("S")
                .setName("C")
                .getConfigBuilder()
                .setName("C")
                .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                .setInactiveThresholdNanos(inactiveNanos);
        leader.term.submit(BatchApplier.apply(LeaderFixture.TERM, 1, entry.build(), store.machine())
                .effects());
        leader.run();
    }
}

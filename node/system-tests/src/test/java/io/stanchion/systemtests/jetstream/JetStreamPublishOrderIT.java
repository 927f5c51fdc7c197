package io.stanchion.systemtests.jetstream;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.PublishAck;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** One publisher that does not wait for its PubAcks, through a follower. */
@InSuite(Suite.JETSTREAM)
class JetStreamPublishOrderIT {
    private static final int MESSAGES = 4_000;
    private static final int LARGE_EVERY = 1_000;

    @Test
    void shouldStoreSmallAndLargeMessagesInTheirOrder() throws Exception {
        byte[] large = new byte[3 << 20];
        new Random(1).nextBytes(large);
        try (TestCluster cluster = TestCluster.startWith(JetStreamServer.ENABLED + "max_payload: 4MB\n", 3);
                JetStreamClient client = new JetStreamClient(new JetStreamServer.Nodes(cluster))) {
            client.createStream("'allow_direct':true");
            Connection library = client.library();
            JetStreamOptions options =
                    JetStreamOptions.builder().requestTimeout(TIMEOUT).build();
            JetStream streams = library.jetStream(options);

            List<CompletableFuture<PublishAck>> acks = new ArrayList<>();
            for (int sequence = 1; sequence <= MESSAGES; sequence++) {
                acks.add(
                        streams.publishAsync("s." + sequence % 7, sequence % LARGE_EVERY == 1 ? large : new byte[100]));
            }

            for (int i = 0; i < MESSAGES; i++) {
                assertThat(acks.get(i)
                                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                .getSeqno())
                        .isEqualTo(i + 1);
            }
            assertThat(library.jetStreamManagement(options)
                            .getMessage("S", LARGE_EVERY + 1)
                            .getData())
                    .isEqualTo(large);
        }
    }
}

package io.stanchion.systemtests.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.SubjectTransform;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.systemtests.fixture.TestNode;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import org.junit.jupiter.api.Test;

@InSuite(Suite.JETSTREAM)
class SubjectMappingsIT {
    private static final String SETTINGS = """
            jetstream: enabled
            mappings {
              "orders.*": { destination: "first.{{partition(3,1)}}.$1", weight: 100%, cluster: it-cluster }
              "_STAN.>": "exposed.>"
            }
            """;

    @Test
    void shouldStoreUnderTheMappedSubjectAndFollowAReload() throws Exception {
        try (TestCluster cluster = TestCluster.startWith(SETTINGS, 3)) {
            TestNode node = cluster.awaitFollower();
            Connection client = Nats.connect(Options.builder()
                    .server("nats://127.0.0.1:" + node.clientPort())
                    .connectionTimeout(Timeouts.TIMEOUT)
                    .build());
            try {
                StreamConfiguration stream = StreamConfiguration.builder()
                        .name("S")
                        .subjects("first.>", "second.>")
                        .subjectTransform(new SubjectTransform("second.*.*", "{{split(2,-)}}"))
                        .build();
                client.jetStreamManagement().addStream(stream);

                client.jetStream().publish("orders.a", new byte[0]);
                node.reload(text -> text.replace("first.", "second."));
                client.jetStream().publish("orders.b-c", new byte[0]);

                assertThat(client.jetStreamManagement().getMessage("S", 1).getSubject())
                        .isEqualTo("first.1.a");
                assertThat(client.jetStreamManagement().getMessage("S", 2).getSubject())
                        .isEqualTo("b.c");
                assertThat(client.request("_STAN.discover." + cluster.clusterId(), null, Timeouts.TIMEOUT))
                        .isNotNull();
                assertThat(node.page("/accountz?acc=$G")
                                .at("/account_detail/mappings/orders.*/0/weight")
                                .asInt())
                        .isEqualTo(100);
            } finally {
                client.close();
            }
        }
    }
}

package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.StreamContext;
import io.stanchion.embedded.junit.StanchionExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
class FailoverTest {
    @RegisterExtension
    static final StanchionExtension stanchion = StanchionExtension.threeNodes().with(node -> node.jetStream());

    @DynamicPropertySource
    static void useTheCluster(DynamicPropertyRegistry properties) {
        properties.add("nats.url", stanchion::clientUrl);
    }

    @Test
    @DirtiesContext // disconnects the application before the cluster stops
    void shouldLoseNoOrderWhenTheLeaderDies(@Autowired Orders orders) throws Exception {
        for (int i = 1; i <= 100; i++) {
            orders.place("order-" + i);
            if (i == 50) {
                stanchion.stopLeader();
            }
        }

        try (Connection nats = Nats.connect(stanchion.cluster().awaitLeader().clientUrl())) {
            StreamContext stream = nats.getStreamContext("ORDERS");
            assertThat(stream.getStreamInfo().getStreamState().getMsgCount()).isEqualTo(100);
            for (int i = 1; i <= 100; i++) {
                assertThat(stream.getMessage(i).getData()).asString(UTF_8).isEqualTo("order-" + i);
            }
        }
    }
}

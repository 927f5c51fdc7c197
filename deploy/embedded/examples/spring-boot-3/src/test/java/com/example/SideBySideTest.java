package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.embedded.Stanchion;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.web.reactive.function.client.WebClient;

@ExtendWith(OutputCaptureExtension.class)
class SideBySideTest {
    @Test
    void shouldRunBesideTheNettyOfSpringAndLogThroughLogback(CapturedOutput output) throws Exception {
        try (Stanchion node = Stanchion.builder().jetStream().monitorPort(0).start();
                var shop = SpringApplication.run(
                        ShopApplication.class,
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--nats.url=" + node.clientUrl())) {
            shop.getBean(Orders.class).place("first");

            WebClient monitor = WebClient.create(node.monitorUrl().orElseThrow());
            assertThat(get(monitor, "/jsz?streams=true")).contains("ORDERS");
            assertThat(get(monitor, "/metrics")).contains("stanchion_");
            assertThat(get(monitor, "/ui")).contains("<title>");
            assertThat(output).contains("Netty started on port", "Server is ready");
        }
    }

    private static String get(WebClient client, String page) {
        return client.get().uri(page).retrieve().bodyToMono(String.class).block(Duration.ofMinutes(1));
    }
}

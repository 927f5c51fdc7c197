package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.ChannelExposure;
import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.ExposedNames.Durable;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.JetStreamSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BridgeNamesTest {
    @ParameterizedTest
    @CsvSource({"orders, orders", "orders.eu.new, orders:eu:new", "a:b, a=3Ab", "a=3Ab, a=3D3Ab", "a\\b.ü, a=5Cb:=C3=BC"
    })
    void shouldNameAStreamSoThatItsChannelCanBeTold(String channel, String stream) {
        assertThat(ExposedNames.streamOf(channel)).isEqualTo(stream);
        assertThat(ExposedNames.channelOf(stream)).isEqualTo(channel);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a::b", ":a", "a=3a", "=61", "a=", "a=4", "ü", "=FF"})
    void shouldKnowNoChannelForAnotherSpelling(String stream) {
        assertThat(ExposedNames.channelOf(stream)).isNull();
    }

    @Test
    void shouldHashANameThatIsTooLong() {
        String stream = ExposedNames.streamOf("a".repeat(256));

        assertThat(stream).matches("c::[0-9A-F]{64}").isNotEqualTo(ExposedNames.streamOf("a".repeat(257)));
        assertThat(ExposedNames.channelOf(stream)).isNull();
    }

    @Test
    void shouldTellDurablesAndQueueGroupsApart() {
        Map<String, Durable> durables = Map.of(
                "svc-7:d1", new Durable("svc-7", "d1", ""),
                "q:billing:workers", new Durable("", "billing", "workers"),
                "q:billing=3Aworkers", new Durable("q", "billing:workers", ""),
                "q:a=2Eb:=2A", new Durable("", "a.b", "*"));

        durables.forEach((consumer, durable) -> {
            assertThat(durable.consumerName()).isEqualTo(consumer);
            assertThat(ExposedNames.durableOf(consumer)).isEqualTo(durable);
        });
        assertThat(List.of("plain", "x:a:b", "q:a:b:c", "a:")).allMatch(name -> ExposedNames.durableOf(name) == null);
    }

    @Test
    void shouldExposeChannelsByAccountButNeverInboxesOrServices() {
        ChannelExposure exposure = new ChannelExposure(JetStreamSettings.newBuilder()
                .setHomeAccount("SHOP")
                .addExpose(">")
                .addExpose("LAB/a.*")
                .build());

        assertThat(Stream.of("orders", "LAB/a.b", "LAB/b", "OTHER/a.b", "_INBOX.x", "$JS.API.INFO", "a b")
                        .filter(name -> exposure.includes(QualifiedName.of(name))))
                .containsExactly("orders", "LAB/a.b");
        assertThat(exposure.qualify("SHOP", "orders")).hasToString("orders");
    }
}

package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InternalStreamsTest {
    private final JetStreamFixture node = new JetStreamFixture();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "STREAM.CREATE.@",
                "STREAM.UPDATE.@",
                "STREAM.DELETE.@",
                "STREAM.PURGE.@",
                "STREAM.RESTORE.@",
                "STREAM.MSG.DELETE.@",
                "CONSUMER.CREATE.@",
                "CONSUMER.CREATE.@.c.x",
                "CONSUMER.DURABLE.CREATE.@.c",
                "CONSUMER.DELETE.@.c",
                "CONSUMER.PAUSE.@.c",
                "CONSUMER.RESET.@.c",
                "CONSUMER.UNPIN.@.c"
            })
    void shouldRefuseEveryChange(String path) {
        node.ask("$JS.API." + path.replace("@", "$MQTT_sessions"), "{}");
        node.ask("$JS.hub.API." + path.replace("@", "$MQTT_retained"), "{}");

        assertThat(node.answers).hasSize(2).allMatch(answer -> answer.contains("the server keeps its MQTT state"));
        assertThat(node.log.commands).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'mirror':{'name':'$MQTT_sessions'}", "'sources':[{'name':'$MQTT_retained'}]"})
    void shouldRefuseThemAsOrigins(String origin) {
        node.ask("$JS.API.STREAM.CREATE.S", "{'name':'S'," + origin + "}");

        assertThat(node.answer()).contains("it cannot be an origin");
    }

    @Test
    void shouldTakeNoAcksOfClients() {
        for (String stream : List.of("$MQTT_sessions", "S")) {
            node.onStream(stream);
            node.ask("$JS.ACK." + stream + ".c.1.1.1.1.0", "+TERM");
            node.ask("$JS.ACK.hub.hash." + stream + ".c.1.1.1.1.0", "+TERM");
            node.ask("$JS.FC." + stream + ".c.x", "");
        }

        assertThat(node.calls)
                .extracting(call -> call.getConsumer().getStream())
                .containsExactly("S", "S", "S");
    }

    @Test
    void shouldShowThemAndLeaveTheStreamsOfNatsServerAlone() {
        node.ask("$JS.API.STREAM.INFO.$MQTT_sessions", "");
        node.ask("$JS.API.STREAM.CREATE.$MQTT_sess", "{'name':'$MQTT_sess','subjects':['$MQTT.sess.>']}");

        assertThat(node.calls).hasSize(1);
        assertThat(node.log.commands).hasSize(1);
    }
}

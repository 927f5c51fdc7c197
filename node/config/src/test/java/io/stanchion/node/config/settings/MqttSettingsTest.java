package io.stanchion.node.config.settings;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.gateway.mqtt.MqttOptions;
import io.stanchion.gateway.mqtt.PacketIdShare;
import io.stanchion.gateway.net.MqttConfig;
import io.stanchion.node.config.ConfigFile;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The block {@code mqtt}. */
class MqttSettingsTest {
    @TempDir
    private Path directory;

    @Test
    void shouldReadTheSettingsOfNatsServer() throws Exception {
        MqttConfig mqtt = ConfigFile.in(directory).load("""
                jetstream { domain: hub }
                mqtt {
                  listen: "10.0.0.1:1883", js_domain: hub, ackwait: "1m", max_inflight: 0, consumer_auto_cleanup: "1h"
                  stream_replicas: 3, reject_qos2_publish: true, authorization { token: secret }
                }
                """).gateway().mqtt();

        assertThat(mqtt.host() + ":" + mqtt.port()).isEqualTo("10.0.0.1:1883");
        assertThat(mqtt.options())
                .isEqualTo(new MqttOptions(
                        Duration.ofMinutes(1),
                        1024,
                        Duration.ofHours(1),
                        Duration.ofSeconds(5),
                        3,
                        true,
                        false,
                        PacketIdShare.ALL,
                        ""));
        assertThat(requireNonNull(mqtt.authenticator()).isRequired()).isTrue();
    }

    @Test
    void shouldWarnOfSeparateSessionsInASuperClusterUnlessADomainIsNamed() throws Exception {
        String text = "jetstream { domain: east }, mqtt { port: 1883 }, gateway { name: east, port: 7222 }";

        assertThat(ConfigFile.in(directory).load(text).report().warnings())
                .anyMatch(warning -> warning.contains("set js_domain to the same domain"));
        assertThat(ConfigFile.in(directory)
                        .load(text.replace("1883", "1883, js_domain: east"))
                        .report()
                        .warnings())
                .noneMatch(warning -> warning.contains("js_domain"));
    }

    @Test
    void shouldLetALeafNodeWithoutJetStreamNameTheDomainOfItsHub() throws Exception {
        String text = "mqtt { port: 1883, js_domain: hub }, leafnodes { remotes: [{ url: 'nats://127.0.0.1:7422' }] }";

        assertThat(ConfigFile.in(directory)
                        .load(text)
                        .gateway()
                        .mqtt()
                        .options()
                        .foreignDomain())
                .isEqualTo("hub");
        assertThat(ConfigFile.in(directory).problems(text.replace(", js_domain: hub", "")))
                .singleElement()
                .asString()
                .contains("or name the domain of another cluster");
    }

    @ParameterizedTest
    @CsvSource({
        "js_domain: other,no leaf link or gateway",
        "js_domain: \"a.b\",one token",
        "no_auth_user: nobody,no such user"
    })
    void shouldRefuse(String setting, String reason) {
        assertThatThrownBy(() -> ConfigFile.in(directory).load("jetstream {}\nmqtt { port: 1883, " + setting + " }"))
                .hasMessageContaining(reason);
    }
}

package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.config.EncryptionConfig;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.Encryption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptionSettingsTest {
    private static final String VARIABLE = "NATS_STREAMING_ENCRYPTION_KEY";

    @TempDir
    private Path directory;

    private ConfigLoader.Action action(Map<String, String> environment, String streaming, String... flags)
            throws Exception {
        Path file = Files.writeString(directory.resolve("node.conf"), "streaming { " + streaming + " }");
        List<String> arguments = new ArrayList<>(List.of("-c", file.toString()));
        arguments.addAll(Arrays.asList(flags));
        return new ConfigLoader(ProgramName.STANCHION, environment::get).load(arguments.toArray(String[]::new));
    }

    private NodeConfig load(Map<String, String> environment, String streaming, String... flags) throws Exception {
        return ((ConfigLoader.Run) action(environment, streaming, flags)).config();
    }

    private EncryptionConfig encryption(Map<String, String> environment, String streaming, String... flags)
            throws Exception {
        return load(environment, streaming, flags).streaming().encryption();
    }

    @Test
    void shouldNotEncryptUnlessAsked() throws Exception {
        assertThat(encryption(Map.of(), "").isOn()).isFalse();
        assertThat(encryption(Map.of(), "").derive("any").isOn()).isFalse();
        assertThat(encryption(Map.of(), "").warning()).isEmpty();
    }

    @Test
    void shouldEncryptWhenAKeyIsSetWhereverItComesFrom() throws Exception {
        assertThat(encryption(Map.of(), "encryption_key: \"of file\"").passphrase())
                .isEqualTo("of file");
        assertThat(encryption(Map.of(), "", "-encryption_key", "of flag").passphrase())
                .isEqualTo("of flag");
        assertThat(encryption(Map.of(VARIABLE, "e"), "encrypt: true").passphrase())
                .isEqualTo("e");
        assertThat(encryption(Map.of(VARIABLE, "e"), "", "-encrypt").passphrase())
                .isEqualTo("e");
        assertThat(encryption(Map.of(), "encrypt: false, encryption_key: k").isOn())
                .isTrue();
    }

    @Test
    void shouldDeriveTheKeyFromThePassphraseAndTheClusterId() throws Exception {
        Encryption derived =
                encryption(Map.of(), "encryption_key: \"A passphrase\"").derive("orders");

        assertThat(HexFormat.of().formatHex(derived.key().check())).isEqualTo("57dfe9a31d447c060df53f82755c7976");
    }

    @Test
    void shouldPreferTheFlagToTheFileAndTheEnvironmentToBoth() throws Exception {
        assertThat(encryption(Map.of(), "encryption_key: file", "-encryption_key", "flag")
                        .passphrase())
                .isEqualTo("flag");
        assertThat(encryption(Map.of(VARIABLE, "env"), "encryption_key: file", "-encryption_key", "flag")
                        .passphrase())
                .isEqualTo("env");
    }

    @Test
    void shouldRequireAKey() {
        for (Map<String, String> environment : List.of(Map.<String, String>of(), Map.of(VARIABLE, ""))) {
            assertThatThrownBy(() -> load(environment, "encrypt: true"))
                    .isInstanceOfSatisfying(
                            InvalidConfigException.class,
                            e -> assertThat(e.errors())
                                    .singleElement()
                                    .asString()
                                    .contains("node.conf:1:")
                                    .contains("streaming.encrypt: encryption key required")
                                    .contains(VARIABLE));
        }
    }

    @Test
    void shouldWarnOfAKeyOnTheCommandLineAndOfOneThatIsNotUsed() throws Exception {
        assertThat(encryption(Map.of(), "", "-encryption_key", "sesame").warning())
                .contains("-encryption_key")
                .contains(VARIABLE)
                .doesNotContain("sesame");
        assertThat(encryption(Map.of(VARIABLE, "sesame"), "").warning())
                .contains("data is not encrypted")
                .doesNotContain("sesame");
        assertThat(encryption(Map.of(), "encryption_key: sesame").warning()).isEmpty();
    }

    @Test
    void shouldTakeEitherCipherInAnyCase() throws Exception {
        String key = "encryption_key: k, encryption_cipher: ";
        assertThat(encryption(Map.of(), key + "AES").aead()).isEqualTo(Aead.AES);
        assertThat(encryption(Map.of(), key + "ChaCha").aead()).isEqualTo(Aead.CHACHA);
        assertThat(encryption(Map.of(), key + "auto").aead()).isNotNull();
        assertThatThrownBy(() -> encryption(Map.of(), key + "ROT13"))
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        e -> assertThat(e.errors())
                                .singleElement()
                                .asString()
                                .contains("must be AES, CHACHA or auto, not \"ROT13\""));
    }
}

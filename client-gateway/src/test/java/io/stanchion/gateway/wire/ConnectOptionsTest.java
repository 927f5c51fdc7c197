package io.stanchion.gateway.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.testkit.SeededTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is taken from the JSON of a CONNECT, whatever a client sends. */
class ConnectOptionsTest {
    private static final String SECRET = "hush40417";
    private static final String RIGHT = "{\"verbose\":false,\"protocol\":1,\"user\":\"ann\",\"pass\":\"" + SECRET
            + "\",\"auth_token\":\"" + SECRET + "\",\"nkey\":\"U\",\"sig\":\"" + SECRET + "\",\"x\":[1,{}]}";

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    @Test
    void shouldTakeTheCredentialsOnce() throws IOException {
        ConnectOptions options = new ConnectOptions();
        options.merge(bytes(RIGHT));

        assertThat(options.takeCredentials()).isEqualTo(new Credentials("ann", SECRET, SECRET, "U", SECRET));
        assertThat(options.takeCredentials()).isEqualTo(Credentials.NONE);
        assertThat(new Credentials("ann", SECRET, "", "", "")).asString().doesNotContain(SECRET);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"pass\":hush40417}",
                "{\"pass\":\"hush40417",
                "{\"pass\":{\"hush40417\":1}}",
                "{\"pass\":hush40417",
                "hush40417",
                "{\"pass\" \"hush40417\"}",
                "{hush40417:1}"
            })
    void shouldNotQuoteAPasswordInAnError(String json) {
        assertThatThrownBy(() -> new ConnectOptions().merge(bytes(json)))
                .isInstanceOf(IOException.class)
                .hasMessageNotContaining(SECRET)
                .hasNoCause();
    }

    @SeededTest
    void shouldRefuseGarbageWithoutAFault(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            StringBuilder json = new StringBuilder(RIGHT);
            for (int n = random.nextInt(4); n >= 0; n--) {
                int at = random.nextInt(json.length());
                switch (random.nextInt(3)) {
                    case 0 -> json.setCharAt(at, (char) random.nextInt(256));
                    case 1 -> json.delete(at, Math.min(json.length(), at + random.nextInt(9)));
                    default -> json.insert(at, "{}[]\":,\\u0e1".charAt(random.nextInt(12)));
                }
            }
            try {
                new ConnectOptions().merge(bytes(json.toString()));
            } catch (IOException e) {
                assertThat(e).hasMessageNotContaining(SECRET);
            }
        }
    }

    @Test
    void shouldTruncateWhatIsOnlyKeptForMonitoring() throws IOException {
        ConnectOptions options = new ConnectOptions();
        String name = "n".repeat(ConnectOptions.NAME_LENGTH_MAX - 1);
        String library = "l".repeat(ConnectOptions.LIBRARY_LENGTH_MAX);
        options.merge(bytes("{\"name\":\"" + name + "\\ud83d\\ude00\",\"lang\":\"" + library + "x\",\"version\":\""
                + library + "\"}"));

        assertThat(options.name()).isEqualTo(name);
        assertThat(options.lang()).isEqualTo(library);
        assertThat(options.version()).isEqualTo(library);
    }
}

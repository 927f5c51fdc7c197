package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Request targets as nats-streaming-server 0.25.6 understands them, compared with it one by one. */
class RequestTargetTest {
    private static RequestTarget parse(String sent) throws BadQueryException {
        byte[] bytes = sent.getBytes(StandardCharsets.UTF_8);
        return RequestTarget.parse(new String(bytes, StandardCharsets.ISO_8859_1)); // as Netty does
    }

    @ParameterizedTest
    @CsvSource({
        "/varz, /varz",
        "//varz, /varz",
        "//streaming//serverz, /streaming/serverz",
        "/./varz, /varz",
        "/x/../../varz, /varz",
        "/%76arz, /varz",
        "/a+b, /a+b",
        "/, /",
        "//, /",
        "/varz/, /varz/",
        "/varz?x=/../y, /varz",
        "/varz#x, /varz#x",
        "/größe, /größe",
        "http://host:8222//varz?x=1, /varz",
        "http://host:8222, /",
    })
    void shouldFindThePageBehindAnUntidyPath(String target, String path) throws Exception {
        assertThat(parse(target).path()).isEqualTo(path);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/var%", "/var%zz", "/var%7"})
    void shouldRefuseABrokenEscapeInAPath(String target) {
        assertThatThrownBy(() -> parse(target)).hasMessageStartingWith("400 Bad Request");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            quoteCharacter = '`',
            value = {
                "a|b a|b",
                "a^b a^b",
                "{x} {x}",
                "\"q\" \"q\"",
                "<a> <a>",
                "[x]\\ [x]\\",
                "größe größe",
                "gr%C3%B6%C3%9Fe größe",
                "%2B +",
                "a#b a#b",
                "http://x/y?z=1 http://x/y?z=1",
                "x&channel=y x",
            })
    void shouldTakeNamesThatNobodyEscaped(String sent, String name) throws Exception {
        assertThat(parse("/streaming/channelsz?channel=" + sent).query().text("channel"))
                .isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"50%", "%", "%zz", "%+1", "a;b"})
    void shouldIgnoreAParameterThatCannotBeDecoded(String sent) throws Exception {
        QueryParameters query =
                parse("/streaming/channelsz?limit=3&channel=" + sent).query();
        assertThat(query.text("channel")).isEmpty();
        assertThat(query.lenientNumber("limit")).isEqualTo(3);
    }
}

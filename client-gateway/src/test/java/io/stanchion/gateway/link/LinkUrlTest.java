package io.stanchion.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LinkUrlTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            hub,                              hub:7422,                '',  ''
            nats-leaf://u:p@hub:1/,           nats-leaf://hub:1,       u,   p
            NATS://token@10.0.0.1,            nats://10.0.0.1:7422,    token, ''
            tls://u%40x:a@b:c+%zz/%2F@[::1]:2, tls://[::1]:2,          u@x, a@b:c+%zz//
            """)
    void shouldReadTheLoginAndNeverPrintIt(String text, String printed, String user, String password) {
        LinkUrl url = LinkUrl.parse(text, 7422).orElseThrow();
        assertThat(url).hasToString(printed);
        assertThat(url.user()).isEqualTo(user);
        assertThat(url.password()).isEqualTo(password);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ws://hub/a b", "http://u:p@hub", "hub:0", "hub:65536", "hub/path", "a b", "nats://"})
    void shouldRefuseAnythingElse(String text) {
        assertThat(LinkUrl.parse(text, 7422)).isEmpty();
    }
}

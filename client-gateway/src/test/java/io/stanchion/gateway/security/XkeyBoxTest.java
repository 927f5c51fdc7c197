package io.stanchion.gateway.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** {@code AuthCalloutComparisonIT} checks the format against the Go library. */
class XkeyBoxTest {
    private static NkeyPair key(String letter) {
        return new NkeyPair(Nkey.Role.CURVE, letter.repeat(NkeyCodec.KEY_BYTES).getBytes(UTF_8));
    }

    @Test
    void shouldOpenOnlyUnchangedMessagesOfTheOtherOwner() {
        byte[] sealed = XkeyBox.between(key("a"), key("b").publicKey()).seal("secret".getBytes(UTF_8));
        XkeyBox receiver = XkeyBox.between(key("b"), key("a").publicKey());

        assertThat(receiver.tryOpen(sealed)).asString(UTF_8).isEqualTo("secret");
        assertThat(XkeyBox.between(key("b"), key("c").publicKey()).tryOpen(sealed))
                .isNull();
        for (int i = 0; i < sealed.length; i++) {
            byte[] changed = sealed.clone();
            changed[i]++;
            assertThat(receiver.tryOpen(changed)).isNull();
            assertThat(receiver.tryOpen(Arrays.copyOf(sealed, i))).isNull();
        }
    }

    @Test
    void shouldRefuseAKeyThatMakesTheSharedSecretPublic() {
        String zero = NkeyCodec.encode(Nkey.Role.CURVE.prefix, new byte[NkeyCodec.KEY_BYTES]);

        assertThat(XkeyBox.between(key("a"), zero)).isNull();
    }
}

package io.stanchion.gateway.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.testkit.SeededTest;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordTest {
    private static final String SALT_AND_HASH = "2Z.OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.S";
    private static final String ALPHABET = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int ROUNDS = 100;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$2a$11$",
                "$2a$11$" + SALT_AND_HASH + "S",
                "$2a$03$" + SALT_AND_HASH,
                "$2a$32$" + SALT_AND_HASH,
                "$2a$11$2Z$OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.S",
                "$2a$11$2Z.OInpzc5ce1v8dzlqSleEEhkpt$PJMIphHw9CkSsy.67dFqG1.S",
                "$2a$11$2Z.OInpzc5ce1v8dzlqSleEEhkptpPJMIphHw9CkSsy.67dFqG1.\n"
            })
    void shouldRefuseWhatOnlyBeginsLikeAHash(String text) {
        assertThatThrownBy(() -> Password.of(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("begins like a bcrypt hash, but is not a complete one");
    }

    @SeededTest
    void shouldCompareWithAnyCompleteHash(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            StringBuilder hash = new StringBuilder("$2")
                    .append("abxy".charAt(random.nextInt(4)))
                    .append("$04$");
            for (int i = 0; i < SALT_AND_HASH.length(); i++) {
                hash.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
            }
            assertThat(Password.of(hash.toString()).matches("secret"))
                    .as("seed %d: %s", seed, hash)
                    .isFalse();
        }
    }
}

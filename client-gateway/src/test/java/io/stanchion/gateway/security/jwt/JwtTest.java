package io.stanchion.gateway.security.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import io.stanchion.gateway.security.jwt.Jwt.Kind;
import io.stanchion.proto.AccountLimits;
import io.stanchion.testkit.SeededTest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What counts as a JWT, and that nothing else does any harm. */
class JwtTest {
    private static final int ROUNDS = 2_000;

    private final Issuer account = Issuer.account();
    private final Issuer user = Issuer.user();

    private void assertRefused(String jwt, String reason) {
        assertThatThrownBy(() -> UserJwt.decode(jwt))
                .isInstanceOf(JwtException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void shouldReadBothVersions() throws JwtException {
        UserJwt recent = UserJwt.decode(account.issueUser(user, "'tags':['a'],'subs':7"));
        UserJwt old =
                UserJwt.decode(account.issueOld(user.id(), "'type':'user','tags':['a']", "'src':'10.0.0.0/8,::/0'"));

        assertThat(recent.head().tags()).containsExactly("a");
        assertThat(recent.permissions().subscriptionsMax()).isEqualTo(7);
        assertThat(recent.permissions().payloadMaxBytes()).isZero();
        assertThat(old.head().tags()).containsExactly("a");
        assertThat(old.permissions().payloadMaxBytes()).isEqualTo(-1);
        assertThat(old.permissions().sources().ranges()).hasSize(2);
        assertThat(recent.account()).isEqualTo(old.account()).isEqualTo(account.id());
    }

    @Test
    void shouldRefuseWhatIsNotAUserOfAnAccount() {
        String type = "'type':'user','version':2";
        assertRefused("", "three parts");
        assertRefused("a.b.c.d", "three parts");
        assertRefused("e30.e30.e30", "header");
        assertRefused(account.issue(user.id(), "", "'type':'user','version':3"), "newer version");
        assertRefused(account.issue(user.id(), "", "'type':'account','version':2"), "user");
        assertRefused(account.issue(account.id(), "", type), "has a subject that is not");
        assertRefused(Issuer.operator().issue(user.id(), "", type), "not signed by an account");
        assertRefused(user.issue(user.id(), "", type), "not signed by an account");
        assertRefused(account.issue(user.id(), "'exp':'soon'", type), "wrong type in exp");
        assertRefused(account.issue(user.id(), "", type + ",'pub':{'allow':['a..b']}") + "x", "not signed");
    }

    @Test
    void shouldRefuseAnySignatureOfOtherContent() {
        String jwt = account.issueUser(user, "'subs':7");
        String[] parts = jwt.split("\\.", -1);
        String forged = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8).replace(":7", ":8");
        String content =
                Base64.getUrlEncoder().withoutPadding().encodeToString(forged.getBytes(StandardCharsets.UTF_8));

        assertRefused(parts[0] + "." + content + "." + parts[2], "not signed");
        assertRefused(parts[0] + "." + parts[1] + "." + Issuer.account().sign(parts[0] + "." + parts[1]), "not signed");
    }

    @Test
    void shouldRefuseMoreThanOneMebibyteWithoutReadingIt() {
        assertRefused("e30." + "A".repeat(Jwt.BYTES_MAX) + ".e30", "1 MiB");
    }

    @Test
    void shouldFindTheJwtInADecoratedFile() {
        String jwt = account.issueUser(user, "");

        assertThat(Jwt.inText("-----BEGIN NATS USER JWT-----\r\n" + jwt + "\r\n------END NATS USER JWT------\n"))
                .isEqualTo(jwt);
        assertThat(Jwt.inText("nothing")).isNull();
    }

    /** Changed JWTs, signed again: so the content is read whatever it is. */
    @SeededTest
    void shouldNeverDoAnythingElseThanRefuse(long seed) {
        Random random = new Random(seed);
        String valid = "{\"iss\":\"" + account.id() + "\",\"sub\":\"" + user.id()
                + "\",\"exp\":1,\"nats\":{\"type\":\"user\",\"version\":2,\"tags\":[\"a\"],\"src\":[\"1.2.3.4/8\"],"
                + "\"times\":[{\"start\":\"01:02:03\",\"end\":\"23:00:00\"}],\"pub\":{\"allow\":[\"a\"]},\"resp\":{\"max\":1}}}";
        String header = Base64.getUrlEncoder()
                .encodeToString("{\"typ\":\"JWT\",\"alg\":\"ed25519\"}".getBytes(StandardCharsets.UTF_8));
        for (int round = 0; round < ROUNDS; round++) {
            String content = Base64.getUrlEncoder().withoutPadding().encodeToString(changed(valid, random));
            String token = header + "." + content;
            String jwt = random.nextInt(8) == 0
                    ? new String(changed(token + ".AAAA", random), StandardCharsets.ISO_8859_1)
                    : token + "." + (random.nextInt(4) == 0 ? account.sign(token) : "AAAA");
            for (Kind kind : Kind.values()) {
                try {
                    Jwt.decode(kind, jwt);
                    UserJwt.decode(jwt);
                    AccountJwt.decode(jwt);
                } catch (JwtException refused) {
                    assertThat(refused).hasMessageNotContaining(account.id());
                }
            }
        }
    }

    @SeededTest
    void shouldNeverThrowForAKeyOrASignature(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            String text = new String(changed(user.id(), random), StandardCharsets.ISO_8859_1);
            for (Role role : Role.values()) {
                Nkey key = Nkey.parse(role, text);
                assertThat(key == null || (role == Role.USER && text.equals(user.id())))
                        .as("seed %d: %s", seed, text)
                        .isTrue();
            }
            String signature = new String(changed(user.id(), random), StandardCharsets.ISO_8859_1);
            assertThat(Nkey.parse(user.id()).hasSigned("nonce", signature)).isFalse();
        }
    }

    private static byte[] changed(String text, Random random) {
        StringBuilder changed = new StringBuilder(text);
        for (int i = random.nextInt(4); i >= 0 && changed.length() > 0; i--) {
            int place = random.nextInt(changed.length());
            switch (random.nextInt(4)) {
                case 0 -> changed.setCharAt(place, (char) random.nextInt(256));
                case 1 -> changed.deleteCharAt(place);
                case 2 -> changed.insert(place, "[{\"9:,}]-1e.".charAt(random.nextInt(12)));
                default -> changed.insert(place, text, 0, random.nextInt(text.length()));
            }
        }
        return changed.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    @Test
    void shouldReadAndCombineTheJetStreamLimitsOfAllTiers() throws JwtException {
        String tiers = "'R1':{'disk_storage':100,'streams':2,'consumer':5,'max_bytes_required':true},'R2':{},"
                + "'R3':{'disk_storage':50,'mem_storage':-1,'streams':1,'consumer':7}";
        String jwt = Issuer.operator().issueAccount(account, "'limits':{'tiered_limits':{" + tiers + "}}");

        assertThat(AccountJwt.decode(jwt).jetStream())
                .isEqualTo(AccountLimits.UNLIMITED.toBuilder()
                        .setAccount(account.id())
                        .setMaxStorage(150)
                        .setMaxStreams(3)
                        .setMaxConsumers(7)
                        .addTiers(AccountLimits.UNLIMITED.toBuilder()
                                .setReplicas(1)
                                .setMaxMemory(0)
                                .setMaxStorage(100)
                                .setMaxStreams(2)
                                .setMaxConsumers(5)
                                .setMaxBytesRequired(true))
                        .addTiers(AccountLimits.UNLIMITED.toBuilder()
                                .setReplicas(3)
                                .setMaxStorage(50)
                                .setMaxStreams(1)
                                .setMaxConsumers(7))
                        .build());
    }
}

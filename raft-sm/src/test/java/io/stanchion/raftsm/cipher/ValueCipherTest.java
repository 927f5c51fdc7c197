package io.stanchion.raftsm.cipher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ValueCipherTest {
    private static final DataKey KEY = DataKey.derive("a passphrase", "orders", Aead.AES, 1);
    private static final byte[] ASSOCIATED_DATA = bytes("here");

    /** Cipher, mark, salt, number: what must differ between any two values, as far as it chooses key and nonce. */
    private static final int CHOICE_LENGTH = 1 + 4 + 16 + 8;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] open(ValueCipher valueCipher, byte[] encrypted) {
        return valueCipher.decrypt(ByteBuffer.wrap(encrypted), ASSOCIATED_DATA);
    }

    /** Existing data becomes unreadable if this value changes. It was computed with Python's hashlib. */
    @Test
    void shouldDeriveTheSameKeyInEveryVersion() {
        byte[] check = DataKey.derive("A passphrase", "orders", Aead.AES).check();

        assertThat(HexFormat.of().formatHex(check)).isEqualTo("57dfe9a31d447c060df53f82755c7976");
    }

    @ParameterizedTest
    @EnumSource
    void shouldDecryptRepeatedly(Aead aead) {
        ValueCipher valueCipher = KEY.with(aead).valueCipher("log");
        for (int length : new int[] {0, 1, 15, 16, 17, 100_000}) {
            byte[] plain = new byte[length];
            Arrays.fill(plain, (byte) 'p');
            byte[] encrypted = valueCipher.encrypt(plain, ASSOCIATED_DATA);
            assertThat(encrypted).hasSize(length + ValueCipher.OVERHEAD);
            assertThat(open(valueCipher, encrypted)).isEqualTo(plain);
            assertThat(open(valueCipher, encrypted)).isEqualTo(plain);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDecryptValuesOfAnotherNodeWhicheverCipherItPrefers(Aead aead) {
        byte[] encrypted = KEY.with(aead).valueCipher("log").encrypt(bytes("a message"), ASSOCIATED_DATA);
        DataKey sameElsewhere = DataKey.derive("a passphrase", "orders", Aead.AES, 1);
        assertThat(open(sameElsewhere.valueCipher("log"), encrypted)).isEqualTo(bytes("a message"));
    }

    @Test
    void shouldEncryptFromAndIntoDirectMemory() {
        ValueCipher valueCipher = KEY.valueCipher("log");
        ByteBuffer to = ByteBuffer.allocateDirect(100).position(7);
        valueCipher.encrypt(ByteBuffer.wrap(bytes("a message")).asReadOnlyBuffer(), ASSOCIATED_DATA, to);
        assertThat(to.position()).isEqualTo(7 + ValueCipher.OVERHEAD + 9);
        assertThat(valueCipher.decrypt(to.flip().position(7), ASSOCIATED_DATA)).isEqualTo(bytes("a message"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotOpenWhatWasChangedAnywhere(Aead aead) {
        ValueCipher valueCipher = KEY.with(aead).valueCipher("log");
        byte[] encrypted = valueCipher.encrypt(bytes("a message"), ASSOCIATED_DATA);
        for (int at = 0; at < encrypted.length; at++) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] changed = encrypted.clone();
                changed[at] ^= (byte) (1 << bit);
                assertThatThrownBy(() -> open(valueCipher, changed)).isInstanceOf(DecryptionException.class);
            }
        }
        for (int length = 0; length < encrypted.length; length++) {
            byte[] shorter = Arrays.copyOf(encrypted, length);
            assertThatThrownBy(() -> open(valueCipher, shorter)).isInstanceOf(DecryptionException.class);
        }
    }

    @Test
    void shouldNotOpenWhatBelongsElsewhere() {
        byte[] encrypted = KEY.valueCipher("log").encrypt(bytes("a message"), ASSOCIATED_DATA);
        assertThatThrownBy(() -> KEY.valueCipher("log").decrypt(ByteBuffer.wrap(encrypted), bytes("there")))
                .isInstanceOf(DecryptionException.class)
                .hasMessage("is corrupt, or not where it belongs");
        assertThatThrownBy(() -> open(KEY.valueCipher("rows"), encrypted))
                .isInstanceOf(DecryptionException.class)
                .hasMessage("is corrupt, or not where it belongs");
    }

    @Test
    void shouldSayThatTheKeyIsAnotherWhenPassphraseOrClusterDiffer() {
        byte[] encrypted = KEY.valueCipher("log").encrypt(bytes("a message"), ASSOCIATED_DATA);
        for (DataKey other : List.of(
                DataKey.derive("A passphrase", "orders", Aead.AES, 1),
                DataKey.derive("a passphrase", "invoices", Aead.AES, 1))) {
            assertThat(other.matches(KEY.check())).isFalse();
            assertThatThrownBy(() -> open(other.valueCipher("log"), encrypted))
                    .isInstanceOf(DecryptionException.class)
                    .hasMessage("is encrypted with another key than this node's");
        }
    }

    @Test
    void shouldNeverUseANonceTwiceNeitherOverRestartsNorFromManyThreads() throws Exception {
        Set<ByteBuffer> seen = new HashSet<>();
        int count = 0;
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (int start = 0; start < 20; start++) {
                ValueCipher valueCipher = KEY.valueCipher("log"); // as after a start: nothing is remembered
                List<Future<List<ByteBuffer>>> choices = new ArrayList<>();
                for (int thread = 0; thread < 4; thread++) {
                    choices.add(threads.submit(() -> choices(valueCipher)));
                }
                for (Future<List<ByteBuffer>> chosen : choices) {
                    seen.addAll(chosen.get());
                    count += chosen.get().size();
                }
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(seen).hasSize(count);
    }

    private static List<ByteBuffer> choices(ValueCipher valueCipher) {
        List<ByteBuffer> choices = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            choices.add(
                    ByteBuffer.wrap(Arrays.copyOf(valueCipher.encrypt(new byte[1], ASSOCIATED_DATA), CHOICE_LENGTH)));
        }
        return choices;
    }

    @Test
    void shouldDrawANewSaltBeforeTooMuchIsEncryptedUnderOne() {
        ValueCipher valueCipher = KEY.valueCipher("log");
        byte[] first = valueCipher.encrypt(new byte[1], ASSOCIATED_DATA);
        valueCipher.addBlocksUsed(ValueCipher.BLOCKS_MAX - 2);
        byte[] last = valueCipher.encrypt(new byte[1], ASSOCIATED_DATA);
        byte[] next = valueCipher.encrypt(new byte[1], ASSOCIATED_DATA);
        assertThat(salt(last)).isEqualTo(salt(first));
        assertThat(salt(next)).isNotEqualTo(salt(first));
        for (byte[] encrypted : List.of(first, last, next)) {
            assertThat(open(valueCipher, encrypted)).isEqualTo(new byte[1]);
        }
    }

    private static byte[] salt(byte[] encrypted) {
        return Arrays.copyOfRange(encrypted, 5, 21);
    }

    @Test
    void shouldHashANameToTheSameOnEveryNodeAndToAnotherWithAnotherKey() {
        byte[] name = bytes("alice");
        byte[] hash = KEY.nameHash().of(name);
        assertThat(KEY.with(Aead.CHACHA).nameHash().of(name)).isEqualTo(hash);
        assertThat(KEY.nameHash().of(bytes("alicf"))).isNotEqualTo(hash);
        assertThat(DataKey.derive("another", "orders", Aead.AES, 1).nameHash().of(name))
                .isNotEqualTo(hash);
    }

    @Test
    void shouldShowNobodyWhatTheKeyIs() {
        assertThat(KEY).hasToString("DataKey[AES]");
    }
}

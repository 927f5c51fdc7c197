package io.stanchion.gateway.security;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The text form of NATS keys (https://github.com/nats-io/nkeys): a prefix, the key, and a little-endian CRC-16 of both, in base32 without
 * padding. A public key has a prefix of one byte and 56 digits, a seed two bytes and 58 digits.
 */
public final class NkeyCodec {
    public static final int KEY_BYTES = 32;

    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int DIGIT_BITS = 5;
    private static final int SEED_PREFIX = 0x90;
    private static final int CRC16_POLYNOMIAL = 0x1021;

    private NkeyCodec() {}

    /**
     * @param prefix the byte that says what the key is for
     * @param key of {@value #KEY_BYTES} bytes
     */
    public static String encode(int prefix, byte[] key) {
        return encode(new byte[] {(byte) prefix}, key);
    }

    /** The key; null if the text is malformed, or has another prefix or a wrong checksum. */
    static byte @Nullable [] decode(int prefix, String text) {
        return decode(new byte[] {(byte) prefix}, text);
    }

    /** @param prefix that of the public key */
    static String encodeSeed(int prefix, byte[] seed) {
        return encode(seedPrefix(prefix), seed);
    }

    /** As {@link #decode(int, String)}, for a seed. */
    static byte @Nullable [] decodeSeed(int prefix, String text) {
        return decode(seedPrefix(prefix), text);
    }

    /** The digit S, and then the first digit of the public key. */
    private static byte[] seedPrefix(int prefix) {
        return new byte[] {(byte) (SEED_PREFIX | prefix >>> DIGIT_BITS), (byte) (prefix << (Byte.SIZE - DIGIT_BITS))};
    }

    private static String encode(byte[] prefix, byte[] key) {
        ByteBuffer raw = ByteBuffer.allocate(rawBytes(prefix)).order(ByteOrder.LITTLE_ENDIAN);
        raw.put(prefix).put(key).putShort(crc16(raw.array()));
        return toBase32(raw.array());
    }

    private static byte @Nullable [] decode(byte[] prefix, String text) {
        int digits = (rawBytes(prefix) * Byte.SIZE + DIGIT_BITS - 1) / DIGIT_BITS;
        byte[] raw = text.length() == digits ? fromBase32(text) : null;
        if (raw == null || !Arrays.equals(raw, 0, prefix.length, prefix, 0, prefix.length)) {
            return null;
        }
        int keyEnd = prefix.length + KEY_BYTES;
        short checksum = ByteBuffer.wrap(raw).order(ByteOrder.LITTLE_ENDIAN).getShort(keyEnd);
        return checksum == crc16(raw) ? Arrays.copyOfRange(raw, prefix.length, keyEnd) : null;
    }

    private static int rawBytes(byte[] prefix) {
        return prefix.length + KEY_BYTES + Short.BYTES;
    }

    private static String toBase32(byte[] raw) {
        StringBuilder text = new StringBuilder();
        int bits = 0;
        int count = 0;
        for (byte next : raw) {
            bits = bits << Byte.SIZE | Byte.toUnsignedInt(next);
            count += Byte.SIZE;
            while (count >= DIGIT_BITS) {
                count -= DIGIT_BITS;
                text.append(ALPHABET.charAt((bits >>> count) & 0x1f));
            }
        }
        if (count > 0) {
            text.append(ALPHABET.charAt((bits << (DIGIT_BITS - count)) & 0x1f));
        }
        return text.toString();
    }

    private static byte @Nullable [] fromBase32(String text) {
        ByteBuffer raw = ByteBuffer.allocate(text.length() * DIGIT_BITS / Byte.SIZE);
        int bits = 0;
        int count = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = ALPHABET.indexOf(text.charAt(i));
            if (digit < 0) {
                return null;
            }
            bits = bits << DIGIT_BITS | digit;
            count += DIGIT_BITS;
            if (count >= Byte.SIZE) {
                count -= Byte.SIZE;
                raw.put((byte) (bits >>> count));
            }
        }
        return raw.array();
    }

    /** CRC-16/XMODEM of the prefix and the key. */
    private static short crc16(byte[] raw) {
        int crc = 0;
        for (int i = 0; i < raw.length - Short.BYTES; i++) {
            crc ^= Byte.toUnsignedInt(raw[i]) << Byte.SIZE;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ CRC16_POLYNOMIAL;
            }
        }
        return (short) crc;
    }
}

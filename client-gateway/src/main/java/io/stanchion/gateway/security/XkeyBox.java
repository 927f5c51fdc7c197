package io.stanchion.gateway.security;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.engines.Salsa20Engine;
import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.bouncycastle.util.Pack;
import org.jspecify.annotations.Nullable;

/**
 * Authenticated encryption between the owners of two xkeys: the {@code crypto_box} of NaCl, from the primitives of Bouncy Castle. A sealed
 * message is {@code xkv1}, a nonce, a Poly1305 tag, and the XSalsa20 ciphertext. Immutable.
 */
public final class XkeyBox {
    private static final byte[] VERSION = "xkv1".getBytes(StandardCharsets.US_ASCII);
    private static final int NONCE_BYTES = 24;
    private static final int TAG_BYTES = 16;
    private static final int TAG_START = VERSION.length + NONCE_BYTES;
    private static final int TEXT_START = TAG_START + TAG_BYTES;
    private static final int ROUNDS = 20;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] key;

    private XkeyBox(byte[] key) {
        this.key = key;
    }

    /** Null if the other key is not a usable public xkey. */
    public static @Nullable XkeyBox between(NkeyPair own, String otherKey) {
        byte[] other = NkeyCodec.decode(Nkey.Role.CURVE.prefix, otherKey);
        byte[] shared = new byte[NkeyCodec.KEY_BYTES];
        return other != null && X25519.calculateAgreement(own.seedBytes(), 0, other, 0, shared, 0)
                ? new XkeyBox(hsalsa20(shared))
                : null;
    }

    /** HSalsa20 with a zero input: eight words of the Salsa20 core, without its final addition of the state. */
    private static byte[] hsalsa20(byte[] shared) {
        int[] constants = Pack.littleEndianToInt("expand 32-byte k".getBytes(StandardCharsets.US_ASCII), 0, 4);
        int[] state = new int[16];
        for (int i = 0; i < constants.length; i++) {
            state[5 * i] = constants[i];
        }
        Pack.littleEndianToInt(shared, 0, state, 1, 4);
        Pack.littleEndianToInt(shared, 16, state, 11, 4);
        int[] mixed = new int[state.length];
        Salsa20Engine.salsaCore(ROUNDS, state, mixed);
        return Pack.intToLittleEndian(IntStream.of(0, 5, 10, 15, 6, 7, 8, 9)
                .map(i -> mixed[i] - state[i])
                .toArray());
    }

    public byte[] seal(byte[] plain) {
        byte[] sealed = Arrays.copyOf(VERSION, TEXT_START + plain.length);
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        System.arraycopy(nonce, 0, sealed, VERSION.length, NONCE_BYTES);
        Poly1305 mac = new Poly1305();
        newCipher(sealed, mac).processBytes(plain, 0, plain.length, sealed, TEXT_START);
        mac.update(sealed, TEXT_START, plain.length);
        mac.doFinal(sealed, TAG_START);
        return sealed;
    }

    /** Null unless one of the two owners has sealed exactly these bytes. */
    public byte @Nullable [] tryOpen(byte[] sealed) {
        if (sealed.length < TEXT_START || !Arrays.equals(sealed, 0, VERSION.length, VERSION, 0, VERSION.length)) {
            return null;
        }
        Poly1305 mac = new Poly1305();
        XSalsa20Engine cipher = newCipher(sealed, mac);
        byte[] plain = new byte[sealed.length - TEXT_START];
        byte[] tag = new byte[TAG_BYTES];
        mac.update(sealed, TEXT_START, plain.length);
        mac.doFinal(tag, 0);
        if (!MessageDigest.isEqual(tag, Arrays.copyOfRange(sealed, TAG_START, TEXT_START))) {
            return null;
        }
        cipher.processBytes(sealed, TEXT_START, plain.length, plain, 0);
        return plain;
    }

    /** Also initializes the MAC, whose key is the beginning of the key stream. */
    private XSalsa20Engine newCipher(byte[] sealed, Poly1305 mac) {
        XSalsa20Engine cipher = new XSalsa20Engine();
        cipher.init(true, new ParametersWithIV(new KeyParameter(key), sealed, VERSION.length, NONCE_BYTES));
        byte[] macKey = new byte[NkeyCodec.KEY_BYTES];
        cipher.processBytes(macKey, 0, macKey.length, macKey, 0);
        mac.init(new KeyParameter(macKey));
        return cipher;
    }
}

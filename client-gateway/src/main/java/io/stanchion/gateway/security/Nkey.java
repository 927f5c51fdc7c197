package io.stanchion.gateway.security;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * A public key: Ed25519, written as NATS writes it, in base32 with a prefix and a checksum. The prefix says what the key is for. A client proves
 * that it has the private key of its user by signing the nonce of INFO.
 */
public final class Nkey {
    private static final int SIGNATURE_BYTES = 64;
    private static final int NONCE_BYTES = 11;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The beginning of each Ed25519 public key in the format that Java reads (RFC 8410). */
    private static final byte[] X509_HEADER = {0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00};

    private final String text;
    private final PublicKey key;

    /** Whose key it is. */
    public enum Role {
        USER(0xA0),
        ACCOUNT(0x00),
        OPERATOR(0x70),
        SERVER(0x68),
        CLUSTER(0x10),
        /** An X25519 key, which encrypts and cannot sign. */
        CURVE(0xB8);

        final int prefix;

        Role(int prefix) {
            this.prefix = prefix;
        }
    }

    private Nkey(String text, PublicKey key) {
        this.text = text;
        this.key = key;
    }

    /** A nonce for one INFO. */
    public static String newNonce() {
        byte[] bytes = new byte[NONCE_BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Whether this is a public key for encryption. */
    public static boolean isXkey(String text) {
        return NkeyCodec.decode(Role.CURVE.prefix, text) != null;
    }

    /** Null if this is not the public key of a user. */
    public static @Nullable Nkey parse(String text) {
        return parse(Role.USER, text);
    }

    /** Null if this is not the public key of that role. */
    public static @Nullable Nkey parse(Role role, String text) {
        byte[] decoded = NkeyCodec.decode(role.prefix, text);
        if (decoded == null) {
            return null;
        }
        byte[] encoded = ByteBuffer.allocate(X509_HEADER.length + decoded.length)
                .put(X509_HEADER)
                .put(decoded)
                .array();
        try {
            return new Nkey(text, KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(encoded)));
        } catch (GeneralSecurityException e) {
            return null; // these 32 bytes are not a point of the curve
        }
    }

    /**
     * Whether this key's owner has signed the nonce. The signature is in base64, in the form for URLs or in the standard one. An empty nonce proves
     * nothing, because its signature is always the same and can be repeated.
     */
    public boolean hasSigned(String nonce, String signature) {
        return !nonce.isEmpty() && hasSigned(nonce.getBytes(StandardCharsets.US_ASCII), signature);
    }

    /** Whether this key's owner has signed this content. The signature is written as above. */
    public boolean hasSigned(byte[] content, String signature) {
        try {
            byte[] signed =
                    Base64.getUrlDecoder().decode(signature.replace('+', '-').replace('/', '_'));
            Signature verifier = Signature.getInstance("Ed25519");
            verifier.initVerify(key);
            verifier.update(content);
            return signed.length == SIGNATURE_BYTES
                    && verifier.verify(signed); // Java accepts zeros behind the signature
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return false;
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Nkey that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}

package io.stanchion.gateway.security;

import io.stanchion.gateway.security.Nkey.Role;
import java.util.Base64;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.X25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.jspecify.annotations.Nullable;

/** A private key of NATS, which is called a seed, with its public key. Immutable, and never printed. */
public final class NkeyPair {
    private final Role role;
    private final byte[] seed;

    /** @param seed {@value NkeyCodec#KEY_BYTES} random bytes */
    public NkeyPair(Role role, byte[] seed) {
        this.role = role;
        this.seed = seed.clone();
    }

    /** Null if the text is not a seed. */
    public static @Nullable NkeyPair parse(String text) {
        for (Role role : Role.values()) {
            byte[] seed = NkeyCodec.decodeSeed(role.prefix, text);
            if (seed != null) {
                return new NkeyPair(role, seed);
            }
        }
        return null;
    }

    public Role role() {
        return role;
    }

    /** The secret, in its text form. */
    public String seed() {
        return NkeyCodec.encodeSeed(role.prefix, seed);
    }

    byte[] seedBytes() {
        return seed.clone();
    }

    public String publicKey() {
        byte[] key = role == Role.CURVE
                ? new X25519PrivateKeyParameters(seed).generatePublicKey().getEncoded()
                : new Ed25519PrivateKeyParameters(seed).generatePublicKey().getEncoded();
        return NkeyCodec.encode(role.prefix, key);
    }

    /**
     * Returns the signature in base64 for URLs, without padding.
     *
     * @throws IllegalStateException for a curve key
     */
    public String sign(byte[] content) {
        if (role == Role.CURVE) {
            throw new IllegalStateException("a curve key cannot sign");
        }
        Ed25519Signer signer = new Ed25519Signer();
        signer.init(true, new Ed25519PrivateKeyParameters(seed));
        signer.update(content, 0, content.length);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(signer.generateSignature());
    }
}

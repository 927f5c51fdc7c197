package io.stanchion.gateway.security;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.util.Arrays;

/** A new Ed25519 key that never leaves this process. Unlike {@link NkeyPair}, it does not load Bouncy Castle, which would delay the start. */
public final class EphemeralKey {
    private static final String ALGORITHM = "Ed25519";

    private final PrivateKey privateKey;
    private final String publicKey;

    public EphemeralKey(Nkey.Role role) {
        KeyPair pair;
        try {
            pair = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
        byte[] encoded = pair.getPublic().getEncoded(); // RFC 8410: a header, and then the key
        this.privateKey = pair.getPrivate();
        this.publicKey = NkeyCodec.encode(
                role.prefix, Arrays.copyOfRange(encoded, encoded.length - NkeyCodec.KEY_BYTES, encoded.length));
    }

    public String publicKey() {
        return publicKey;
    }

    public byte[] sign(byte[] content) {
        try {
            Signature signer = Signature.getInstance(ALGORITHM);
            signer.initSign(privateKey);
            signer.update(content);
            return signer.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}

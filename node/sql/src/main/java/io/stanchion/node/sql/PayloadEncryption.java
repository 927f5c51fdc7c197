package io.stanchion.node.sql;

/**
 * Whether the payloads in a database are encrypted, in the format of nats-streaming-server.
 *
 * @param passphrase empty if they are not
 * @param isChaCha whether new payloads get ChaCha20-Poly1305 instead of AES-GCM. Each payload names its cipher
 */
public record PayloadEncryption(String passphrase, boolean isChaCha) {
    public static final PayloadEncryption NONE = new PayloadEncryption("", false);

    public boolean isOn() {
        return !passphrase.isEmpty();
    }

    @Override
    public String toString() {
        return "PayloadEncryption"; // the passphrase must not show up anywhere
    }
}

package io.stanchion.node.config;

import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.Encryption;

/**
 * Encryption at rest. The passphrase is used to derive the key, and is never shown.
 */
public final class EncryptionConfig {
    private final boolean isOn;
    private final Aead aead;
    private final String passphrase;
    private final String warning;

    /**
     * @param passphrase ignored unless {@code isOn}
     * @param warning for the administrator; empty if there is none
     */
    public EncryptionConfig(boolean isOn, Aead aead, String passphrase, String warning) {
        this.isOn = isOn;
        this.aead = aead;
        this.passphrase = passphrase;
        this.warning = warning;
    }

    /** Takes half a second if encryption is on. */
    public Encryption derive(String clusterId) {
        return isOn ? Encryption.with(DataKey.derive(passphrase, clusterId, aead)) : Encryption.off();
    }

    public boolean isOn() {
        return isOn;
    }

    /** For the payloads in an SQL database, which are encrypted as nats-streaming-server does it; empty if encryption is off. */
    public String passphrase() {
        return isOn ? passphrase : "";
    }

    public Aead aead() {
        return aead;
    }

    /** A warning for the administrator; empty if there is none. */
    public String warning() {
        return warning;
    }

    @Override
    public String toString() {
        return "EncryptionConfig[" + (isOn ? aead : "off") + "]";
    }
}

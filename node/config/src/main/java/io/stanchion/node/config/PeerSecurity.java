package io.stanchion.node.config;

import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.gateway.security.tls.SharedSecretTls;
import io.stanchion.gateway.security.tls.TlsIdentity;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.node.config.type.Secret;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** How the nodes of a cluster authenticate each other: with certificates, with a shared secret, with both, or not at all. */
public final class PeerSecurity {
    /** For nodes that listen only on loopback. */
    public static final PeerSecurity NONE = new PeerSecurity("", Secret.NONE, false, null);

    private final String clusterId;
    private final Secret secret;
    private final boolean isRandom;
    private final TlsIdentity.@Nullable Files certificates;

    /** @param certificates null if only the secret is used */
    public PeerSecurity(String clusterId, Secret secret, TlsIdentity.@Nullable Files certificates) {
        this(clusterId, secret, false, certificates);
    }

    private PeerSecurity(String clusterId, Secret secret, boolean isRandom, TlsIdentity.@Nullable Files certificates) {
        this.clusterId = clusterId;
        this.secret = secret;
        this.isRandom = isRandom;
        this.certificates = certificates;
    }

    /** For a randomly generated secret, as opposed to one chosen by an administrator. */
    public static PeerSecurity ofRandomSecret(String clusterId, String secret) {
        return new PeerSecurity(clusterId, new Secret(secret), true, null);
    }

    public boolean isOn() {
        return certificates != null || !secret.isEmpty();
    }

    /**
     * Reads the certificates, or derives a key from the secret, which takes a quarter of a second for a secret chosen by an administrator.
     * Empty without authentication.
     *
     * @throws IOException with one line that names the setting
     */
    public Optional<TlsIdentity> identity() throws IOException {
        if (isOn() && !isRandom) { // a random secret is for a few short connections on this machine
            NativeCryptography.begin();
        }
        if (certificates != null) {
            return Optional.of(TlsIdentity.of(certificates, secret.value(), clusterId));
        }
        if (secret.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                isRandom
                        ? SharedSecretTls.identityOfRandom(secret.value(), clusterId)
                        : SharedSecretTls.identity(secret.value(), clusterId));
    }

    /** The names of the PEM files; none with a secret. */
    public List<String> files() {
        return certificates == null
                ? List.of()
                : List.of(
                        certificates.certificate().file(),
                        certificates.key().file(),
                        certificates.authority().file());
    }

    /** For {@link NodeContact}. */
    void writeTo(DataOutput out) throws IOException {
        out.writeUTF(clusterId);
        out.writeUTF(secret.value());
        out.writeBoolean(isRandom);
        out.writeBoolean(certificates != null);
        if (certificates != null) {
            for (Named named : List.of(certificates.certificate(), certificates.key(), certificates.authority())) {
                out.writeUTF(named.setting());
                out.writeUTF(new File(named.file()).getAbsolutePath());
            }
        }
    }

    static PeerSecurity readFrom(DataInput in) throws IOException {
        return new PeerSecurity(
                in.readUTF(),
                new Secret(in.readUTF()),
                in.readBoolean(),
                in.readBoolean() ? new TlsIdentity.Files(readNamed(in), readNamed(in), readNamed(in)) : null);
    }

    private static Named readNamed(DataInput in) throws IOException {
        return new Named(in.readUTF(), in.readUTF());
    }

    @Override
    public String toString() {
        return "PeerSecurity[" + (certificates == null ? secret : "TLS") + "]";
    }
}

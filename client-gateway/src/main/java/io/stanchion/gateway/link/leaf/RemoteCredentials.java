package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.NkeyPair;
import io.stanchion.gateway.security.jwt.Jwt;
import io.stanchion.gateway.security.tls.TlsErrors;
import io.stanchion.gateway.wire.Credentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The key with which this node logs in to a hub, and the JWT of that key. Immutable, and never printed. */
public final class RemoteCredentials {
    private static final RemoteCredentials NONE = new RemoteCredentials(null, "");

    private final @Nullable NkeyPair key;
    private final String jwt;

    private RemoteCredentials(@Nullable NkeyPair key, String jwt) {
        this.key = key;
        this.jwt = jwt;
    }

    /**
     * Blocks while it reads the credentials file of the remote.
     *
     * @throws IOException with one line that names the setting
     */
    public static RemoteCredentials read(LeafRemoteConfig remote) throws IOException {
        if (!remote.credentialsFile().isEmpty()) {
            return readFile(remote.credentialsFile());
        }
        if (remote.nkeySeed().isEmpty()) {
            return NONE;
        }
        NkeyPair key = findUserKey(remote.nkeySeed());
        if (key == null) {
            throw new IOException("leafnodes.remotes.nkey of " + remote + " is not the seed of a user, SU...");
        }
        return new RemoteCredentials(key, "");
    }

    private static RemoteCredentials readFile(String file) throws IOException {
        String text;
        try {
            text = Files.readString(Path.of(file));
        } catch (IOException | InvalidPathException e) {
            throw new IOException("leafnodes.remotes.credentials: cannot read " + file + ": " + TlsErrors.of(e), e);
        }
        String jwt = Jwt.inText(text);
        NkeyPair key = findUserKey(text);
        if (jwt == null || key == null) {
            throw new IOException(
                    "leafnodes.remotes.credentials: " + file + " does not contain the JWT and the seed of a user");
        }
        return new RemoteCredentials(key, jwt);
    }

    private static @Nullable NkeyPair findUserKey(String text) {
        return text.lines()
                .map(line -> NkeyPair.parse(line.strip()))
                .filter(Objects::nonNull)
                .filter(key -> key.role() == Nkey.Role.USER)
                .findFirst()
                .orElse(null);
    }

    /** The fields of CONNECT that prove the key. */
    Credentials sign(String nonce) {
        if (key == null) {
            return Credentials.NONE;
        }
        String signature = key.sign(nonce.getBytes(StandardCharsets.UTF_8));
        return new Credentials("", "", "", jwt.isEmpty() ? key.publicKey() : "", signature, jwt);
    }
}

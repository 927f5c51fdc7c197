package io.stanchion.node.cli.process;

import io.stanchion.platform.OsUsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The users whose files may tell a command where its node is. Any user can write a file that looks like an endpoint file. */
public final class TrustedFileOwners {
    private final Set<UserPrincipal> users = new HashSet<>();

    private TrustedFileOwners() {}

    /** Root and the user of this process. */
    static TrustedFileOwners ofNode() {
        TrustedFileOwners trusted = new TrustedFileOwners();
        trusted.users.addAll(OsUsers.administrators());
        trusted.users.addAll(OsUsers.current());
        return trusted;
    }

    /** Root, the user of this process, the user of the service, and the owner of the configuration file if one is named. */
    public static TrustedFileOwners ofCommand(@Nullable String configFile) {
        TrustedFileOwners trusted = ofNode();
        OsUsers.service().ifPresent(trusted.users::add);
        if (configFile != null) {
            ownerOf(Path.of(configFile)).ifPresent(trusted.users::add);
        }
        return trusted;
    }

    /** Whether a trusted user owns this file. For a symbolic link, the owner of the link counts. */
    public boolean owns(Path file) {
        return ownerOf(file, LinkOption.NOFOLLOW_LINKS).filter(users::contains).isPresent();
    }

    private static Optional<UserPrincipal> ownerOf(Path file, LinkOption... options) {
        try {
            return Optional.of(Files.getOwner(file, options));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}

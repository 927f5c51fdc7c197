package io.stanchion.platform;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Users of this machine, as owners of files. A user who cannot be looked up is left out. Thread-safe. */
public final class OsUsers {
    private static final Path HERE = Path.of("");

    private OsUsers() {}

    /** Root; on Windows, the system and the group of administrators. */
    public static Set<UserPrincipal> administrators() {
        return Platform.isWindows(HERE)
                ? WindowsAcl.administrators(FileSystems.getDefault())
                : named("root").map(Set::of).orElse(Set.of());
    }

    /** The user of this process. In a container or a Windows service, that user often has no name, so the owner of a file counts too. */
    public static Set<UserPrincipal> current() {
        Set<UserPrincipal> users = new HashSet<>();
        named(System.getProperty("user.name")).ifPresent(users::add);
        ownerOfNewFiles().ifPresent(users::add);
        return users;
    }

    /** The user of the systemd unit, or the virtual account of the Windows service. */
    public static Optional<UserPrincipal> service() {
        return named(Platform.isWindows(HERE) ? "NT SERVICE\\stanchion" : "stanchion");
    }

    private static Optional<UserPrincipal> ownerOfNewFiles() {
        try {
            if (!Platform.isWindows(HERE)) {
                return Optional.of(Files.getOwner(Path.of("/proc/self")));
            }
            Path probe = Files.createTempFile("stanchion-", null);
            try {
                return Optional.of(Files.getOwner(probe));
            } finally {
                Files.delete(probe);
            }
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Optional<UserPrincipal> named(String name) {
        try {
            return Optional.of(
                    FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(name));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}

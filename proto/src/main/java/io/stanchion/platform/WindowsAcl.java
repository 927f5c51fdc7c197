package io.stanchion.platform;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The counterpart of an owner-only mode on Windows: an access control list with only the owner and the administrators. */
final class WindowsAcl {
    private WindowsAcl() {}

    /** Their names depend on the language, and Java cannot look up a SID. So they are found by their full control over ProgramData. */
    static Set<UserPrincipal> administrators(FileSystem files) {
        Path programData = files.getPath(System.getenv().getOrDefault("ProgramData", "C:\\ProgramData"));
        try {
            return grants(programData)
                    .filter(entry -> entry.permissions().contains(AclEntryPermission.WRITE_ACL))
                    .filter(entry -> !entry.flags().contains(AclEntryFlag.INHERIT_ONLY))
                    .map(AclEntry::principal)
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            return Set.of();
        }
    }

    /** Replaces the list, which new files in a directory inherit. Does nothing on a volume without such lists, such as FAT. */
    static void restrict(Path path) throws IOException {
        if (!Files.getFileStore(path).supportsFileAttributeView(AclFileAttributeView.class)) {
            return;
        }
        Set<AclEntryFlag> flags =
                Files.isDirectory(path) ? Set.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT) : Set.of();
        view(path)
                .setAcl(privileged(path).stream()
                        .map(user -> AclEntry.newBuilder()
                                .setType(AclEntryType.ALLOW)
                                .setPrincipal(user)
                                .setPermissions(EnumSet.allOf(AclEntryPermission.class))
                                .setFlags(flags)
                                .build())
                        .toList());
    }

    static boolean isRestricted(Path path) throws IOException {
        return grants(path).map(AclEntry::principal).allMatch(privileged(path)::contains);
    }

    private static Set<UserPrincipal> privileged(Path path) throws IOException {
        Set<UserPrincipal> users = new HashSet<>(administrators(path.getFileSystem()));
        users.add(view(path).getOwner());
        return users;
    }

    private static Stream<AclEntry> grants(Path path) throws IOException {
        return view(path).getAcl().stream().filter(entry -> entry.type() == AclEntryType.ALLOW);
    }

    private static AclFileAttributeView view(Path path) {
        return Files.getFileAttributeView(path, AclFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }
}

package io.stanchion.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** What the operating system offers, and where. Thread-safe. */
public final class Platform {
    private static final boolean IS_WINDOWS = isWindows(Path.of(""));
    private static final String RESIDENT = "VmRSS:";
    private static final int KIB = 1024;

    private Platform() {}

    /** Whether the file system of this path follows the rules of Windows. */
    static boolean isWindows(Path path) {
        return path.getFileSystem().getSeparator().equals("\\");
    }

    /** Whether processes can send each other signals. On Windows only the console sends any: INT for Ctrl+C, and TERM when it closes. */
    public static boolean hasSignals() {
        return !IS_WINDOWS;
    }

    /** A directory in memory that all users can write to. It may not exist. */
    public static Optional<Path> sharedMemory() {
        return IS_WINDOWS ? Optional.empty() : Optional.of(Path.of("/dev/shm"));
    }

    /**
     * Directories for the runtime files of this process, in order of preference: that of the service, those in memory, and those for
     * temporary files. They may not exist.
     */
    public static List<Path> runtimeDirectories() {
        String home = System.getProperty("stanchion.home");
        String temporary = System.getProperty("java.io.tmpdir");
        Stream<String> names = IS_WINDOWS
                ? Stream.of(home == null ? null : home + "\\run", temporary)
                : Stream.of("/run/stanchion", System.getenv("XDG_RUNTIME_DIR"), "/dev/shm", "/tmp", temporary);
        return names.filter(Objects::nonNull)
                .map(Path::of)
                .filter(Path::isAbsolute)
                .toList();
    }

    /** The directory that holds a runtime directory for each user who is logged in. It may not exist. */
    public static Optional<Path> userRuntimeRoot() {
        return IS_WINDOWS ? Optional.empty() : Optional.of(Path.of("/run/user"));
    }

    /** A text that changes whenever the machine starts. Only Linux has one. */
    public static Optional<String> bootId() {
        return kernelValue("random/boot_id");
    }

    /** The name of this machine, without a DNS lookup. Only Linux reports it so. */
    public static Optional<String> hostName() {
        return kernelValue("hostname");
    }

    private static Optional<String> kernelValue(String name) {
        try {
            return Files.readAllLines(Path.of("/proc/sys/kernel", name)).stream()
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The sockets at which a local syslog daemon may listen. They may not exist. */
    public static List<String> syslogSockets() {
        return List.of("/dev/log", "/var/run/syslog", "/var/run/log");
    }

    /** The resident memory of this process in bytes. Only Linux reports it. */
    public static OptionalLong residentBytes() {
        if (IS_WINDOWS) {
            return OptionalLong.empty();
        }
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith(RESIDENT))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * KIB)
                    .findFirst();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    /** A new SHA-256 digest, which every Java platform must provide. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no SHA-256", e);
        }
    }
}

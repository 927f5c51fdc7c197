package io.stanchion.testkit.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32;

/** Names the sources of a checkout: the commit, and a checksum of the uncommitted changes if there are any. */
public final class Revision {
    private static final String CHANGED = "-changed-";
    private static final int COMMIT_DIGITS = 12;

    /** This page is generated from the results, and has no effect on them. */
    private static final String WITHOUT_REPORT = ":(exclude)chaos-tests/FAULTS.md";

    private Revision() {}

    /** For example {@code 310bae0e51c2}, or {@code 310bae0e51c2-changed-9c1f03aa}. Files that git ignores do not count. */
    public static String of(Path checkout) {
        try {
            String commit = git(checkout, "rev-parse", "HEAD").substring(0, COMMIT_DIGITS);
            String changes = git(checkout, "diff", "HEAD", "--binary", "--no-ext-diff", "--", ".", WITHOUT_REPORT);
            String untracked = git(checkout, "ls-files", "-z", "--others", "--exclude-standard");
            if (changes.isEmpty() && untracked.isEmpty()) {
                return commit;
            }
            CRC32 checksum = new CRC32();
            checksum.update((changes + untracked).getBytes(UTF_8));
            for (String name : untracked.split("\0", -1)) {
                if (Files.isRegularFile(checkout.resolve(name))) {
                    checksum.update(Files.readAllBytes(checkout.resolve(name)));
                }
            }
            return commit + CHANGED + Long.toHexString(checksum.getValue());
        } catch (IOException e) {
            throw new UncheckedIOException("the soak needs git and a checkout: " + e.getMessage(), e);
        }
    }

    /** For example "commit 310bae0e51c2". */
    public static String describe(String revision) {
        int changed = revision.indexOf(CHANGED);
        return changed < 0 ? "commit " + revision : "uncommitted changes to " + revision.substring(0, changed);
    }

    private static String git(Path checkout, String... arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder("git").directory(checkout.toFile());
        command.command().addAll(List.of(arguments));
        Process git = command.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        String output = new String(git.getInputStream().readAllBytes(), UTF_8);
        if (git.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command.command()) + " failed in " + checkout);
        }
        return output;
    }
}

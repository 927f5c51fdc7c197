package io.stanchion.node.cli.command;

import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Records a training run in a second JVM: as a class data sharing archive, or as an AOT cache from Java 25 on. */
final class JvmStartupCacheBuilder {
    /** By name, because it runs the whole program, of which this command is a part. */
    private static final String MAIN_CLASS = "io.stanchion.node.cli.StartupCacheTrainingRun";

    private static final boolean HAS_PROFILES = Runtime.version().feature() >= 25;

    /** Few messages load all classes. But a method gets a profile for C2 only after about 5000 calls. */
    private static final int MESSAGES = HAS_PROFILES ? 6000 : 300;

    private JvmStartupCacheBuilder() {}

    /** Creates or replaces the file atomically. The cache is valid for the options and the class path of this JVM. */
    static void create(Path file) throws IOException, InterruptedException {
        Path work =
                createWorkDirectory(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        try {
            Path recorded = work.resolve("archive");
            Process training = new ProcessBuilder(command(work, recorded))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(training.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (training.waitFor() != 0 || !Files.exists(recorded)) {
                throw new IOException("the training run failed:\n" + output.strip());
            }
            FileOperations.rename(recorded, file);
        } finally {
            Directories.delete(work);
        }
    }

    private static Path createWorkDirectory(Path parent) throws IOException {
        try {
            return Files.createTempDirectory(Files.createDirectories(parent), "training");
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied; run this as the owner of the installation", e);
        }
    }

    private static List<String> command(Path work, Path recorded) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        String option = HAS_PROFILES ? "-XX:AOTCacheOutput=" : "-XX:ArchiveClassesAtExit=";
        Collections.addAll(command, "-Xms64m", "-Xmx384m", "-Xlog:disable", "-Xlog:all=off");
        Collections.addAll(command, option + recorded, "-XX:ErrorFile=" + work.resolve("crash"));
        Collections.addAll(command, "-cp", System.getProperty("java.class.path"));
        Collections.addAll(command, MAIN_CLASS, work.toString(), Integer.toString(MESSAGES));
        return command;
    }
}

package io.stanchion.node.cli.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code stanchion prepare}. The launcher starts it with the JVM options of a node. */
@Command(
        name = "prepare",
        description = {
            "Records a startup cache, which halves the start time of nodes and commands.",
            "It runs a temporary cluster for a few minutes. Run it after you install or upgrade Stanchion or Java."
        },
        mixinStandardHelpOptions = true)
final class PrepareCommand extends BaseCommand implements Callable<Integer> {
    /** Set by the launcher to the file that it looks for at each start; empty if caches are turned off. */
    private static final String FILE_PROPERTY = "stanchion.cache.file";

    @Override
    public Integer call() throws InterruptedException {
        CommandLine command = commandLine();
        String file = System.getProperty(FILE_PROPERTY, "");
        if (file.isEmpty()) {
            command.getErr().println("stanchion: STANCHION_CACHE is off, so nodes would not use a startup cache");
            return CommandLine.ExitCode.SOFTWARE;
        }
        try {
            JvmStartupCacheBuilder.create(Path.of(file));
        } catch (IOException e) {
            command.getErr().println("stanchion: could not create " + file + ": " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
        command.getOut().println("nodes of this installation start with " + file);
        return CommandLine.ExitCode.OK;
    }
}

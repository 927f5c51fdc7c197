package io.stanchion.node.cli.command;

import io.stanchion.node.config.ProgramName;
import picocli.CommandLine.Command;

/** {@code stanchion version}. */
@Command(name = "version", description = "Shows the version.", mixinStandardHelpOptions = true)
final class VersionCommand extends BaseCommand implements Runnable {
    @Override
    public void run() {
        out().println(ProgramName.STANCHION.versions());
    }
}

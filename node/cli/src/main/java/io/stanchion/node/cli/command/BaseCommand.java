package io.stanchion.node.cli.command;

import java.io.PrintWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Gives a command its picocli model, its output streams and its usage errors. */
abstract class BaseCommand {
    static final int STATUS_REFUSED = 1;

    @Spec
    private @Nullable CommandSpec spec;

    final CommandSpec spec() {
        return Objects.requireNonNull(spec);
    }

    final CommandLine commandLine() {
        return spec().commandLine();
    }

    final PrintWriter out() {
        return commandLine().getOut();
    }

    final PrintWriter err() {
        return commandLine().getErr();
    }

    final ParameterException usage(String problem) {
        return UsageErrors.error(commandLine(), problem);
    }
}

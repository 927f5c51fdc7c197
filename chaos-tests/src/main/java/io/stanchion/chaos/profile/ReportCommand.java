package io.stanchion.chaos.profile;

import io.stanchion.testkit.run.Revision;
import io.stanchion.testkit.run.Shard;
import io.stanchion.testkit.run.SoakRecords;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stanchion chaos report}. */
@Command(
        name = "report",
        description = "Prints the results of the soak. The exit status is 1 if a case has failed or is missing.",
        mixinStandardHelpOptions = true)
final class ReportCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "REVISION",
            description =
                    "A name in the directory of the records (default: that of the checkout in the working directory).")
    private String revision = "";

    @Option(names = "--records", paramLabel = "DIR", description = "Where the records are (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("soak-results");

    @Option(names = "--shard", paramLabel = "I/N", description = "Expects only the cases of this shard.")
    private String shard = Shard.WHOLE.toString();

    @Override
    public Integer call() {
        CommandLine commandLine = Objects.requireNonNull(spec).commandLine();
        try {
            String name = revision.isEmpty() ? Revision.of(Path.of("").toAbsolutePath()) : revision;
            SoakReport report = new SoakReport(new SoakRecords(directory.resolve(name)), Shard.parse(shard));
            PrintWriter out = commandLine.getOut();
            report.lines().forEach(out::println);
            out.flush();
            return report.passed() ? 0 : 1;
        } catch (IllegalArgumentException | UncheckedIOException e) {
            commandLine.getErr().println("stanchion chaos report: " + e.getMessage());
            return Chaos.NOT_TRIED;
        }
    }
}

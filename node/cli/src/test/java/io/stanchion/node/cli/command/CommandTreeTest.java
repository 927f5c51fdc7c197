package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.ProgramName;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The commands of an installation without add-ons. */
class CommandTreeTest {
    @Test
    void shouldListNestedCommands() {
        assertThat(run(0, "help")).contains("stanchion channels", "stanchion cluster status", "stanchion demo");
    }

    @Test
    void shouldExplainACommand() {
        assertThat(run(0, "help", "cluster", "status")).contains("Usage: stanchion cluster status", "--json");
        assertThat(run(0, "help", "peek")).contains("Usage: stanchion peek", "--peer");
        assertThat(run(0, "help", "restore")).doesNotContain("--peer");
    }

    @Test
    void shouldListTheCommandsWhenOneIsUnknown() {
        assertThat(run(2, "xyz")).contains("there is no command \"xyz\"", "stanchion cluster status");
        assertThat(run(2, "help", "cluster", "x")).contains("there is no command \"cluster x\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            chanels                        | "stanchion channels"
            status                         | "stanchion cluster status"
            cluster stauts                 | "stanchion cluster status"
            cluster --peer a:1 remoev b    | "stanchion cluster remove"
            help cluster stauts            | "stanchion cluster status"
            backup lsit directory          | "stanchion backup list"
            channels --jsno                | --json
            channels -json                 | --json
            cluster status --pere=a:1      | --peer
            cluster remove --dryrun        | --dry-run
            purge --conf file orders       | --config
            """)
    void shouldSuggestWhatWasMeant(String line, String meant) {
        assertThat(run(2, line.split(" ", -1))).contains("; did you mean " + meant + "?");
    }

    @Test
    void shouldSuggestNothingFarFetched() {
        assertThat(run(2, "channels", "--pepperoni")).doesNotContain("did you mean", "--peer");
    }

    @Test
    void shouldPassInheritedOptionsToACommand() {
        assertThat(run(2, "channels", "--peer", "no-port")).contains("no-port", "\"stanchion channels --help\"");
    }

    @Test
    void shouldCompleteCommandsAndOptions() {
        assertThat(run(0, "completion")).contains("complete -F _complete_stanchion", "check-upgrade", "--peer");
    }

    @Test
    void shouldCompleteTheArgumentsOfHelp() {
        assertThat(run(0, "completion"))
                .containsPattern("_picocli_stanchion_help\\(\\) \\{[^@]*local commands=\"[^\"]* cluster ")
                .containsPattern("_picocli_stanchion_help_cluster\\(\\) \\{[^@]*local commands=\"[^\"]*status");
    }

    @Test
    void shouldSayHowToInstallAMissingAddOn() {
        assertThat(run(1, "demo", "--help")).contains("\"demo\" is in an archive of its own; add it");
        assertThat(run(1, "bench", "workload", "fill"))
                .contains("mvn -DskipTests package", "stanchion-" + ProgramName.VERSION + "-tests.tar.gz");
    }

    private static String run(int status, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        CommandLine root = CommandTree.create(List.of()).setOut(writer).setErr(writer);
        assertThat(CommandTree.execute(root, arguments)).as(output::toString).isEqualTo(status);
        return output.toString();
    }
}

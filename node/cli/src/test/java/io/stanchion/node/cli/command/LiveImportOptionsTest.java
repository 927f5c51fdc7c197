package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class LiveImportOptionsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "nats://ann:hunter2@127.0.0.1:1",
                "--form=nats://ann:hunter2@127.0.0.1:1",
                "--from nats://hunter2,more@127.0.0.1:1",
                "--from http://ann:hunter2@127.0.0.1:1",
                "--from nats://127.0.0.1:1 --monitor http://ann:hunter2@127.0.0.1:1",
                "--from nats://ann:hunter2@127.0.0.1:1 --check --finish"
            })
    void shouldRefuseAWrongCommandLineWithoutShowingItsLogin(String line) {
        StringWriter err = new StringWriter();

        int status = CommandTree.create().setErr(new PrintWriter(err)).execute(("import " + line).split(" ", -1));

        assertThat(err.toString()).doesNotContain("hunter2");
        assertThat(status).as(err.toString()).isEqualTo(CommandLine.ExitCode.USAGE);
    }
}

package io.stanchion.systemtests.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@InSuite(Suite.PACKAGING)
class WorkflowsIT {
    @Test
    void shouldPassActionlint() throws Exception {
        ProcessBuilder actionlint = ExternalProgram.ACTIONLINT.command();
        try (Stream<Path> workflows = Files.list(Documents.ROOT.resolve(".github/workflows"))) {
            workflows.map(Path::toString).forEach(actionlint.command()::add);
        }
        assertThat(ChildProcess.run(actionlint)).isEmpty();
    }
}

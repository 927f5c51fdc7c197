package io.stanchion.node.monitor;

import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The alerts in {@code deploy/monitoring}, on a machine that has Prometheus' own tool for such tests. */
@InSuite(Suite.OPERATIONS)
class AlertsIT {
    private static final Path TESTS = Documents.ROOT.resolve("node/management/src/test/resources/alerts-test.yml");

    @Test
    void shouldRaiseTheAlertsThatTheseCasesExpect() throws Exception {
        ChildProcess.run(ExternalProgram.PROMTOOL.command("test", "rules", TESTS.toString()));
    }
}

package io.stanchion.chaos.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.NodeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoundFailureTest {
    @Test
    void shouldNotTakeAFaultThatCouldNotBeDoneForSomethingThatANodeDid() {
        assertThat(checkerOf(() -> {
                    throw new IOException("no such file");
                }))
                .isEqualTo("fault");
        assertThat(checkerOf(() -> {
                    throw new ClusterException("mount: no such device");
                }))
                .isEqualTo("fault");
    }

    @Test
    void shouldReportWhatANodeDidDuringAFault() {
        assertThat(checkerOf(() -> {
                    throw new NodeException("node b ended while it started");
                }))
                .isEqualTo("node");
    }

    @Test
    void shouldNotBlameAFaultForWhatHappenedAtAnotherTime() {
        assertThat(RoundFailure.finding(new ClusterException("client-0 did not say ready"))
                        .checker())
                .isEqualTo("cluster");
    }

    @Test
    void shouldLetItselfBeInterrupted() {
        assertThatThrownBy(() -> RoundFailure.injectFault("kill-leader", () -> {
                    throw new InterruptedException();
                }))
                .isInstanceOf(InterruptedException.class);
    }

    @Test
    void shouldReportAnInternalErrorThatANodeHasSurvived(@TempDir Path directory) throws IOException {
        Path log = Files.write(directory.resolve("node-a.log"), new byte[] {(byte) 0xc3, '\n'});
        assertThat(RoundFailure.internalErrorIn("a", log)).isEmpty();

        Files.writeString(log, "[ERR] internal error: x\n[INF] Server is ready\n", StandardOpenOption.APPEND);

        assertThat(RoundFailure.internalErrorIn("a", log))
                .contains(new Finding("node", "node a has logged: [ERR] internal error: x", List.of()));
    }

    private static String checkerOf(RoundFailure.FaultInjection faultInjection) {
        return RoundFailure.finding(catchThrowableOfType(
                        ClusterException.class, () -> RoundFailure.injectFault("kill-leader", faultInjection)))
                .checker();
    }
}

package io.stanchion.node.cli.process;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.config.NodeContact;
import io.stanchion.node.config.Program;
import io.stanchion.node.config.loader.ConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignalFilesTest {
    @Test
    void shouldDeliverEachSignalOnceAndWithdrawOneThatNobodyReceives(@TempDir Path temp) throws Exception {
        Path config = Files.writeString(temp.resolve("node.conf"), "streaming { dir: data }");
        List<String> received = new CopyOnWriteArrayList<>();
        try (EndpointFile endpointFile = new EndpointFile();
                SignalFiles signals = new SignalFiles(endpointFile)) {
            signals.on("HUP", () -> received.add("reload"));
            signals.on("TERM", () -> received.add("stop"));
            endpointFile.publish(
                    NodeContact.of(new ConfigLoader(Program.STANCHION).loadAny(config.toString())), List.of());
            RuntimeDirectory directory = endpointFile.directory().orElseThrow();

            for (String signal : List.of("HUP", "HUP", "TERM")) {
                SignalFiles.send(directory, signal, TIMEOUT);
            }
            await().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrder("reload", "reload", "stop"));

            assertThatThrownBy(() -> SignalFiles.send(directory, "USR1", Duration.ZERO))
                    .hasMessageContaining("does not respond");
            assertThat(directory.signalFile("USR1")).doesNotExist();
        }
    }
}

package io.stanchion.node.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.stanchion.node.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SignalSenderTest {
    @ParameterizedTest
    @CsvSource({"MAIN, true", "-Xmx1g MAIN -p 4222, true", "MAIN subscribe orders, false", "-jar other.jar, false"})
    void shouldTellAServerFromACommand(String line, boolean isServer) {
        List<String> arguments =
                List.of(line.replace("MAIN", Main.class.getName()).split(" "));

        assertThat(SignalSender.isServer(arguments, Main.class)).isEqualTo(isServer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "-4711"})
    void shouldRefuseANumberThatWouldSignalManyProcesses(String number, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("server.pid"), number);

        assertThatIOException().isThrownBy(() -> SignalSender.readPid(number));
        assertThatIOException()
                .isThrownBy(() -> SignalSender.readPid(file.toString()))
                .withMessageContaining("server.pid");
    }
}

package io.stanchion.node.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stanchion.node.config.NodeConfig.LogFile;
import io.stanchion.node.config.NodeConfig.LogTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonLogLayoutTest {
    private final JsonLogLayout layout = new JsonLogLayout(LogTime.LOCAL);

    @Test
    void shouldWriteTheDocumentedFields() throws IOException {
        JsonNode line = parse(layout.toSerializable(failure("failed")));

        assertThat(line.fieldNames())
                .toIterable()
                .containsExactly("time", "level", "message", "logger", "thread", "stack_trace", "pid");
        assertThat(line.get("time").asText()).isEqualTo("1970-01-01T00:00:01.234000Z");
        assertThat(line.get("pid").longValue())
                .isEqualTo(ProcessHandle.current().pid());
    }

    @Test
    void shouldLeaveOutWhatIsAbsent() throws IOException {
        String line = new JsonLogLayout(LogTime.NONE).toSerializable(NodeLogLayout.notice(Level.INFO, "a"));

        assertThat(parse(line).fieldNames()).toIterable().doesNotContain("time", "stack_trace");
    }

    @Test
    void shouldKeepTheTextOfAClientInsideItsField() throws IOException {
        String hostile = "\"}\r\n{\"level\":\"FATAL\"} \\ \0\033[2J\177\205\233\u2028 größe ${java:version} {} %n";

        JsonNode line = parse(layout.toSerializable(failure(hostile)));

        assertThat(line.get("message").asText()).isEqualTo(hostile);
        assertThat(line.get("stack_trace").asText()).contains(hostile, "Caused by: ");
    }

    @Test
    void shouldShortenFieldsAndNotTheLine() throws IOException {
        LogEvent huge = failure("\1".repeat(100_000));

        assertThat(parse(layout.toSerializable(huge)).get("message").asText())
                .hasSize(16_385)
                .endsWith("…");
        assertThat(layout.syslogText(huge).getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(7_500);
        assertThat(parse(layout.syslogText(huge)).has("stack_trace")).isTrue();
    }

    @Test
    void shouldReportARotationInJson(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("server.log");
        LogFileAppender appender = new LogFileAppender(new LogFile(file.toString(), 1, 0), layout);
        appender.append(failure("fills the file"));
        appender.stop();

        JsonNode line = parse(Files.readString(file));
        assertThat(line.get("message").asText()).startsWith("Rotated log");
        assertThat(Instant.parse(line.get("time").asText())).isAfter("2020-01-01T00:00:00Z");
    }

    private static LogEvent failure(String text) {
        return Log4jLogEvent.newBuilder()
                .setLoggerName("io.stanchion")
                .setTimeMillis(1234)
                .setLevel(Level.ERROR)
                .setMessage(new SimpleMessage(text))
                .setThrown(new IOException(text, new IllegalStateException()))
                .build();
    }

    private static JsonNode parse(String line) throws IOException {
        assertThat(line).matches("[^\\p{Cc}\\p{Zl}]*\n");
        return new ObjectMapper().readTree(line);
    }
}

package io.stanchion.node.cli.logging;

import io.stanchion.node.config.NodeConfig.LogTime;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.ArrayBlockingQueue;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.NullConfiguration;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.layout.template.json.JsonTemplateLayout;
import org.apache.logging.log4j.layout.template.json.util.QueueingRecyclerFactory;
import org.apache.logging.log4j.message.SimpleMessage;

/** Formats an event, with its stack trace, as one JSON object on one line. */
final class JsonLogLayout extends NodeLogLayout {
    private static final String TIME = """
            "time": {"$resolver": "timestamp", "pattern": {"format": "yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", "timeZone": "UTC", "locale": "en_US"}},
            """;

    private static final String FIELDS = """
            "level": {"$resolver": "level", "field": "name"},
            "message": {"$resolver": "message", "stringified": true},
            "logger": {"$resolver": "logger", "field": "name"},
            "thread": {"$resolver": "thread", "field": "name"},
            "stack_trace": {"$resolver": "exception", "field": "stackTrace", "stackTrace": {"stringified": true}},
            """;

    private static final int FIELD_CHARS_MAX = 16_384;

    /** {@link SyslogFormat} cuts a message at 8000 bytes, including its header. The rest would not be valid JSON. */
    private static final int SYSLOG_BYTES_MAX = 7_500;

    /** Message and stack trace fit into a syslog message even if each character needs an escape of six bytes. */
    private static final int SHORT_FIELD_CHARS_MAX = 500;

    /** By default, the layout would keep a buffer for each thread that has ever logged. */
    private static final int POOLED_BUFFERS_MAX = 8;

    private static final char LINE_SEPARATOR = 0x2028;
    private static final char PARAGRAPH_SEPARATOR = 0x2029;

    private final JsonTemplateLayout whole;
    private final JsonTemplateLayout shortened;

    JsonLogLayout(LogTime time) {
        String template = "{" + (time == LogTime.NONE ? "" : TIME) + FIELDS + "\"pid\": "
                + ProcessHandle.current().pid() + "}";
        whole = newLayout(template, FIELD_CHARS_MAX);
        shortened = newLayout(template, SHORT_FIELD_CHARS_MAX);
    }

    private static JsonTemplateLayout newLayout(String template, int fieldCharsMax) {
        return JsonTemplateLayout.newBuilder()
                .setConfiguration(new NullConfiguration())
                .setEventTemplate(template)
                .setEventDelimiter("")
                .setMaxStringLength(fieldCharsMax)
                .setRecyclerFactory(new QueueingRecyclerFactory(() -> new ArrayBlockingQueue<>(POOLED_BUFFERS_MAX)))
                .build();
    }

    @Override
    public String toSerializable(LogEvent event) {
        return line(whole, event);
    }

    @Override
    String syslogText(LogEvent event) {
        String line = line(whole, event);
        return line.getBytes(StandardCharsets.UTF_8).length <= SYSLOG_BYTES_MAX ? line : line(shortened, event);
    }

    private static String line(JsonTemplateLayout layout, LogEvent event) {
        LogEvent shown = Log4jLogEvent.newBuilder()
                .setInstant(event.getInstant())
                .setLevel(levelOf(event))
                .setMessage(new SimpleMessage(messageOf(event)))
                .setLoggerName(event.getLoggerName())
                .setThreadName(event.getThreadName())
                .setThrown(event.getThrown())
                .build();
        return escapeControls(layout.toSerializable(shown)).append('\n').toString();
    }

    /** JSON allows the control characters and line breaks beyond ASCII in a string, but terminals and some collectors act on them. */
    private static StringBuilder escapeControls(String json) {
        StringBuilder escaped = new StringBuilder(json.length() + 1);
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (Character.isISOControl(c) || c == LINE_SEPARATOR || c == PARAGRAPH_SEPARATOR) {
                escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                escaped.append(c);
            }
        }
        return escaped;
    }
}

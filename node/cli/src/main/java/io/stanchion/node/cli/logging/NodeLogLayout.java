package io.stanchion.node.cli.logging;

import java.nio.charset.StandardCharsets;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.core.layout.AbstractStringLayout;
import org.apache.logging.log4j.message.SimpleMessage;

/** A format of the log. All formats show the same level and the same message for an event. Thread-safe. */
abstract class NodeLogLayout extends AbstractStringLayout {
    /** Marks the error that ends the process. */
    static final String FATAL = "FATAL";

    private static final String STREAM = "STREAM: ";

    NodeLogLayout() {
        super(StandardCharsets.UTF_8);
    }

    /** The text for syslog, which adds a header to each line. It ends with a line break. */
    abstract String syslogText(LogEvent event);

    /** An event that an appender writes itself. It cannot use a logger, which would call the appender again. */
    static LogEvent notice(Level level, String text) {
        return Log4jLogEvent.newBuilder()
                .setLoggerName(NodeLogLayout.class.getPackageName())
                .setLevel(level)
                .setMessage(new SimpleMessage(text))
                .build();
    }

    /** SLF4J has no level FATAL, so a marker stands for it. */
    static Level levelOf(LogEvent event) {
        Marker marker = event.getMarker();
        return marker != null && marker.getName().equals(FATAL) ? Level.FATAL : event.getLevel();
    }

    static String messageOf(LogEvent event) {
        String text = String.valueOf(event.getMessage().getFormattedMessage());
        boolean isStreaming = LogSetup.STREAMING.stream().anyMatch(event.getLoggerName()::startsWith);
        return isStreaming && !text.startsWith(STREAM) ? STREAM + text : text;
    }
}

package io.stanchion.node.cli.logging;

import java.io.PrintStream;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Property;

/**
 * Writes the log to standard error. The appender of the library does the same, but it is built by way of annotations, and reading them
 * delays the start.
 */
final class StderrAppender extends AbstractAppender {
    private final PrintStream out;

    StderrAppender(NodeLogLayout layout) {
        super("log", null, layout, true, Property.EMPTY_ARRAY);
        this.out = stream();
    }

    @SuppressWarnings("SystemOut") // a node without a log file logs to standard error
    static PrintStream stream() {
        return System.err;
    }

    @Override
    public void append(LogEvent event) {
        byte[] line = getLayout().toByteArray(event);
        out.write(line, 0, line.length);
        out.flush();
    }
}

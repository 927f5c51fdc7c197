package io.stanchion.node.cli.logging;

import io.stanchion.node.config.NodeConfig.LogTime;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.util.Throwables;

/**
 * Formats a line as nats-server does: {@code [pid] 2006/01/02 15:04:05.000000 [INF] text}. Lines about streaming begin with {@code STREAM:
 * }. A stack trace follows on separate lines.
 *
 * <p>It does not use the library's patterns and date formats, because loading them delays the start.
 */
final class LogLineLayout extends NodeLogLayout {
    private static final int NANOS_PER_MICRO = 1_000;

    private final LogTime time;
    private final String pid = "[" + ProcessHandle.current().pid() + "] ";

    LogLineLayout(LogTime time) {
        this.time = time;
    }

    @Override
    public String toSerializable(LogEvent event) {
        StringBuilder line = getStringBuilder();
        appendHead(line, timeOf(event), level(event));
        return appendText(line, event).toString();
    }

    @Override
    String syslogText(LogEvent event) {
        return appendText(new StringBuilder(), event).toString();
    }

    private static StringBuilder appendText(StringBuilder line, LogEvent event) {
        appendPlain(line, messageOf(event)).append('\n');
        Throwable thrown = event.getThrown();
        if (thrown != null) {
            appendStackTrace(line, thrown);
        }
        return line;
    }

    /** The message of an exception may quote a client. Its further lines are indented, so that they cannot pass for log lines. */
    private static void appendStackTrace(StringBuilder lines, Throwable thrown) {
        boolean isFirst = true;
        for (String traced : Throwables.toStringList(thrown)) {
            if (!isFirst && !traced.startsWith("Caused by: ")) {
                lines.append('\t');
            }
            appendPlain(lines, traced.startsWith("\t") ? traced.substring(1) : traced)
                    .append('\n');
            isFirst = false;
        }
    }

    /** Clients choose some of the names in a text. A line break in a name could forge a log line. */
    private static StringBuilder appendPlain(StringBuilder line, String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean isBlank = c == '\n' || c == '\r' || c == '\t';
            line.append(isBlank ? ' ' : Character.isISOControl(c) ? '?' : c);
        }
        return line;
    }

    private static Instant timeOf(LogEvent event) {
        return Instant.ofEpochSecond(
                event.getInstant().getEpochSecond(), event.getInstant().getNanoOfSecond());
    }

    private void appendHead(StringBuilder line, Instant instant, String level) {
        line.append(pid);
        appendTime(line, instant);
        line.append('[').append(level).append("] ");
    }

    private void appendTime(StringBuilder line, Instant instant) {
        if (time == LogTime.NONE) {
            return;
        }
        ZoneId zone = time == LogTime.UTC ? ZoneOffset.UTC : ZoneId.systemDefault();
        LocalDateTime local = LocalDateTime.ofInstant(instant, zone);
        line.append(local.getYear()).append('/');
        append(line, local.getMonthValue(), 2).append('/');
        append(line, local.getDayOfMonth(), 2).append(' ');
        append(line, local.getHour(), 2).append(':');
        append(line, local.getMinute(), 2).append(':');
        append(line, local.getSecond(), 2).append('.');
        append(line, local.getNano() / NANOS_PER_MICRO, 6).append(' ');
    }

    private static StringBuilder append(StringBuilder line, int number, int digits) {
        String text = Integer.toString(number);
        return line.append("0".repeat(digits - text.length())).append(text);
    }

    /** The level in three letters, such as {@code WRN}. */
    static String level(LogEvent event) {
        return switch (levelOf(event).getStandardLevel()) {
            case FATAL -> "FTL";
            case ERROR -> "ERR";
            case WARN -> "WRN";
            case DEBUG -> "DBG";
            case TRACE -> "TRC";
            default -> "INF";
        };
    }
}

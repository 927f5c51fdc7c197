package io.stanchion.node.cli.logging;

import io.stanchion.node.config.SyslogConfig;
import io.stanchion.node.config.SyslogConfig.Network;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Supplier;

/** Formats syslog messages as nats-server does, which is the format of Go's {@code log/syslog}. Owned by one thread. */
final class SyslogFormat {
    private static final int FACILITY_DAEMON = 3 << 3;

    /** nats-server names no facility for a remote server, and 0 is the kernel's. Existing filters may depend on that. */
    private static final int FACILITY_REMOTE = 0;

    private static final int CRITICAL = 2;
    private static final int ERROR = 3;
    private static final int WARNING = 4;
    private static final int NOTICE = 5;
    private static final int DEBUG = 7;

    /** Fits into a datagram in UTF-8. */
    private static final int TEXT_LENGTH_MAX = 16_000;

    private final int facility;
    private final DateTimeFormatter time;
    private final String source;

    /** @param host is asked only for messages that leave this machine */
    SyslogFormat(SyslogConfig config, Supplier<String> host, long pid, ZoneId zone) {
        boolean isLocal = config.network() == Network.LOCAL || config.network() == Network.UNIX;
        this.facility = config.network() == Network.LOCAL ? FACILITY_DAEMON : FACILITY_REMOTE;
        this.time = DateTimeFormatter.ofPattern(isLocal ? "MMM ppd HH:mm:ss" : "yyyy-MM-dd'T'HH:mm:ssXXX", Locale.US)
                .withZone(zone);
        this.source = (isLocal ? " " : " " + host.get() + " ") + config.tag() + "[" + pid + "]: ";
    }

    /**
     * @param level as in a log file, such as {@code WRN}
     * @param text one line
     */
    byte[] message(String level, Instant instant, String text) {
        String kept = text.substring(0, Math.min(text.length(), TEXT_LENGTH_MAX));
        return ("<" + (facility | severity(level)) + ">" + time.format(instant) + source + kept + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    private static int severity(String level) {
        return switch (level) {
            case "FTL" -> CRITICAL;
            case "ERR" -> ERROR;
            case "WRN" -> WARNING;
            case "DBG" -> DEBUG;
            default -> NOTICE;
        };
    }
}

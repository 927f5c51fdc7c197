package io.stanchion.node.cli.logging;

import io.stanchion.node.config.SyslogConfig;
import io.stanchion.node.config.SyslogConfig.Network;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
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

    /** rsyslog splits a message of more than 8096 bytes on TCP. A client could choose the header of the second part. */
    private static final int MESSAGE_BYTES_MAX = 8_000;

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
        byte[] whole = ("<" + (facility | severity(level)) + ">" + time.format(instant) + source + text + "\n")
                .getBytes(StandardCharsets.UTF_8);
        int last = Math.min(whole.length, MESSAGE_BYTES_MAX) - 1;
        while ((whole[last] & 0xC0) == 0x80) { // inside a character
            last--;
        }
        whole[last] = '\n';
        return Arrays.copyOf(whole, last + 1);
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

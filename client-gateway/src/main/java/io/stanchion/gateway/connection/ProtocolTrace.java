package io.stanchion.gateway.connection;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.wire.NatsSink;
import io.stanchion.gateway.wire.ProtocolViolation;
import io.stanchion.gateway.wire.PublishFrame;
import java.nio.charset.StandardCharsets;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the protocol traffic of one client, in the format of nats-server. The connection calls {@link #wrap} only while tracing is enabled,
 * so tracing costs nothing otherwise.
 */
final class ProtocolTrace {
    private static final Logger log = LoggerFactory.getLogger(ProtocolTrace.class);

    /** The values of credentials in CONNECT, which must not get into a log. */
    private static final Pattern SECRET =
            Pattern.compile("(?i)(\"(?:pass|auth_token|jwt|sig)\"\\s*:\\s*\")(?:[^\"\\\\]++|\\\\.)*+\"");

    private final ConnectionIdentity who;
    private final IntSupplier bytesMax;

    /** @param bytesMax number of payload bytes that are logged per message; 0 for all */
    ProtocolTrace(ConnectionIdentity who, IntSupplier bytesMax) {
        this.who = who;
        this.bytesMax = bytesMax;
    }

    static boolean isOn() {
        return log.isTraceEnabled();
    }

    /** Returns a sink that logs each operation and then passes it on. */
    NatsSink wrap(NatsSink next) {
        return new Heard(next);
    }

    /** A line to the client. */
    void traceOutbound(byte[] line) {
        String text = new String(line, StandardCharsets.UTF_8).stripTrailing();
        out(text.equals("+OK") ? "OK" : text);
    }

    /** A message to the client. */
    void traceOutbound(Message message, boolean withHeaders, String sid) {
        int size = message.content().readableBytes();
        boolean hasHeaders = withHeaders && message.headerBytes() > 0;
        out((hasHeaders ? "HMSG " : "MSG ")
                + message.subject()
                + ' '
                + sid
                + (message.reply() == null ? "" : " " + message.reply())
                + (hasHeaders ? " " + message.headerBytes() : "")
                + ' '
                + (hasHeaders ? size : size - message.headerBytes()));
    }

    private void in(String line) {
        log.trace("{} - <<- [{}]", who, line);
    }

    private void out(String line) {
        log.trace("{} - ->> [{}]", who, line);
    }

    private String shown(ByteBuf content) {
        int size = content.readableBytes();
        int configured = bytesMax.getAsInt();
        int max = configured > 0 ? configured : ChunkedBuffer.SMALL_BYTES_MAX;
        boolean isCut = size > max;
        int length = isCut ? max : size;
        String text = content.toString(content.readerIndex(), length, StandardCharsets.UTF_8);
        // A line of the log must stay one line, whatever a client sends.
        String oneLine = text.chars()
                .collect(StringBuilder::new, ProtocolTrace::append, StringBuilder::append)
                .toString();
        return '"' + oneLine + (isCut ? "..." : "") + '"';
    }

    private static void append(StringBuilder shown, int c) {
        switch (c) {
            case '\r' -> shown.append("\\r");
            case '\n' -> shown.append("\\n");
            case '\t' -> shown.append("\\t");
            case '"' -> shown.append("\\\"");
            default -> {
                if (c < ' ' || c == 0x7F) {
                    shown.append(String.format("\\x%02x", c));
                } else {
                    shown.append((char) c);
                }
            }
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private final class Heard implements NatsSink {
        private final NatsSink next;

        Heard(NatsSink next) {
            this.next = next;
        }

        @Override
        public void onConnect(byte[] json) {
            String text = new String(json, StandardCharsets.UTF_8);
            in("CONNECT " + SECRET.matcher(text).replaceAll("$1[REDACTED]\""));
            next.onConnect(json);
        }

        @Override
        public void onInfo(byte[] json) {
            in("INFO " + new String(json, StandardCharsets.UTF_8));
            next.onInfo(json);
        }

        @Override
        public void onPublish(PublishFrame frame) {
            if (!frame.wasPostponed()) {
                trace(frame);
            }
            next.onPublish(frame);
        }

        private void trace(PublishFrame frame) {
            boolean hasHeaders = frame.headerBytes() > 0;
            in((hasHeaders ? "HPUB " : "PUB ")
                    + new String(frame.line(), frame.subjectStart(), frame.subjectLength(), StandardCharsets.UTF_8)
                    + (frame.replyLength() == 0
                            ? ""
                            : " "
                                    + new String(
                                            frame.line(),
                                            frame.replyStart(),
                                            frame.replyLength(),
                                            StandardCharsets.UTF_8))
                    + (hasHeaders ? " " + frame.headerBytes() : "")
                    + ' '
                    + frame.contentLength());
            log.trace("{} - <<- MSG_PAYLOAD: [{}]", who, shown(frame.content()));
        }

        @Override
        public void onSub(byte[] subject, byte @Nullable [] queueGroup, byte[] sid) {
            in("SUB " + text(subject) + ' ' + (queueGroup == null ? "" : text(queueGroup)) + ' ' + text(sid));
            next.onSub(subject, queueGroup, sid);
        }

        @Override
        public void onUnsub(byte[] sid, int max) {
            in("UNSUB " + text(sid) + (max == 0 ? "" : " " + max));
            next.onUnsub(sid, max);
        }

        @Override
        public void onPing() {
            in("PING");
            next.onPing();
        }

        @Override
        public void onPong() {
            in("PONG");
            next.onPong();
        }

        @Override
        public void onViolation(ProtocolViolation violation, String details) {
            next.onViolation(violation, details);
        }
    }
}

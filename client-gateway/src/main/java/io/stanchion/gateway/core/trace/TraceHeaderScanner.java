package io.stanchion.gateway.core.trace;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.HeaderBlock;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link TraceHeaders} in a header block of any size. It reads the lines that {@link HeaderBlock} reads, but allocates nothing for other
 * headers; {@code TraceHeaderScannerTest} compares the two. Each thread has its own.
 */
final class TraceHeaderScanner {
    private static final FastThreadLocal<TraceHeaderScanner> OWN = new FastThreadLocal<>() {
        @Override
        protected TraceHeaderScanner initialValue() {
            return new TraceHeaderScanner();
        }
    };

    private static final String PARENT = "traceparent:";

    /** Version, trace ID, parent ID, and flags whose lowest bit is set. */
    private static final Pattern SAMPLED = Pattern.compile("([^-]*-){3}\\p{XDigit}[13579bdfBDF]");

    private static final Set<String> TRUE = Set.of("1", "true", "on");
    private static final int WINDOW_BYTES = 4 << 10;
    private static final int LOWER_CASE_BIT = 0x20;

    /** Each trace header is decoded, so a message must not have millions. With more, it is not delivered. */
    private static final int LINES_MAX = 64;

    private static final byte[] PREFIX = TraceHeaders.PREFIX.getBytes(StandardCharsets.ISO_8859_1);

    /** How far the search for {@link #PREFIX} can move on, by the byte under its end. */
    private static final byte[] SHIFTS = newShifts();

    private final byte[] window = new byte[WINDOW_BYTES];

    /** The beginning of the present line, without the blanks that follow its first colon. It has room for more than a valid destination. */
    private final byte[] line = new byte[2 * Tracer.DESTINATION_BYTES_MAX];

    private @Nullable Subject destination;
    private String hop = "";
    private boolean isOnly;
    private boolean isSampled;
    private boolean isDisabled;
    private boolean namesAccount;
    private boolean readsParent;
    private int lines;

    /** Returns null if the headers ask for nothing. */
    static @Nullable TraceHeaders scan(Message message, boolean readsParent) {
        TraceHeaderScanner scanner = OWN.get();
        if (!readsParent && !scanner.mayHavePrefix(message.content(), message.headerBytes())) {
            return null;
        }
        scanner.reset(readsParent);
        scanner.read(message.content(), message.headerBytes());
        return scanner.result();
    }

    private static byte[] newShifts() {
        byte[] shifts = new byte[256];
        Arrays.fill(shifts, (byte) PREFIX.length);
        for (int i = 0; i < PREFIX.length - 1; i++) {
            shifts[PREFIX[i]] = (byte) (PREFIX.length - 1 - i);
        }
        return shifts;
    }

    /** Every message with headers comes here, so this search (Boyer-Moore-Horspool) skips most bytes. */
    private boolean mayHavePrefix(ByteBuf content, int headerBytes) {
        if (headerBytes > WINDOW_BYTES) {
            return true;
        }
        content.getBytes(content.readerIndex(), window, 0, headerBytes);
        int last = PREFIX.length - 1;
        for (int end = last; end < headerBytes; end += SHIFTS[window[end] & 0xff]) {
            if (window[end] == PREFIX[last]
                    && window[end - last] == PREFIX[0]
                    && Arrays.equals(window, end - last, end, PREFIX, 0, last)) {
                return true;
            }
        }
        return false;
    }

    private void reset(boolean withParent) {
        destination = null;
        hop = "";
        isOnly = false;
        isSampled = false;
        isDisabled = false;
        namesAccount = false;
        readsParent = withParent;
        lines = 0;
    }

    private void read(ByteBuf content, int headerBytes) {
        int length = 0;
        int valueStart = -1;
        boolean isFirstLine = true;
        byte previous = 0;
        for (int start = 0; start < headerBytes && lines <= LINES_MAX; start += WINDOW_BYTES) {
            int count = Math.min(WINDOW_BYTES, headerBytes - start);
            content.getBytes(content.readerIndex() + start, window, 0, count);
            for (int i = 0; i < count; i++) {
                byte b = window[i];
                if (b == '\n' && previous == '\r') {
                    onLine(isFirstLine ? 0 : length - 1);
                    length = 0;
                    valueStart = -1;
                    isFirstLine = false;
                } else if (length < line.length && !(length == valueStart && (b == ' ' || b == '\t'))) {
                    line[length++] = b;
                    if (b == ':' && valueStart < 0) {
                        valueStart = length;
                    }
                }
                previous = b;
            }
        }
        onLine(isFirstLine ? 0 : length);
    }

    private void onLine(int length) {
        if (length <= PARENT.length()) {
            return;
        }
        if (startsWith(TraceHeaders.PREFIX, 0)) {
            onTraceHeader(decode(length));
        } else if (readsParent && startsWith(PARENT, LOWER_CASE_BIT)) {
            isSampled |=
                    SAMPLED.matcher(decode(length).substring(PARENT.length())).matches();
        }
    }

    private boolean startsWith(String name, int ignoredBit) {
        for (int i = 0; i < name.length(); i++) {
            if ((line[i] | ignoredBit) != name.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private String decode(int length) {
        lines++;
        int end = length;
        while (line[end - 1] == ' ' || line[end - 1] == '\t') {
            end--;
        }
        return new String(line, 0, end, StandardCharsets.ISO_8859_1);
    }

    private void onTraceHeader(String text) {
        String value = text.substring(text.indexOf(':') + 1);
        if (text.startsWith(TraceHeaders.ONLY)) {
            isOnly |= TRUE.contains(value.toLowerCase(Locale.ROOT));
        } else if (text.startsWith(TraceHeaders.HOP)) {
            hop = value;
        } else if (text.startsWith(TraceHeaders.ORIGIN_ACCOUNT)) {
            namesAccount = true;
        } else if (text.startsWith(TraceHeaders.DESTINATION) && value.equals(TraceHeaders.DISABLED)) {
            isDisabled = true;
        } else if (text.startsWith(TraceHeaders.DESTINATION) && destination == null && !value.isEmpty()) {
            destination = Subject.ofBytes(value.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    private @Nullable TraceHeaders result() {
        if (lines > LINES_MAX) {
            return new TraceHeaders(Subject.of(TraceHeaders.DISABLED), true, "", false);
        }
        isOnly &= destination != null || isDisabled; // without a destination, nats-server ignores that header
        isSampled &= !isDisabled && !isOnly && destination == null;
        return destination != null || isOnly || isSampled || namesAccount
                ? new TraceHeaders(destination, isOnly, hop, isSampled)
                : null;
    }
}

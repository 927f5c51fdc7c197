package io.stanchion.proto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The headers of a NATS message. A block can be any bytes, because a publisher can send any. Immutable.
 *
 * <p><b>Only CRLF ends a line</b>, as in nats-server. A lone CR or LF is a part of its line. An edit keeps or drops whole lines, so it never
 * turns a part of a value into a header that nothing has checked. The first line has the version and the status, and is never a header. Names
 * are case-sensitive.
 *
 * <p>An edited block is well-formed: it starts with the version, and its only empty line is the last one. Lines and prefixes are strings with one
 * character for each byte. Apply reads and edits headers, so the results are part of the data format.
 */
public final class HeaderBlock {
    public static final HeaderBlock EMPTY = new HeaderBlock("");

    /** A stream refuses a message with a larger block. */
    public static final int STORED_BYTES_MAX = 65_535;

    private static final String VERSION = "NATS/1.0";
    private static final String CRLF = "\r\n";
    private static final int USUAL_ADDED_BYTES = 160;

    private final String block;

    /** @param block one character for each byte */
    public HeaderBlock(String block) {
        this.block = block;
    }

    public static HeaderBlock of(ByteString bytes) {
        return bytes.isEmpty() ? EMPTY : new HeaderBlock(bytes.toString(ISO_8859_1));
    }

    public static String line(String name, ByteString value) {
        return name + ": " + value.toString(ISO_8859_1);
    }

    public static String line(String name, String text) {
        return name + ": " + new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    public boolean has(String name) {
        return findValue(name, 0) >= 0;
    }

    public boolean hasPrefix(String prefix) {
        return block.contains(CRLF + prefix);
    }

    /** The first value of this name, without leading spaces; empty if there is none. Of a repeated header, nats-server obeys the first. */
    public ByteString value(String name) {
        return valueAt(findValue(name, 0));
    }

    /** The {@link #value}, decoded as UTF-8. */
    public String text(String name) {
        return value(name).toStringUtf8();
    }

    public ByteString lastValue(String name) {
        int last = -1;
        for (int at = findValue(name, 0); at >= 0; at = findValue(name, at)) {
            last = at;
        }
        return valueAt(last);
    }

    /** The {@link #value} of each name with this prefix, by the rest of the name, in the order of the block. Reads the block once. */
    public Map<String, ByteString> firstValues(String prefix) {
        Map<String, ByteString> values = new LinkedHashMap<>();
        forEachLine(line -> {
            int colon = line.startsWith(prefix) ? line.indexOf(':') : -1;
            if (colon >= 0) {
                values.putIfAbsent(
                        line.substring(prefix.length(), colon), withoutLeadingSpaces(line, colon + 1, line.length()));
            }
        });
        return values;
    }

    /** Returns the index behind the colon, or -1. */
    private int findValue(String name, int from) {
        for (int at = block.indexOf(name, from); at >= 0 && at < block.length(); at = block.indexOf(name, at + 1)) {
            if (block.startsWith(CRLF, at - CRLF.length()) && block.startsWith(":", at + name.length())) {
                return at + name.length() + 1;
            }
        }
        return -1;
    }

    private ByteString valueAt(int index) {
        return index < 0 ? ByteString.EMPTY : withoutLeadingSpaces(block, index, lineEnd(index));
    }

    private static ByteString withoutLeadingSpaces(String text, int from, int end) {
        int start = from;
        while (text.startsWith(" ", start)) {
            start++;
        }
        return ByteString.copyFrom(text.substring(start, end), ISO_8859_1);
    }

    private int lineEnd(int from) {
        int end = block.indexOf(CRLF, from);
        return end < 0 ? block.length() : end;
    }

    /** All lines except the first line and empty lines. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        forEachLine(lines::add);
        return lines;
    }

    /** Passes each name with its stripped value, both decoded as UTF-8. */
    public void forEach(BiConsumer<String, String> action) {
        forEachLine(line -> {
            String text = new String(line.getBytes(ISO_8859_1), UTF_8);
            int colon = text.indexOf(':');
            if (colon > 0) {
                action.accept(
                        text.substring(0, colon), text.substring(colon + 1).strip());
            }
        });
    }

    private void forEachLine(Consumer<String> action) {
        for (int end = lineEnd(0); end < block.length(); ) {
            int start = end + CRLF.length();
            end = lineEnd(start);
            if (end > start) {
                action.accept(block.substring(start, end));
            }
        }
    }

    /** Drops the lines that start with one of the prefixes. Without such a line, the bytes stay the same. */
    public HeaderBlock without(String... prefixes) {
        HeaderBlock result = this;
        for (String prefix : prefixes) {
            if (result.hasPrefix(prefix)) {
                result = result.edit(firstLine(), line -> !line.startsWith(prefix), List.of());
            }
        }
        return result;
    }

    /**
     * Drops each line in which a client library could find this header. Some libraries ignore case, or end a line at a lone CR or LF. For a header
     * that receivers trust because only a server sets it.
     */
    public HeaderBlock withoutAnySpellingOf(String name) {
        Predicate<String> isKept = text -> !hasAnySpelling(text, name);
        return isKept.test(block) ? this : edit(isKept.test(firstLine()) ? firstLine() : VERSION, isKept, List.of());
    }

    private static boolean hasAnySpelling(String text, String name) {
        for (int colon = text.indexOf(':', name.length()); colon >= 0; colon = text.indexOf(':', colon + 1)) {
            int start = colon - name.length();
            char before = start == 0 ? '\n' : text.charAt(start - 1);
            if ((before == '\r' || before == '\n') && text.regionMatches(true, start, name, 0, name.length())) {
                return true;
            }
        }
        return false;
    }

    public HeaderBlock with(String line) {
        return with(List.of(line));
    }

    /** Appends lines. A CRLF inside one of them becomes a space. */
    public HeaderBlock with(List<String> lines) {
        int end = block.length() - CRLF.length();
        return block.startsWith(VERSION) && block.indexOf(CRLF + CRLF) == end - CRLF.length()
                ? finish(newBuilder().append(block.substring(0, end)), lines)
                : edit(firstLine(), line -> true, lines);
    }

    /** Replaces all {@link #lines}, and keeps the status. */
    public HeaderBlock withOnly(List<String> lines) {
        return EMPTY.edit(firstLine(), line -> false, lines);
    }

    private String firstLine() {
        return block.startsWith(VERSION) ? block.substring(0, lineEnd(0)) : VERSION;
    }

    private HeaderBlock edit(String firstLine, Predicate<String> isKept, List<String> added) {
        StringBuilder result = newBuilder().append(firstLine).append(CRLF);
        forEachLine(line -> {
            if (isKept.test(line)) {
                result.append(line).append(CRLF);
            }
        });
        return finish(result, added);
    }

    private StringBuilder newBuilder() {
        return new StringBuilder(block.length() + USUAL_ADDED_BYTES);
    }

    /** A block with neither a status nor a header is empty. */
    private static HeaderBlock finish(StringBuilder start, List<String> added) {
        for (String line : added) {
            start.append(line.replace(CRLF, " ")).append(CRLF);
        }
        return start.length() == VERSION.length() + CRLF.length()
                ? EMPTY
                : new HeaderBlock(start.append(CRLF).toString());
    }

    public byte[] toByteArray() {
        return block.getBytes(ISO_8859_1);
    }

    public ByteString toByteString() {
        return block.isEmpty() ? ByteString.EMPTY : ByteString.copyFrom(block, ISO_8859_1);
    }

    /** One character for each byte. */
    @Override
    public String toString() {
        return block;
    }
}

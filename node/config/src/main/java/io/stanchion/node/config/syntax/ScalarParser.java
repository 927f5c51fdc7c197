package io.stanchion.node.config.syntax;

import org.jspecify.annotations.Nullable;

/** Reads the scalar values of the configuration syntax. */
final class ScalarParser {
    private static final int HEX = 16;

    private ScalarParser() {}

    static boolean atQuote(TextCursor in) {
        return in.peek() == '"' || in.peek() == '\'';
    }

    /** Double quotes support escapes; single quotes are literal. Returns null, and reports an error, if the closing quote is missing. */
    static @Nullable String readQuoted(TextCursor in) {
        SourceLocation opening = in.location();
        int quote = in.next();
        StringBuilder text = new StringBuilder();
        while (in.peek() != quote) {
            if (in.atEnd()) {
                in.reportUnclosed(opening, "this quote is never closed");
                return null;
            }
            SourceLocation location = in.location();
            int c = in.next();
            text.append(c == '\\' && quote == '"' ? readEscape(in, location) : (char) c);
        }
        in.next();
        return text.toString();
    }

    private static char readEscape(TextCursor in, SourceLocation location) {
        int c = in.next();
        return switch (c) {
            case 't' -> '\t';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case '"' -> '"';
            case '\\' -> '\\';
            case 'x' -> readHex(in, location);
            default -> {
                in.report(
                        location,
                        "unknown escape; known are \\t \\n \\r \\\" \\\\ \\xHH, and in single quotes a \\ is just a \\");
                yield '\\';
            }
        };
    }

    private static char readHex(TextCursor in, SourceLocation location) {
        int high = Character.digit(in.next(), HEX);
        int low = Character.digit(in.next(), HEX);
        if (high < 0 || low < 0) {
            in.report(location, "\\x must be followed by two hexadecimal digits");
        }
        return (char) (high * HEX + low);
    }

    /** Up to a blank, a line end, or one of {@code , ; ] }}. */
    static String readBare(TextCursor in) {
        int start = in.offset();
        while (!isBareEnd(in.peek())) {
            in.next();
        }
        return in.textFrom(start);
    }

    private static boolean isBareEnd(int c) {
        return c == TextCursor.END || TextCursor.isBlank(c) || TextCursor.isNewline(c) || ",;]}".indexOf(c) >= 0;
    }

    /** Reads {@code (}, literal lines, and {@code )} on its own line. Returns null, and reports an error, if the {@code )} is missing. */
    static @Nullable String readRawBlock(TextCursor in) {
        SourceLocation opening = in.location();
        in.next();
        in.skipBlanks();
        if (!TextCursor.isNewline(in.peek())) {
            in.report(
                    opening, "text in parentheses begins on the next line; quote text that begins with a parenthesis");
            return null;
        }
        skipLineEnd(in);
        StringBuilder text = new StringBuilder();
        while (!in.atEnd()) {
            int start = in.offset();
            in.skipLine();
            String line = in.textFrom(start);
            if (line.strip().equals(")")) {
                return text.toString();
            }
            text.append(text.isEmpty() ? "" : "\n").append(line);
            skipLineEnd(in);
        }
        in.reportUnclosed(opening, "this parenthesis is never closed by a ) alone on its line");
        return null;
    }

    private static void skipLineEnd(TextCursor in) {
        if (in.peek() == '\r') {
            in.next();
        }
        if (in.peek() == '\n') {
            in.next();
        }
    }

    /** A bcrypt hash begins with a dollar sign too. */
    static boolean isPasswordHash(String word) {
        return word.startsWith("$2a$") || word.startsWith("$2b$") || word.startsWith("$2x$") || word.startsWith("$2y$");
    }
}

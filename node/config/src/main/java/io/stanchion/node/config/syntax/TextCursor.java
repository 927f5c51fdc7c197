package io.stanchion.node.config.syntax;

/**
 * A forward-only position in the text of a file, with line and column. Syntax errors are reported here, and parsing continues after them,
 * so that the user sees all errors at once. Errors never quote the file: the text may be a secret.
 */
public final class TextCursor {
    static final int END = -1;

    private final String file;
    private final String text;
    private final ConfigErrors errors;
    private int offset;
    private int line = 1;
    private int column = 1;
    private boolean cutShort;

    TextCursor(String file, String text, ConfigErrors errors) {
        this.file = file;
        this.text = text;
        this.errors = errors;
    }

    int peek() {
        return peek(0);
    }

    int peek(int ahead) {
        return offset + ahead < text.length() ? text.charAt(offset + ahead) : END;
    }

    int next() {
        int c = peek();
        if (c == END) {
            return c;
        }
        offset++;
        if (c == '\n') {
            line++;
            column = 1;
        } else {
            column++;
        }
        return c;
    }

    boolean atEnd() {
        return peek() == END;
    }

    SourceLocation location() {
        return new SourceLocation(file, line, column);
    }

    int offset() {
        return offset;
    }

    String textFrom(int start) {
        return text.substring(start, offset);
    }

    void report(SourceLocation location, String problem) {
        errors.add(location, problem);
    }

    /** Reports an unterminated construct, and skips the rest of the file, whose meaning is then unknown. */
    void reportUnclosed(SourceLocation opening, String problem) {
        if (!cutShort) {
            errors.addIncomplete(opening, problem);
        }
        cutShort = true;
        offset = text.length();
    }

    static boolean isNewline(int c) {
        return c == '\n' || c == '\r';
    }

    static boolean isBlank(int c) {
        return c == ' ' || c == '\t';
    }

    public static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    void skipBlanks() {
        while (isBlank(peek())) {
            next();
        }
    }

    void skipLine() {
        while (!atEnd() && !isNewline(peek())) {
            next();
        }
    }

    boolean atComment() {
        return peek() == '#' || (peek() == '/' && peek(1) == '/');
    }

    /** Skips blanks, line ends and comments. Returns whether there was a line end among them. */
    boolean skipSpace() {
        boolean lineEnd = false;
        while (true) {
            int c = peek();
            if (isNewline(c)) {
                lineEnd = true;
                next();
            } else if (isBlank(c)) {
                next();
            } else if (atComment()) {
                skipLine();
            } else {
                return lineEnd;
            }
        }
    }

    /** Skips the rest of an entry that cannot be read: to the end of its line, with all blocks that begin on it. */
    void skipEntry(int closing) {
        int depth = 0;
        while (!atEnd()) {
            int c = peek();
            if (depth == 0 && (isNewline(c) || c == closing)) {
                return;
            }
            if (atComment()) {
                skipLine();
                continue;
            }
            depth += c == '{' ? 1 : c == '}' && depth > 0 ? -1 : 0;
            next();
        }
    }
}

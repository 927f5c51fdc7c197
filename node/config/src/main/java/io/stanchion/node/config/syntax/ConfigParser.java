package io.stanchion.node.config.syntax;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.syntax.ConfigValue.Scalar;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.proto.GoDuration;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the NATS configuration syntax (docs.nats.io/running-a-nats-service/configuration). Every value keeps its source location, for
 * error messages.
 */
public final class ConfigParser {
    private static final int DEPTH_MAX = 100;
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final Pattern NUMBER = Pattern.compile("-?[0-9][0-9.]*");

    private static final String COMMA_ADVICE = "put a comma between two entries";
    private static final String QUOTE_ADVICE = "quote the value, or " + COMMA_ADVICE;
    private static final String UNIT_ADVICE =
            COMMA_ADVICE + ", and a unit directly after a whole number (of a duration: " + GoDuration.NAMES_OF_UNITS
                    + "; of a size: " + Sizes.UNITS + ")";

    private final Files files;
    private final VariableResolver variables;
    private final ConfigErrors errors;
    private final Deque<Path> beingRead = new ArrayDeque<>();
    private int depth;

    /** Gives the parser access to included files. */
    @FunctionalInterface
    public interface Files {
        String read(Path file) throws IOException;
    }

    public ConfigParser(Files files, Function<String, @Nullable String> environment, ConfigErrors errors) {
        this.files = files;
        this.variables = new VariableResolver(environment);
        this.errors = errors;
    }

    /** Returns everything that can be parsed, even if there are errors. */
    public ConfigMap parse(Path file) throws IOException {
        ConfigMap top = new ConfigMap();
        variables.enter(top);
        readFile(file, top);
        variables.leave();
        return top;
    }

    private void readFile(Path file, ConfigMap into) throws IOException {
        String text = files.read(file);
        beingRead.push(file.toAbsolutePath().normalize());
        // Some editors start every file with a byte order mark.
        TextCursor in =
                new TextCursor(file.toString(), text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text, errors);
        in.skipSpace();
        if (in.peek() == '{') {
            readEntriesInBraces(in, file, into); // as in JSON
            in.skipSpace();
            if (!in.atEnd()) {
                in.report(in.location(), "nothing may follow the closing } of the file");
            }
        } else {
            readEntries(in, file, into, TextCursor.END);
        }
        beingRead.pop();
    }

    private void readEntriesInBraces(TextCursor in, Path file, ConfigMap into) {
        SourceLocation opening = in.location();
        in.next();
        readEntries(in, file, into, '}');
        if (in.atEnd()) {
            in.reportUnclosed(opening, "this block has no closing }");
        }
        in.next();
    }

    /** Reads up to the closing character, without consuming it, or to the end of the file. */
    private void readEntries(TextCursor in, Path file, ConfigMap into, int closing) {
        in.skipSpace();
        while (in.peek() != closing && !in.atEnd()) {
            readEntry(in, file, into, closing);
            in.skipSpace();
        }
    }

    private void readEntry(TextCursor in, Path file, ConfigMap into, int closing) {
        SourceLocation location = in.location();
        boolean quoted = ScalarParser.atQuote(in);
        String key = quoted ? ScalarParser.readQuoted(in) : readBareKey(in);
        if (key == null) {
            return;
        }
        if (!quoted && (key.isEmpty() || "[](),;".indexOf(key.charAt(0)) >= 0)) {
            in.report(location, "a key must stand here");
            if (key.isEmpty()) {
                in.next();
            }
            in.skipEntry(closing);
        } else if (!quoted && key.equalsIgnoreCase("include") && atIncludedFile(in)) {
            include(in, location, file, into);
            endEntry(in, closing, COMMA_ADVICE);
        } else {
            into.put(new Entry(key, location, readValueOfKey(in, location, file, closing)));
        }
    }

    private static String readBareKey(TextCursor in) {
        int start = in.offset();
        while (!in.atEnd() && !isKeyEnd(in.peek())) {
            in.next();
        }
        return in.textFrom(start);
    }

    private static boolean isKeyEnd(int c) {
        return TextCursor.isBlank(c) || TextCursor.isNewline(c) || "=:{}".indexOf(c) >= 0;
    }

    private ConfigValue readValueOfKey(TextCursor in, SourceLocation key, Path file, int closing) {
        if (!findValue(in, closing)) {
            in.report(key, "this key has no value; write one on the same line");
            return new Unreadable(key);
        }
        ConfigValue value = readValue(in, file);
        String advice =
                value instanceof Scalar scalar && NUMBER.matcher(scalar.text()).matches() ? UNIT_ADVICE : QUOTE_ADVICE;
        boolean isWhole = endEntry(in, closing, advice) || !(value instanceof Scalar);
        return isWhole ? value : new Unreadable(value.location());
    }

    /** A value may start on the next line only if it is a block, or follows a colon inside a block. */
    private static boolean findValue(TextCursor in, int closing) {
        boolean mayBeBelow = skipSeparator(in) && closing != TextCursor.END;
        boolean isBelow = in.skipSpace();
        return !in.atEnd() && in.peek() != closing && (!isBelow || mayBeBelow || in.peek() == '{');
    }

    /** Returns whether there was a separator. */
    private static boolean skipSeparator(TextCursor in) {
        in.skipBlanks();
        if (in.peek() == '=' || in.peek() == ':') {
            in.next();
            return true;
        }
        return false;
    }

    /** Returns whether the entry has no trailing text. */
    private static boolean endEntry(TextCursor in, int closing, String advice) {
        in.skipBlanks();
        int c = in.peek();
        if (c == ',' || c == ';') {
            in.next();
        } else if (!in.atEnd() && c != closing && !TextCursor.isNewline(c) && !in.atComment()) {
            in.report(in.location(), "expected the end of the line; " + advice);
            in.skipEntry(closing);
            return false;
        }
        return true;
    }

    // Includes

    private static boolean atIncludedFile(TextCursor in) {
        in.skipBlanks();
        return "=:{".indexOf(in.peek()) < 0 && !TextCursor.isNewline(in.peek()) && !in.atEnd();
    }

    /** The path is joined to the directory of the including file, even if it looks absolute. */
    private void include(TextCursor in, SourceLocation location, Path file, ConfigMap into) {
        String name = ScalarParser.atQuote(in) ? ScalarParser.readQuoted(in) : ScalarParser.readBare(in);
        if (name == null) {
            return;
        }
        try {
            Path included =
                    Path.of(file.toAbsolutePath().getParent() + "/" + name).normalize();
            if (beingRead.contains(included)) {
                in.report(location, "the file " + included + " includes itself");
            } else {
                readIncluded(in, location, included, into);
            }
        } catch (InvalidPathException e) {
            in.report(location, "this cannot be the name of a file");
        }
    }

    private void readIncluded(TextCursor in, SourceLocation location, Path included, ConfigMap into) {
        try {
            readFile(included, into);
        } catch (IOException e) {
            in.report(location, "cannot read the included file " + included + ": " + IoErrors.of(e));
        }
    }

    // Values

    private ConfigValue readValue(TextCursor in, Path file) {
        SourceLocation location = in.location();
        if (depth == DEPTH_MAX) {
            in.reportUnclosed(location, "more than " + DEPTH_MAX + " blocks and lists inside each other");
            return new Unreadable(location);
        }
        depth++;
        ConfigValue value = switch (in.peek()) {
            case '{' -> readBlock(in, file, location);
            case '[' -> readListing(in, file, location);
            case '"', '\'' -> scalar(location, ScalarParser.readQuoted(in));
            case '(' -> scalar(location, ScalarParser.readRawBlock(in));
            default -> readBare(in, location);
        };
        depth--;
        return value;
    }

    private static ConfigValue scalar(SourceLocation location, @Nullable String text) {
        return text == null ? new Unreadable(location) : new Scalar(location, text);
    }

    private ConfigValue readBare(TextCursor in, SourceLocation location) {
        String word = ScalarParser.readBare(in);
        if (word.isEmpty()) {
            in.report(location, "a value must stand here");
            in.next();
            return new Unreadable(location);
        }
        boolean isVariable = word.startsWith("$") && word.length() > 1 && !ScalarParser.isPasswordHash(word);
        return isVariable ? variables.valueOf(location, word.substring(1)) : new Scalar(location, word);
    }

    private ConfigValue readBlock(TextCursor in, Path file, SourceLocation location) {
        ConfigMap map = new ConfigMap();
        variables.enter(map);
        readEntriesInBraces(in, file, map);
        variables.leave();
        return new Block(location, map, null);
    }

    private ConfigValue readListing(TextCursor in, Path file, SourceLocation location) {
        in.next();
        List<ConfigValue> elements = new ArrayList<>();
        in.skipSpace();
        while (in.peek() != ']' && !in.atEnd()) {
            elements.add(readValue(in, file));
            endElement(in);
        }
        if (in.atEnd()) {
            in.reportUnclosed(location, "this list has no closing ]");
        }
        in.next();
        return new Listing(location, List.copyOf(elements), null);
    }

    /** Elements are separated by a comma or a line end; a blank is not enough. */
    private static void endElement(TextCursor in) {
        boolean separated = in.skipSpace();
        if (in.peek() == ',') {
            in.next();
            in.skipSpace();
        } else if (in.peek() != ']' && !separated && !in.atEnd()) {
            in.report(in.location(), "put a comma between the elements of a list");
        }
    }

    /** Parses an environment variable that is entirely a list, a block or a quoted string; null for anything else. */
    static @Nullable ConfigValue readWhole(String text) {
        ConfigErrors errors = new ConfigErrors();
        ConfigParser parser = new ConfigParser(file -> "", name -> null, errors);
        TextCursor in = new TextCursor("", text, errors);
        in.skipSpace();
        if ("[{\"'".indexOf(in.peek()) < 0) {
            return null;
        }
        ConfigValue value = parser.readValue(in, Path.of(""));
        in.skipSpace();
        return in.atEnd() && errors.isEmpty() ? value : null;
    }
}

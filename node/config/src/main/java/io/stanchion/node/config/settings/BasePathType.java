package io.stanchion.node.config.settings;

import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.regex.Pattern;

/** Reads a prefix of HTTP paths. The value is empty for the root; otherwise it has a slash at its start, and none at its end. */
final class BasePathType implements ValueType<String> {
    /** Needs no escapes, neither in a URL nor in HTML. */
    private static final Pattern SEGMENT = Pattern.compile("[\\w.~:@+=,-]+");

    @Override
    public String parse(String text) throws InvalidValueException {
        StringBuilder path = new StringBuilder();
        for (String segment : text.split("/", -1)) {
            if (segment.isEmpty() || segment.equals(".")) {
                continue;
            } else if (segment.equals("..") || !SEGMENT.matcher(segment).matches()) {
                throw invalidValue(text);
            }
            path.append('/').append(segment);
        }
        return path.toString();
    }

    @Override
    public String show(String value) {
        return ValueTypes.TEXT.show(value);
    }

    @Override
    public String expected() {
        return "a path of letters, digits, dots and dashes, like \"/nats\"";
    }
}

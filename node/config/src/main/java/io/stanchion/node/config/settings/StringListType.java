package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;

/**
 * One string, or a list of strings.
 *
 * @param expected completes "must be" in an error message
 */
record StringListType(String expected) implements ValueType<List<String>> {
    @Override
    public List<String> read(ConfigValue value) throws InvalidValueException {
        return ValueTypes.readList(value, this);
    }

    @Override
    public List<String> parse(String text) throws InvalidValueException {
        return text.isEmpty() ? List.of() : List.of(text);
    }

    @Override
    public String show(List<String> value) {
        return ValueTypes.showList(value, text -> text);
    }
}

package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.ArrayList;
import java.util.List;

/** One string, or a list of strings. */
final class StringListType implements ValueType<List<String>> {
    private final String wanted;

    /** @param wanted completes "must be" in an error message */
    StringListType(String wanted) {
        this.wanted = wanted;
    }

    @Override
    public List<String> read(ConfigValue value) throws InvalidValueException {
        List<String> texts = new ArrayList<>();
        for (ConfigValue element : value instanceof Listing list ? list.elements() : List.of(value)) {
            texts.addAll(ValueType.super.read(element));
        }
        return List.copyOf(texts);
    }

    @Override
    public List<String> parse(String text) throws InvalidValueException {
        return text.isEmpty() ? List.of() : List.of(text);
    }

    @Override
    public String show(List<String> value) {
        return ValueTypes.showList(value, text -> text);
    }

    @Override
    public String expected() {
        return wanted;
    }
}

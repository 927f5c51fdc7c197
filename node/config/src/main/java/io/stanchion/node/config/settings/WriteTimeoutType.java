package io.stanchion.node.config.settings;

import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.ValueType;
import java.util.Locale;

/**
 * The setting {@code write_timeout}: whether a connection survives its write deadline if it has taken some bytes.
 *
 * @param retriesByDefault the meaning of {@code default}
 */
record WriteTimeoutType(boolean retriesByDefault) implements ValueType<Boolean> {
    @Override
    public Boolean parse(String text) throws InvalidValueException {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "default" -> retriesByDefault;
            case "retry" -> true;
            case "close" -> false;
            default -> throw new InvalidValueException("must be " + expected());
        };
    }

    @Override
    public String show(Boolean retries) {
        return retries ? "retry" : "close";
    }

    @Override
    public String expected() {
        return "close, retry or default";
    }
}

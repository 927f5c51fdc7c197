package io.stanchion.node.config.settings;

import io.stanchion.node.config.NodeConfig.LogFormat;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.ValueType;
import java.util.Locale;

/** The value of {@code log_format}. */
final class LogFormatType implements ValueType<LogFormat> {
    @Override
    public LogFormat parse(String text) throws InvalidValueException {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "text" -> LogFormat.TEXT;
            case "json" -> LogFormat.JSON;
            default -> throw invalidValue(text);
        };
    }

    @Override
    public String expected() {
        return "text or json";
    }

    @Override
    public String show(LogFormat value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}

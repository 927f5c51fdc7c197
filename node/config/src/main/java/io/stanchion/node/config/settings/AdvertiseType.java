package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;

/** The address that other servers are told: {@code host} or {@code host:port}; empty if it is not set. */
final class AdvertiseType implements ValueType<String> {
    @Override
    public String parse(String text) throws InvalidValueException {
        boolean isAddress = !text.contains("/")
                && !text.contains("@")
                && LinkUrl.parse(text, 1).isPresent();
        if (!text.isEmpty() && !isAddress) {
            throw invalidValue(text);
        }
        return text;
    }

    @Override
    public String show(String value) {
        return ValueTypes.TEXT.show(value);
    }

    @Override
    public String expected() {
        return "\"host\" or \"host:port\"";
    }
}

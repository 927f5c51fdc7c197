package io.stanchion.node.config.settings;

import io.stanchion.gateway.websocket.WebOrigin;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;

/** One web site, or a list of them. */
final class OriginsType implements ValueType<List<WebOrigin>> {
    @Override
    public List<WebOrigin> read(ConfigValue value) throws InvalidValueException {
        return ValueTypes.readList(value, this);
    }

    @Override
    public List<WebOrigin> parse(String text) throws InvalidValueException {
        return List.of(WebOrigin.parse(text).orElseThrow(() -> invalidValue(text)));
    }

    @Override
    public String show(List<WebOrigin> value) {
        return ValueTypes.showList(value, WebOrigin::toString);
    }

    @Override
    public String expected() {
        return "the address of a web site without a path, like \"https://app.example\", or a list of them";
    }
}

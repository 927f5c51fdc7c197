package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.SourceLocation;
import java.util.function.Function;

/**
 * A setting of nats-server or nats-streaming-server that this server does not support. Its value is validated like any other; then the
 * setting is either refused, or ignored with a log line.
 *
 * @param remark why the setting has no effect here, and what to use instead; empty if this value enables nothing
 */
public record UnsupportedSetting<T>(Setting<T> setting, boolean refused, Function<T, String> remark) {
    /** @param key as it was written */
    public void check(T value, SourceLocation location, String key, ConfigErrors errors) {
        String said = remark.apply(value);
        if (said.isEmpty()) {
            return;
        }
        String what = location.line() == 0 ? "" : setting.section().pathOf(key) + ": ";
        if (refused) {
            errors.add(location, what + said);
        } else {
            errors.warn(location, what + said);
        }
    }
}

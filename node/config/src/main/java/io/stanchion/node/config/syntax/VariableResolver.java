package io.stanchion.node.config.syntax;

import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.syntax.ConfigValue.Scalar;
import io.stanchion.node.config.syntax.ConfigValue.Undefined;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Resolves {@code $NAME}: an earlier key of this block or an enclosing block, or else an environment variable. */
final class VariableResolver {
    private final Function<String, @Nullable String> environment;
    private final Deque<ConfigMap> scopes = new ArrayDeque<>();

    VariableResolver(Function<String, @Nullable String> environment) {
        this.environment = environment;
    }

    void enter(ConfigMap block) {
        scopes.push(block);
    }

    void leave() {
        scopes.pop();
    }

    ConfigValue valueOf(SourceLocation location, String name) {
        for (ConfigMap scope : scopes) {
            ConfigValue value = scope.asVariable(name);
            if (value != null) {
                return value.at(location);
            }
        }
        String text = environment.apply(name);
        return text == null ? new Undefined(location) : fromEnvironment(location, text);
    }

    /** The text is literal, except for enclosing quotes. A list or a block remains text for settings of type string. */
    private static ConfigValue fromEnvironment(SourceLocation location, String text) {
        ConfigValue value = ConfigParser.readWhole(text);
        if (value instanceof Listing list) {
            return new Listing(location, list.elements(), text);
        } else if (value instanceof Block block) {
            return new Block(location, block.map(), text);
        }
        return value == null ? new Scalar(location, text) : value.at(location);
    }
}

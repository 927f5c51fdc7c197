package io.stanchion.node.config.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A value of a configuration file, with its source location. Text is kept as it was written: only the type of a setting decides whether
 * {@code 30m} is a duration, a number or a name.
 */
public sealed interface ConfigValue {
    SourceLocation location();

    /** The text as written; null if the value cannot be read as a string. */
    @Nullable
    String text();

    /** The type of this value, for error messages. Never text from the file, which may be a secret. */
    String describe();

    /** The same value with another location. */
    ConfigValue at(SourceLocation other);

    /** The elements of a list. Any other value counts as a list of one element. */
    default List<ConfigValue> asList() {
        return this instanceof Listing list ? list.elements() : List.of(this);
    }

    record Scalar(SourceLocation location, String text) implements ConfigValue {
        @Override
        public String describe() {
            return "text";
        }

        @Override
        public ConfigValue at(SourceLocation other) {
            return new Scalar(other, text);
        }
    }

    /** @param text null unless the list comes from an environment variable, which a setting of type string takes literally */
    record Listing(
            SourceLocation location,
            List<ConfigValue> elements,
            @Nullable String text) implements ConfigValue {
        @Override
        public String describe() {
            return "a list";
        }

        @Override
        public ConfigValue at(SourceLocation other) {
            return new Listing(other, elements, text);
        }
    }

    /** @param text null unless the block comes from an environment variable, which a setting of type string takes literally */
    record Block(
            SourceLocation location,
            ConfigMap map,
            @Nullable String text) implements ConfigValue {
        @Override
        public String describe() {
            return "a block in { }";
        }

        @Override
        public ConfigValue at(SourceLocation other) {
            return new Block(other, map, text);
        }
    }

    /** An undefined variable. Its name may be a secret that starts with a dollar sign. */
    record Undefined(SourceLocation location) implements ConfigValue {
        @Override
        public @Nullable String text() {
            return null;
        }

        @Override
        public String describe() {
            return "a variable that is neither an earlier key nor an environment variable;"
                    + " define it, or put the value in quotes if the dollar sign belongs to it";
        }

        @Override
        public ConfigValue at(SourceLocation other) {
            return new Undefined(other);
        }
    }

    /** A value with a syntax error, which has already been reported. */
    record Unreadable(SourceLocation location) implements ConfigValue {
        @Override
        public @Nullable String text() {
            return null;
        }

        @Override
        public String describe() {
            return "something unreadable";
        }

        @Override
        public ConfigValue at(SourceLocation other) {
            return new Unreadable(other);
        }
    }
}

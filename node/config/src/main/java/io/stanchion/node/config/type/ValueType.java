package io.stanchion.node.config.type;

import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import java.util.List;

/** The type of a setting's value, and its syntax. Files, flags and environment variables all supply text, which the type interprets. */
public interface ValueType<T> {
    T parse(String text) throws InvalidValueException;

    /** Formats the value in configuration syntax. */
    String show(T value);

    /** Completes "must be" in an error message. */
    String expected();

    /** Whether a value may hold a password, a token or a key, which {@link #show} leaves out. */
    default boolean holdsSecret() {
        return false;
    }

    default T read(ConfigValue value) throws InvalidValueException {
        String text = value.text();
        if (text == null) {
            throw invalidValue(value);
        }
        return parse(text);
    }

    /** @param faults collects the errors and warnings about parts of the value; the result is discarded if there is an error */
    default T read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        return read(value);
    }

    /** The error quotes the text, except for credentials in it. Must not be used for secrets. */
    default InvalidValueException invalidValue(String text) {
        return new InvalidValueException("must be " + expected() + ", not \"" + Secret.withoutLogin(text) + '"');
    }

    default InvalidValueException invalidValue(ConfigValue value) {
        return new InvalidValueException(value.location(), "must be " + expected() + ", not " + value.describe());
    }
}

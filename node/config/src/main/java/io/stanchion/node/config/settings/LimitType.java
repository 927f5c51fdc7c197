package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * A limit of {@code store_limits}. A negative value is refused with the error text of nats-streaming-server.
 *
 * @param type must accept negative values too
 * @param what the name of the limit in that text
 * @param print formats the value as in that text
 */
record LimitType<T extends Comparable<T>>(ValueType<T> type, T zero, String what, Function<T, String> print)
        implements ValueType<T> {
    static LimitType<Integer> count(String what) {
        return new LimitType<>(ValueTypes.count(Integer.MIN_VALUE, Integer.MAX_VALUE), 0, what, Object::toString);
    }

    static LimitType<Long> number(String what) {
        return new LimitType<>(ValueTypes.SIZE, 0L, what, Object::toString);
    }

    static LimitType<Duration> duration(String what) {
        return new LimitType<>(ValueTypes.TIME, Duration.ZERO, what, GoDuration::print);
    }

    @Override
    public T parse(String text) throws InvalidValueException {
        return checked(type.parse(text));
    }

    @Override
    public T read(ConfigValue value) throws InvalidValueException {
        return checked(type.read(value));
    }

    @Override
    public T read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        return checked(type.read(value, faults));
    }

    private T checked(T value) throws InvalidValueException {
        if (value.compareTo(zero) < 0) {
            throw new InvalidValueException(what + " limit cannot be negative (" + print.apply(value) + ")");
        }
        return value;
    }

    /** For a single channel: a negative value means no limit, like 0. */
    T readOfChannel(ConfigValue value) throws InvalidValueException {
        T limit = type.read(value);
        return limit.compareTo(zero) < 0 ? zero : limit;
    }

    @Override
    public String show(T value) {
        return type.show(value);
    }

    @Override
    public boolean holdsSecret() {
        return type.holdsSecret();
    }

    @Override
    public String expected() {
        return type.expected();
    }

    @Override
    public InvalidValueException invalidValue(String text) {
        return type.invalidValue(text);
    }

    @Override
    public InvalidValueException invalidValue(ConfigValue value) {
        return type.invalidValue(value);
    }
}

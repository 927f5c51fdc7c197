package io.stanchion.node.config.type;

import io.stanchion.gateway.external.ServerUrl;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.Sizes;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.syntax.TextCursor;
import io.stanchion.proto.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The common value types of settings. */
public final class ValueTypes {
    public static final ValueType<String> TEXT = new TextType();
    public static final ValueType<Secret> SECRET = new SecretType();
    public static final ValueType<List<ServerUrl>> NATS_URLS = new NatsUrlsType();
    public static final ValueType<String> NAME = new NameType();
    public static final ValueType<String> CLUSTER_NAME = new ClusterNameType();
    public static final ValueType<String> STORE = new StoreType();
    public static final ValueType<Boolean> BOOL = new BoolType();
    public static final ValueType<HostPort> HOST_PORT = new HostPortType();
    public static final ValueType<Integer> PORT = new IntType(-1, 65_535, "a port from -1 (any free one) to 65535");
    public static final ValueType<Integer> PEER_PORT = new IntType(1, 65_535, "a port from 1 to 65535");
    public static final ValueType<Long> NUMBER = new LongType(Long.MIN_VALUE, Long.MAX_VALUE, "a number");
    public static final ValueType<Long> SIZE = new LongType(Long.MIN_VALUE, Long.MAX_VALUE, "a size");
    public static final ValueType<Duration> TIME = new DurationType(Duration.ofNanos(Long.MIN_VALUE));
    public static final ValueType<Duration> SECONDS = new SecondsType(true);

    /** Like {@link #SECONDS}, but also 0 or less. */
    public static final ValueType<Duration> ANY_SECONDS = new SecondsType(false);

    public static final ValueType<ConfigValue> ANYTHING = new AnyType();

    private ValueTypes() {}

    public static ValueType<Integer> count(int min, int max) {
        return new IntType(min, max, "a number from " + min + (max == Integer.MAX_VALUE ? " up" : " to " + max));
    }

    public static ValueType<Long> size(long min, long max) {
        return new LongType(
                min,
                max,
                "a size from " + Sizes.print(min) + (max == Long.MAX_VALUE ? " up" : " to " + Sizes.print(max)));
    }

    public static ValueType<Duration> duration(Duration min) {
        return new DurationType(min);
    }

    /** Parses one string, or each string of a list, and concatenates the results. */
    public static <T> List<T> readList(ConfigValue value, ValueType<List<T>> type) throws InvalidValueException {
        List<T> items = new ArrayList<>();
        for (ConfigValue element : value.asList()) {
            String text = element.text();
            if (text == null) {
                throw type.invalidValue(element);
            }
            items.addAll(type.parse(text));
        }
        return List.copyOf(items);
    }

    /** Shows a list of strings as in a configuration file; an empty list as an empty string. */
    public static <T> String showList(List<T> items, Function<T, String> toText) {
        return items.isEmpty()
                ? ""
                : items.stream().map(toText).map(TEXT::show).toList().toString();
    }

    public static boolean isName(String text) {
        return !text.isEmpty()
                && text.chars().allMatch(c -> c < 0x80 && (Character.isLetterOrDigit(c) || "_-".indexOf(c) >= 0));
    }

    private static class TextType implements ValueType<String> {
        @Override
        public String parse(String text) throws InvalidValueException {
            if (text.indexOf('\0') >= 0) {
                throw new InvalidValueException("contains a NUL character, which no name or path may have; remove it");
            }
            return text;
        }

        @Override
        public String show(String value) {
            return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        }

        @Override
        public String expected() {
            return "text";
        }
    }

    /** Error messages never quote the value. */
    private static final class SecretType implements ValueType<Secret> {
        @Override
        public Secret parse(String text) throws InvalidValueException {
            if (text.equals(Secret.SHOWN)) {
                throw new InvalidValueException(
                        "these stars stand for a secret that was not shown; write the secret itself");
            }
            return new Secret(text);
        }

        @Override
        public String show(Secret value) {
            return TEXT.show(value.toString());
        }

        @Override
        public String expected() {
            return "text";
        }

        @Override
        public boolean holdsSecret() {
            return true;
        }
    }

    /** Comma-separated URLs, or a list of URLs. Each may contain credentials, so error messages never quote the value. */
    private static final class NatsUrlsType implements ValueType<List<ServerUrl>> {
        @Override
        public List<ServerUrl> read(ConfigValue value) throws InvalidValueException {
            return readList(value, this);
        }

        @Override
        public List<ServerUrl> parse(String text) throws InvalidValueException {
            List<ServerUrl> urls = new ArrayList<>();
            for (String url : text.isEmpty() ? new String[0] : text.split(",", -1)) {
                urls.add(ServerUrl.parse(url.strip())
                        .orElseThrow(() -> new InvalidValueException("must be " + expected()
                                + "; write a comma in a password as %2C, or use the keys username and password")));
            }
            return List.copyOf(urls);
        }

        @Override
        public String show(List<ServerUrl> value) {
            return TEXT.show(value.stream().map(ServerUrl::toString).collect(Collectors.joining(",")));
        }

        @Override
        public String expected() {
            return "URLs of NATS servers, like \"nats://10.0.0.1:4222,nats://10.0.0.2:4222\"";
        }

        @Override
        public boolean holdsSecret() {
            return true;
        }
    }

    /** Text that becomes a token of subjects, or of file names; empty if it is not set. */
    private static final class NameType extends TextType {
        @Override
        public String parse(String text) throws InvalidValueException {
            if (!text.isEmpty() && !isName(text)) {
                throw invalidValue(text);
            }
            return text;
        }

        @Override
        public String expected() {
            return "made of letters, digits, - and _";
        }
    }

    /** Text that becomes one or more tokens of subjects, and a file name. */
    private static final class ClusterNameType extends TextType {
        @Override
        public String parse(String text) throws InvalidValueException {
            if (!Arrays.stream(text.split("\\.", -1)).allMatch(ValueTypes::isName)) {
                throw invalidValue(text);
            }
            return text;
        }

        @Override
        public String expected() {
            return "made of letters, digits, - and _, with single dots between them";
        }
    }

    private static final class StoreType extends TextType {
        @Override
        public String read(ConfigValue value) throws InvalidValueException {
            return known(TEXT.read(value), "unknown store type: ");
        }

        /** nats-streaming-server has different error texts for the flag and the key. */
        @Override
        public String parse(String text) throws InvalidValueException {
            return known(text.toUpperCase(Locale.ROOT), "unsupported store type: ");
        }

        private static String known(String text, String refusal) throws InvalidValueException {
            String type = text.toUpperCase(Locale.ROOT);
            return switch (type) {
                case "FILE", "MEMORY", "SQL" -> type;
                default ->
                    throw new InvalidValueException(
                            refusal + Secret.withoutLogin(text) + "; write FILE, MEMORY or SQL");
            };
        }
    }

    /** Any value, for settings that are refused or have no effect. It is never shown. */
    private static final class AnyType implements ValueType<ConfigValue> {
        @Override
        public ConfigValue read(ConfigValue value) {
            return value;
        }

        @Override
        public ConfigValue parse(String text) {
            return new ConfigValue.Scalar(SourceLocation.unknown(""), text);
        }

        @Override
        public String show(ConfigValue value) {
            return "";
        }

        @Override
        public String expected() {
            return "anything";
        }
    }

    private static final class BoolType implements ValueType<Boolean> {
        @Override
        public Boolean parse(String text) throws InvalidValueException {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "true", "yes", "on", "1", "t" -> true;
                case "false", "no", "off", "0", "f" -> false;
                default -> throw invalidValue(text);
            };
        }

        @Override
        public String show(Boolean value) {
            return value.toString();
        }

        @Override
        public String expected() {
            return "true or false";
        }
    }

    private static final class HostPortType implements ValueType<HostPort> {
        @Override
        public HostPort parse(String text) throws InvalidValueException {
            return HostPort.parse(text).orElseThrow(() -> invalidValue(text));
        }

        @Override
        public String show(HostPort value) {
            return TEXT.show(value.toString());
        }

        @Override
        public String expected() {
            return "\"host:port\" or a port";
        }
    }

    private record IntType(int min, int max, String expected) implements ValueType<Integer> {
        @Override
        public Integer parse(String text) throws InvalidValueException {
            return Math.toIntExact(new LongType(min, max, expected).parse(text));
        }

        @Override
        public String show(Integer value) {
            return value.toString();
        }
    }

    private record LongType(long min, long max, String expected) implements ValueType<Long> {
        @Override
        public Long parse(String text) throws InvalidValueException {
            OptionalLong number = Sizes.parse(text);
            if (number.isEmpty() && Sizes.hasUnit(text)) {
                throw new InvalidValueException(invalidValue(text).getMessage()
                        + ": write a whole number, with one of the units " + Sizes.UNITS + " or without");
            }
            if (number.isEmpty() || number.getAsLong() < min || number.getAsLong() > max) {
                throw invalidValue(text);
            }
            return number.getAsLong();
        }

        @Override
        public String show(Long value) {
            return Sizes.print(value);
        }
    }

    /** A number without a unit is seconds. */
    private record DurationType(Duration min) implements ValueType<Duration> {
        @Override
        public Duration parse(String text) throws InvalidValueException {
            boolean isSeconds = text.chars().allMatch(c -> TextCursor.isDigit(c) || c == '-');
            OptionalLong nanos = GoDuration.parseNanos(isSeconds ? text + "s" : text);
            if (nanos.isEmpty()) {
                throw invalidValue(text);
            }
            Duration duration = Duration.ofNanos(nanos.getAsLong());
            if (duration.compareTo(min) < 0) {
                throw new InvalidValueException("must be at least " + GoDuration.print(min) + ", not " + text);
            }
            return duration;
        }

        @Override
        public String show(Duration value) {
            return '"' + GoDuration.print(value) + '"';
        }

        @Override
        public String expected() {
            return "a duration like 30s or 1m30s, with the units " + GoDuration.NAMES_OF_UNITS;
        }
    }

    /** A number of seconds, also with a fraction, or a duration. */
    private record SecondsType(boolean isPositive) implements ValueType<Duration> {
        @Override
        public Duration parse(String text) throws InvalidValueException {
            Duration duration;
            try {
                duration = Duration.ofMillis(Math.round(Double.parseDouble(text) * 1000));
            } catch (NumberFormatException e) {
                duration = TIME.parse(text);
            }
            if (isPositive && duration.compareTo(Duration.ofMillis(1)) < 0) {
                throw new InvalidValueException("must be at least 1ms");
            }
            return duration;
        }

        @Override
        public String show(Duration value) {
            return TIME.show(value);
        }

        @Override
        public String expected() {
            return "a number of seconds, or a duration like 500ms" + (isPositive ? ", and at least 1ms" : "");
        }
    }
}

package io.stanchion.gateway.core;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A function in the target of a {@link SubjectMapping} that computes tokens, such as <code>{{partition(3,1)}}</code>. Positions and sizes count
 * bytes, as in nats-server. No result is empty or has an empty token. Immutable.
 */
final class MappingFunction {
    private static final Pattern CALL = Pattern.compile("\\{\\{\\s*+([A-Za-z]++)\\s*+\\((.*)\\)\\s*+}}");
    private static final int DELIMITER_BYTES_MAX = 32;
    private static final int FNV_OFFSET_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    private final Kind kind;

    /** The indices of the subject's tokens that the function reads. */
    private final int[] inputs;

    private final int number;
    private final byte[] delimiter;

    private enum Kind {
        PARTITION("partition", "(count, wildcard, ...)"),
        RANDOM("random", "(count)"),
        LEFT("left", "(wildcard, length)"),
        RIGHT("right", "(wildcard, length)"),
        SPLIT("split", "(wildcard, delimiter)"),
        SPLIT_FROM_LEFT("splitFromLeft", "(wildcard, position)"),
        SPLIT_FROM_RIGHT("splitFromRight", "(wildcard, position)"),
        SLICE_FROM_LEFT("sliceFromLeft", "(wildcard, size)"),
        SLICE_FROM_RIGHT("sliceFromRight", "(wildcard, size)");

        private final String title;
        private final String parameters;

        Kind(String title, String parameters) {
            this.title = title;
            this.parameters = parameters;
        }

        static Kind named(String name) {
            return Arrays.stream(values())
                    .filter(kind -> kind.title.equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("has an unknown function; use wildcard(number), "
                            + Arrays.stream(values()).map(kind -> kind.title).collect(Collectors.joining(", "))));
        }

        IllegalArgumentException wrongArguments() {
            return new IllegalArgumentException("has a function with wrong arguments; write " + title + parameters);
        }
    }

    static boolean isCall(String token) {
        return token.length() > 4 && token.startsWith("{{") && token.endsWith("}}");
    }

    /**
     * @param stars the indices of the tokens {@code *} in the source
     * @throws IllegalArgumentException if the token is not a valid call
     */
    MappingFunction(String token, List<Integer> stars) {
        Matcher call = CALL.matcher(token);
        kind = Kind.named(call.matches() ? call.group(1) : "");
        List<String> arguments = List.of(call.group(2).split(",\\s*", -1));
        if (kind != Kind.PARTITION && arguments.size() != (kind == Kind.RANDOM ? 1 : 2)) {
            throw kind.wrongArguments();
        }
        boolean isCountFirst = kind == Kind.PARTITION || kind == Kind.RANDOM;
        number = kind == Kind.SPLIT ? 0 : parseNumber(kind, arguments.get(isCountFirst ? 0 : 1));
        delimiter = kind == Kind.SPLIT ? parseDelimiter(arguments.get(1)) : new byte[0];
        List<String> wildcards = isCountFirst ? arguments.subList(1, arguments.size()) : arguments.subList(0, 1);
        inputs = new int[wildcards.size()];
        for (int i = 0; i < inputs.length; i++) {
            int wildcard = parseNumber(kind, wildcards.get(i));
            if (wildcard < 1 || wildcard > stars.size()) {
                throw new IllegalArgumentException("names a wildcard that the subject does not have; the first * is 1");
            }
            inputs[i] = stars.get(wildcard - 1);
        }
    }

    private static int parseNumber(Kind kind, String argument) {
        String digits = argument.strip();
        if (!digits.matches("\\d{1,10}") || Long.parseLong(digits) > Integer.MAX_VALUE) {
            throw kind.wrongArguments();
        }
        return Integer.parseInt(digits);
    }

    private static byte[] parseDelimiter(String argument) {
        byte[] bytes = argument.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > DELIMITER_BYTES_MAX || argument.contains(" ")) {
            throw new IllegalArgumentException(
                    "has an invalid delimiter; use at most " + DELIMITER_BYTES_MAX + " bytes, and no blank");
        }
        return bytes;
    }

    /** How many times the function reads a token or the whole subject. */
    int reads() {
        return Math.max(1, inputs.length);
    }

    boolean givesOneToken() {
        return kind == Kind.PARTITION || kind == Kind.RANDOM || kind == Kind.LEFT || kind == Kind.RIGHT;
    }

    /** @param starts the offset of each token of the subject */
    byte[] apply(Subject subject, int[] starts) {
        byte[] token =
                kind == Kind.PARTITION || kind == Kind.RANDOM ? subject.array() : tokenAt(subject, starts[inputs[0]]);
        int length = token.length;
        int size = number == 0 ? length : Math.min(number, length);
        return switch (kind) {
            case PARTITION -> bucketOf(hash(subject, starts));
            case RANDOM -> bucketOf(ThreadLocalRandom.current().nextInt());
            case LEFT -> Arrays.copyOf(token, size);
            case RIGHT -> Arrays.copyOfRange(token, length - size, length);
            case SPLIT -> split(token);
            case SPLIT_FROM_LEFT -> cut(token, size, length);
            case SPLIT_FROM_RIGHT -> cut(token, length - size, length);
            case SLICE_FROM_LEFT -> cut(token, size, size);
            case SLICE_FROM_RIGHT -> cut(token, length % Math.max(1, size), size);
        };
    }

    private static byte[] tokenAt(Subject subject, int start) {
        return Arrays.copyOfRange(subject.array(), start, subject.tokenEnd(start));
    }

    private byte[] bucketOf(int value) {
        return Integer.toString(Integer.remainderUnsigned(value, Math.max(1, number)))
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** FNV-1a of the tokens without dots between them, or of the whole subject. Any other hash would move keys that nats-server has placed. */
    private int hash(Subject subject, int[] starts) {
        int hash = inputs.length == 0 ? fnv1a(FNV_OFFSET_BASIS, subject, 0, subject.length()) : FNV_OFFSET_BASIS;
        for (int input : inputs) {
            hash = fnv1a(hash, subject, starts[input], subject.tokenEnd(starts[input]));
        }
        return hash;
    }

    private static int fnv1a(int before, Subject subject, int from, int to) {
        int hash = before;
        for (int i = from; i < to; i++) {
            hash = (hash ^ Byte.toUnsignedInt(subject.byteAt(i))) * FNV_PRIME;
        }
        return hash;
    }

    /** Inserts a dot at the first position, and after each further step. */
    private static byte[] cut(byte[] token, int first, int step) {
        byte[] result = new byte[2 * token.length];
        int size = 0;
        int next = first == 0 ? step : first;
        for (int i = 0; i < token.length; i++) {
            if (i == next) {
                result[size++] = '.';
                next += step;
            }
            result[size++] = token[i];
        }
        return Arrays.copyOf(result, size);
    }

    /** Leaves out empty pieces. An empty delimiter separates the UTF-8 characters. A token that consists of delimiters stays as it is. */
    private byte[] split(byte[] token) {
        byte[] result = new byte[2 * token.length];
        int size = 0;
        boolean followsDelimiter = false;
        for (int i = 0; i < token.length; ) {
            int end = Math.min(token.length, i + delimiter.length);
            if (end > i && Arrays.equals(token, i, end, delimiter, 0, delimiter.length)) {
                followsDelimiter = true;
                i = end;
            } else {
                if (size > 0 && (followsDelimiter || (delimiter.length == 0 && (token[i] & 0xC0) != 0x80))) {
                    result[size++] = '.';
                }
                followsDelimiter = false;
                result[size++] = token[i++];
            }
        }
        return size == 0 ? token : Arrays.copyOf(result, size);
    }
}

package io.stanchion.node.config.syntax;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and prints integers with unit suffixes. */
public final class Sizes {
    public static final String UNITS = "k, m, g, t (times 1000) and kb, mb, gb, tb (times 1024)";

    private static final Pattern NUMBER = Pattern.compile("(-?[0-9]+)(?:([kmgtpe])(b|i|ib)?)?");
    private static final String LETTERS = "kmgtpe";
    private static final String[] NAMES = {"TB", "GB", "MB", "KB"};
    private static final int SHIFT = 10;
    /** 1000000KB is less readable than 1024000000. */
    private static final int READABLE = 100_000;

    private Sizes() {}

    /** Empty if the text is not a number, or is too large. */
    public static OptionalLong parse(String text) {
        Matcher found = NUMBER.matcher(text.toLowerCase(Locale.ROOT));
        if (!found.matches()) {
            return OptionalLong.empty();
        }
        try {
            long number = Long.parseLong(found.group(1));
            int power = found.group(2) == null ? 0 : LETTERS.indexOf(found.group(2)) + 1;
            for (int i = 0; i < power; i++) {
                number = Math.multiplyExact(number, found.group(3) == null ? 1000 : 1024);
            }
            return OptionalLong.of(number);
        } catch (NumberFormatException | ArithmeticException e) {
            return OptionalLong.empty();
        }
    }

    /** Whether the number has a suffix, valid or not. */
    public static boolean hasUnit(String text) {
        return text.matches("-?[0-9]+[^0-9].*");
    }

    /** With a unit if that is exact. */
    public static String print(long bytes) {
        int shift = NAMES.length * SHIFT;
        for (String name : NAMES) {
            if (bytes != 0 && bytes % (1L << shift) == 0 && bytes >> shift < READABLE) {
                return (bytes >> shift) + name;
            }
            shift -= SHIFT;
        }
        return Long.toString(bytes);
    }

    /** A size as nats-streaming-server writes it: {@code 512 B}, {@code 1.50 KB}. */
    public static String printRounded(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        int unit = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        double inUnits = bytes / (double) (1L << (unit * 10));
        return String.format(Locale.ROOT, "%.2f %sB", inUnits, "KMGTPE".charAt(unit - 1));
    }
}

package io.stanchion.proto;

import java.util.Locale;

/** Quotes a string as Go's {@code %q} does. The result must not depend on the Unicode version of the JDK, because nodes compare replies. */
public final class GoQuote {
    /** Ranges of characters that are invisible or undefined: the first and the last of each. */
    private static final String UNPRINTABLE =
            "\u0000\u001f\u007f\u00a0\u00ad\u00ad\u0600\u0605\u061c\u061c\u06dd\u06dd\u070f\u070f"
                    + "\u08e2\u08e2\u1680\u1680\u180e\u180e\u2000\u200f\u2028\u202f\u205f\u206f\u3000\u3000\ue000\uf8ff\ufeff\ufeff"
                    + "\ufff9\ufffb";

    private GoQuote() {}

    public static String quote(String text) {
        StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
        text.chars().forEach(c -> {
            switch (c) {
                case '"' -> quoted.append("\\\"");
                case '\\' -> quoted.append("\\\\");
                case 7 -> quoted.append("\\a");
                case '\b' -> quoted.append("\\b");
                case '\f' -> quoted.append("\\f");
                case '\n' -> quoted.append("\\n");
                case '\r' -> quoted.append("\\r");
                case '\t' -> quoted.append("\\t");
                case 11 -> quoted.append("\\v");
                default ->
                    quoted.append(
                            isPrintable(c)
                                    ? Character.toString((char) c)
                                    : String.format(Locale.ROOT, c < 128 ? "\\x%02x" : "\\u%04x", c));
            }
        });
        return quoted.append('"').toString();
    }

    private static boolean isPrintable(int c) {
        int bound = 0;
        while (bound < UNPRINTABLE.length() && UNPRINTABLE.charAt(bound) <= c) {
            bound++;
        }
        boolean isWithin = bound % 2 == 1 || (bound > 0 && UNPRINTABLE.charAt(bound - 1) == c);
        return !isWithin;
    }
}

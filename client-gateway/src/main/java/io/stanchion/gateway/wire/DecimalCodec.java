package io.stanchion.gateway.wire;

/** Reads and writes the numbers in control lines, which are never negative. Allocates nothing. */
public final class DecimalCodec {
    public static final int NO_NUMBER = -1;

    /** A number that is read has at most 9 digits, so it cannot overflow. */
    private static final int DIGITS_MAX = 9;

    private DecimalCodec() {}

    /** Returns {@link #NO_NUMBER} if there are other bytes than digits, or too many. */
    public static int parse(byte[] source, int from, int to) {
        if (to - from > DIGITS_MAX) {
            return NO_NUMBER;
        }
        int number = 0;
        for (int i = from; i < to; i++) {
            int digit = source[i] - '0';
            if (digit < 0 || digit > 9) {
                return NO_NUMBER;
            }
            number = number * 10 + digit;
        }
        return number;
    }

    public static int digits(int number) {
        int digits = 1;
        for (int rest = number / 10; rest > 0; rest /= 10) {
            digits++;
        }
        return digits;
    }

    /** Returns the index after the number. */
    public static int writeNumber(byte[] target, int from, int number) {
        int digits = digits(number);
        int rest = number;
        for (int i = from + digits - 1; i >= from; i--) {
            target[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        return from + digits;
    }
}

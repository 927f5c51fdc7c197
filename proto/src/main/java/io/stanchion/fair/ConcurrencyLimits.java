package io.stanchion.fair;

/**
 * How many items of a {@link FairQueue} may run at a time. For example, with a total of 5 and 2 shared slots, one account runs two items at most,
 * and three other accounts can still start one each.
 *
 * @param shared while this many items run, only an account that runs none may start one
 */
public record ConcurrencyLimits(int total, int shared, int perUser) {
    /** Any user may take all of these slots. */
    public static ConcurrencyLimits of(int total) {
        return new ConcurrencyLimits(total, total, total);
    }
}

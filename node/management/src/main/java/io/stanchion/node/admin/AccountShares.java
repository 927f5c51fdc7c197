package io.stanchion.node.admin;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Divides the limits of a listing between the accounts, so that no account can hide the items of another. */
final class AccountShares {
    private AccountShares() {}

    /** The most items for one account (max-min fairness). For example, accounts with 10, 500 and 900 items get 10, 45 and 45 of 100. */
    static int capOf(Collection<Integer> counts, int max) {
        int left = max;
        int accounts = counts.size();
        for (int count : counts.stream().sorted().toList()) {
            if (count > left / accounts) {
                return Math.max(1, left / accounts);
            }
            left -= count;
            accounts--;
        }
        return max;
    }

    /** The first item of each account, then the second of each, and so on, up to {@code max} items. */
    static <T> List<T> roundRobin(List<T> items, Function<T, String> accountOf, int max) {
        Map<String, Integer> counts = new HashMap<>();
        List<Map.Entry<T, Integer>> ranked = new ArrayList<>();
        items.forEach(item -> ranked.add(Map.entry(item, counts.merge(accountOf.apply(item), 1, Integer::sum))));
        ranked.sort(Comparator.comparingInt(Map.Entry::getValue));
        return ranked.stream().limit(max).map(Map.Entry::getKey).toList();
    }

    /** @param describe also gets whether the item's account has time left of its equal part of {@code nanosMax} */
    static <T, R> List<R> mapWithin(
            List<T> items, Function<T, String> accountOf, long nanosMax, BiFunction<T, BooleanSupplier, R> describe) {
        long shareNanos =
                nanosMax / Math.max(1, items.stream().map(accountOf).distinct().count());
        Map<String, Long> leftNanos = new HashMap<>();
        List<R> results = new ArrayList<>();
        for (T item : items) {
            String account = accountOf.apply(item);
            long end = System.nanoTime() + leftNanos.getOrDefault(account, shareNanos);
            results.add(describe.apply(item, () -> end - System.nanoTime() > 0));
            leftNanos.put(account, end - System.nanoTime());
        }
        return results;
    }
}

package io.stanchion.chaos.demo;

import io.stanchion.chaos.history.StallMeter;
import io.stanchion.chaos.workload.DeliveryRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The results of the demo.
 *
 * @param lost acknowledged messages that at least one subscriber never saw
 * @param caughtUp whether the node that was killed ended with the same messages as the others
 * @param slowness how many times longer than on an idle machine everything took
 */
record DemoReport(
        int published,
        int acknowledged,
        int failed,
        List<String> failures,
        List<DeliveryRecord.Totals> deliveries,
        int lost,
        long longestPauseMillis,
        boolean caughtUp,
        int reopenedSessions,
        double slowness) {
    /** The overall result. A slow machine excuses timeouts, but never a violated guarantee. */
    enum Verdict {
        PASSED,
        SLOW_MACHINE,
        FAILED
    }

    DemoReport {
        failures = List.copyOf(failures);
        deliveries = List.copyOf(deliveries);
    }

    Verdict verdict() {
        if (lost > 0 || !orderHeld()) {
            return Verdict.FAILED;
        }
        if (failed == 0 && acknowledged == published && caughtUp) {
            return Verdict.PASSED;
        }
        return isSlow(slowness) ? Verdict.SLOW_MACHINE : Verdict.FAILED;
    }

    boolean orderHeld() {
        return deliveries.stream().allMatch(DeliveryRecord.Totals::orderHeld);
    }

    List<String> summary(ProgressDisplay screen) {
        List<String> lines = new ArrayList<>();
        lines.add(screen.strong("Summary"));
        lines.add(row("published", number(published)));
        lines.add(row(
                "acknowledged", number(acknowledged) + (failed == 0 ? "" : screen.bad("   " + failed + " failed"))));
        lines.add(row("delivered", delivered()));
        lines.add(row("lost", lost == 0 ? screen.good("0") : screen.bad(number(lost))));
        lines.add(row("duplicated", duplicated()));
        if (duplicates() > 0) {
            lines.add(row("", "delivery is at least once: a message is sent again if its acknowledgement was"));
            lines.add(row("", "in flight when the leader or a connection died, or came after the ack wait"));
        }
        lines.add(row("order", orderHeld() ? screen.good("held") : screen.bad("broken")));
        lines.add(row(
                "longest pause",
                String.format(Locale.ROOT, "%.2f s", longestPauseMillis / 1000.0) + " between two acknowledgements"));
        lines.add(row("killed node", caughtUp ? screen.good("caught up") : screen.bad("did not catch up")));
        if (isSlow(slowness)) {
            lines.add(row("machine", "slow: " + describeSlowness(slowness)));
        }
        if (reopenedSessions > 0) {
            lines.add(row("sessions", reopenedSessions + " had to be opened again"));
        }
        failures.forEach(failure -> lines.add("  " + screen.bad(failure)));
        deliveries.forEach(totals -> totals.violations().forEach(what -> lines.add("  " + screen.bad(what))));
        return lines;
    }

    private String delivered() {
        int least = deliveries.stream()
                .mapToInt(DeliveryRecord.Totals::distinct)
                .min()
                .orElse(0);
        int most = deliveries.stream()
                .mapToInt(DeliveryRecord.Totals::distinct)
                .max()
                .orElse(0);
        String each = least == most ? number(least) : number(least) + " to " + number(most);
        return each + " to each of " + deliveries.size() + " subscribers";
    }

    private int duplicates() {
        return deliveries.stream().mapToInt(DeliveryRecord.Totals::duplicates).sum();
    }

    private String duplicated() {
        int all = duplicates();
        int flagged = deliveries.stream()
                .mapToInt(DeliveryRecord.Totals::flaggedDuplicates)
                .sum();
        if (all == 0) {
            return "0";
        }
        return number(all) + (all == flagged ? ", all" : ", " + number(flagged) + " of them")
                + " flagged as redelivered";
    }

    static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value).replace(',', ' ');
    }

    private static String row(String name, String value) {
        return String.format(Locale.ROOT, "  %-14s %s", name, value);
    }

    static boolean isSlow(double slowness) {
        return slowness >= StallMeter.SLOW;
    }

    static String describeSlowness(double slowness) {
        return String.format(Locale.ROOT, "programs take %.0f times as long here as on an idle machine", slowness);
    }
}

package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.cli.importer.ChannelImportResult;
import io.stanchion.node.cli.importer.OldStore;
import io.stanchion.node.cli.importer.StoreImporter;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Shows on a terminal how far an import is, and at its end what was moved. */
final class ImportPrinter implements StoreImporter.Progress {
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int NAME_WIDTH_MIN = 8;

    private final PrintWriter out;
    private final PrintWriter err;
    private final OldStore store;
    private final long bytesOfAll;
    private final long beganNanos = System.nanoTime();
    private long nextLineNanos = beganNanos + LINE_NANOS;

    ImportPrinter(PrintWriter out, PrintWriter err, OldStore store) throws IOException {
        this.out = out;
        this.err = err;
        this.store = store;
        this.bytesOfAll = store.messageBytes();
    }

    @Override
    public void at(String channel, long messages, long bytes) {
        if (System.nanoTime() - nextLineNanos >= 0) {
            nextLineNanos = System.nanoTime() + LINE_NANOS;
            err.printf(
                    Locale.ROOT,
                    "%3d %%  %s: %s%n",
                    Math.min(100, 100 * bytes / Math.max(1, bytesOfAll)),
                    channel,
                    count(messages, "message", "messages"));
            err.flush();
        }
    }

    /** Returns whether every channel could be moved completely. */
    boolean print(List<ChannelImportResult> channels, boolean isCheck) {
        int width = channels.stream()
                .mapToInt(channel -> channel.channel().length())
                .reduce(NAME_WIDTH_MIN, Math::max);
        String row = "%-" + width + "s  %12s  %20s  %8s%n";
        out.printf(Locale.ROOT, row, "CHANNEL", "MESSAGES", "SEQUENCES", "DURABLES");
        long messages = 0;
        long durables = 0;
        long failed = 0;
        for (ChannelImportResult channel : channels) {
            String sequences = channel.messages() == 0 ? "-" : channel.first() + ".." + channel.last();
            String count = String.format(Locale.ROOT, "%,d", channel.messages());
            out.printf(Locale.ROOT, row, channel.channel(), count, sequences, channel.durables());
            channel.notes().forEach(note -> out.println("    " + note));
            messages += channel.messages();
            durables += channel.durables();
            failed += channel.failure().isEmpty() ? 0 : 1;
        }
        out.printf(
                Locale.ROOT,
                "%n%s %s, in %.1f s%n",
                isCheck ? "Found" : "Moved",
                ImportKind.CHANNELS.totals(
                        channels.stream().filter(ChannelImportResult::isMoved).count(), messages, durables),
                (System.nanoTime() - beganNanos) / 1e9);
        printAdvice(failed, isCheck);
        out.flush();
        return failed == 0;
    }

    private void printAdvice(long failed, boolean isCheck) {
        if (failed > 0) {
            out.println((isCheck
                            ? count(failed, "channel") + " cannot be moved"
                            : count(failed, "channel was", "channels were") + " not moved")
                    + " completely; the table says why. Repeat this command afterwards.");
        }
        if (store.clientCount() > 0) {
            out.println(count(store.clientCount(), "client was", "clients were")
                    + " connected to the old server. Clients connect to this one with"
                    + " their client IDs, and resume their durables.");
        }
    }
}

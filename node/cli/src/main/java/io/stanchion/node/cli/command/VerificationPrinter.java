package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.cli.importer.ImportVerifier;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.Consumer;

/** Shows on a terminal how the channels of an old server compare with those of the cluster, each as soon as it is known. */
final class VerificationPrinter implements Consumer<ImportVerifier.Result> {
    private final ImportKind kind;
    private final PrintWriter out;
    private long channels;
    private long different;
    private long messages;
    private long durables;
    private long uncertain;

    public VerificationPrinter(ImportKind kind, PrintWriter out) {
        this.kind = kind;
        this.out = out;
    }

    @Override
    public void accept(ImportVerifier.Result channel) {
        channels++;
        different += channel.differences() > 0 ? 1 : 0;
        messages += channel.messages();
        durables += channel.durables();
        uncertain += channel.notes().size();
        out.printf(
                Locale.ROOT,
                "%s: %s, %s and %s compared%n",
                TerminalSanitizer.of(channel.channel()),
                verdict(channel),
                count(channel.messages(), "message", "messages"),
                count(channel.durables(), kind.reader));
        channel.named().forEach(this::printIndented);
        if (channel.differences() > channel.named().size()) {
            printIndented("and " + count(channel.differences() - channel.named().size(), "more difference"));
        }
        channel.notes().forEach(this::printIndented);
        out.flush();
    }

    private static String verdict(ImportVerifier.Result channel) {
        if (channel.differences() > 0) {
            return "DIFFERENT";
        }
        return channel.notes().isEmpty() ? "equal" : "equal messages";
    }

    private void printIndented(String sentence) {
        out.println("    " + TerminalSanitizer.of(sentence));
    }

    /** Returns whether there is no difference. */
    boolean printSummary() {
        String agreement = uncertain == 0
                ? "no difference"
                : "the messages are equal, but the position of " + count(uncertain, "durable")
                        + " could not be verified";
        out.printf(
                Locale.ROOT,
                "%nCompared %s: %s%n",
                kind.totals(channels, messages, durables),
                different == 0
                        ? agreement
                        : count(different, kind.container + " differs", kind.container + "s differ"));
        out.flush();
        return different == 0;
    }
}

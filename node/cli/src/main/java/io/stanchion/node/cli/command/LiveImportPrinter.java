package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.cli.importer.LiveImport;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Shows on a terminal the lag of an import from a running server, and at its end what is stored. */
final class LiveImportPrinter implements LiveImport.Listener {
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int CLIENTS_NAMED_MAX = 3;

    private final ImportKind kind;
    private final PrintWriter out;
    private final PrintWriter err;
    private long nextLineNanos = System.nanoTime();
    private String lastLine = "";

    LiveImportPrinter(ImportKind kind, PrintWriter out, PrintWriter err) {
        this.kind = kind;
        this.out = out;
        this.err = err;
    }

    @Override
    public void onProgress(int channels, long lag, List<String> clients) {
        String line = "lag " + count(lag, "message", "messages") + " in " + count(channels, kind.container)
                + "; the old server has " + name(clients);
        if (!line.equals(lastLine) && System.nanoTime() - nextLineNanos >= 0) {
            nextLineNanos = System.nanoTime() + LINE_NANOS;
            onWarning(line);
        }
    }

    private static String name(List<String> clients) {
        if (clients.isEmpty()) {
            return "no clients";
        }
        String first = String.join(", ", clients.subList(0, Math.min(clients.size(), CLIENTS_NAMED_MAX)));
        return "clients: " + first + (clients.size() > CLIENTS_NAMED_MAX ? " and more" : "");
    }

    @Override
    public void onWarning(String sentence) {
        lastLine = sentence;
        err.println(TerminalSanitizer.of(sentence));
        err.flush();
    }

    /**
     * Returns whether every channel is complete.
     *
     * @param verb begins the summary
     */
    boolean print(List<LiveImport.Result> channels, String verb) {
        Table table = new Table(
                kind.container.toUpperCase(Locale.ROOT),
                ":MESSAGES",
                ":SEQUENCES",
                ":" + kind.reader.toUpperCase(Locale.ROOT) + "S");
        for (LiveImport.Result channel : channels) {
            String sequences = channel.messages() == 0 ? "-" : channel.first() + ".." + channel.last();
            String count = String.format(Locale.ROOT, "%,d", channel.messages());
            table.add(channel.channel(), count, sequences, channel.durables());
        }
        table.print(out);
        out.println();
        long failed = 0;
        for (LiveImport.Result channel : channels) {
            if (!channel.failure().isEmpty()) {
                failed++;
                out.println(TerminalSanitizer.of(channel.channel() + ": NOT COMPLETE: " + channel.failure()));
            }
            channel.notes().forEach(note -> out.println(TerminalSanitizer.of(channel.channel() + ": " + note)));
        }
        out.println(verb + " "
                + kind.totals(
                        channels.size(),
                        channels.stream().mapToLong(LiveImport.Result::messages).sum(),
                        channels.stream().mapToLong(LiveImport.Result::durables).sum()));
        if (failed > 0) {
            out.println(count(failed, kind.container + " is", kind.container + "s are")
                    + " not complete, so the move has not ended. The lines above say why."
                    + " Repeat this command afterwards.");
        }
        out.flush();
        return failed == 0;
    }
}

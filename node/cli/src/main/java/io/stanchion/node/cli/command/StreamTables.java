package io.stanchion.node.cli.command;

import io.stanchion.node.admin.EffectiveLimits;
import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.admin.StoredStream;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.Progress;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.admin.StreamSummary;
import java.io.PrintWriter;
import java.util.List;

/** The lists of {@code stanchion streams} and {@code consumers} as tables. */
final class StreamTables {

    private StreamTables() {}

    static void printStreams(AdminReply reply, PrintWriter out) {
        if (reply.getStreamsCount() > 0) {
            printTable(reply.getStreamsList(), out);
            ChannelTables.printLeftOut(reply, out);
        } else if (reply.getJetstream()) {
            out.println("there are no streams yet");
        }
        if (!reply.getJetstream()) {
            out.println("JetStream is off; \"jetstream {}\" in the configuration of all nodes turns it on");
        }
    }

    private static void printTable(List<StreamSummary> streams, PrintWriter out) {
        Table table = TableCells.storageTable("STREAM", ":CONSUMERS", "RETENTION", "SUBJECTS");
        for (StreamSummary stream : streams) {
            table.add(
                    StoredStream.qualifiedName(stream.getAccount(), stream.getName()),
                    stream.getMessages(),
                    ChannelTables.size(stream.getBytes()),
                    TableCells.sequence(stream.getFirstSequence()),
                    TableCells.sequence(stream.getLastSequence()),
                    TableCells.ago(stream.hasLastMessageMillis(), stream.getLastMessageMillis()),
                    stream.getConsumers(),
                    stream.getRetention(),
                    subjects(stream.getSubjectsList()));
        }
        table.print(out);
    }

    static void printLimits(AdminReply reply, PrintWriter out) {
        Table table = new Table("STREAM", "LIMIT", ":VALUE");
        for (StreamSummary stream : reply.getStreamsList()) {
            String name = StoredStream.qualifiedName(stream.getAccount(), stream.getName());
            EffectiveLimits.describe(stream).forEach((limit, value) -> table.add(name, limit, value));
        }
        table.print(out);
    }

    static void printConsumers(AdminReply reply, PrintWriter out) {
        if (reply.getStreamConsumersCount() == 0) {
            out.println("no consumers of JetStream; \"stanchion durables\" lists those of channels");
            return;
        }
        Table table = TableCells.progressTable("STREAM", "CONSUMER", "FILTER");
        for (StreamConsumerSummary consumer : reply.getStreamConsumersList()) {
            table.add(
                    StoredStream.qualifiedName(consumer.getAccount(), consumer.getStream()),
                    consumer.getName(),
                    consumer.getLag(),
                    TableCells.duration(consumer.getLagMillis() != 0, consumer.getLagMillis()),
                    consumer.getUnacknowledged()
                            + (consumer.getMaxAckPending() == 0 ? "" : "/" + consumer.getMaxAckPending()),
                    TableCells.duration(consumer.getUnacknowledged() != 0, consumer.getUnacknowledgedMillis()),
                    consumer.getRedelivered(),
                    consumer.getExhausted(),
                    clients(consumer),
                    subjects(consumer.getFiltersList()));
        }
        table.print(out);
        ChannelTables.printLeftOut(reply, out);
        out.println("\"stanchion explain STREAM CONSUMER\" says why a consumer gets nothing");
    }

    private static String clients(StreamConsumerSummary consumer) {
        boolean isOffline = consumer.getProgress() == Progress.OFFLINE;
        if (consumer.getPush()) {
            return isOffline ? "not bound" : "bound";
        }
        return isOffline ? "no pulls" : HumanFormat.count(consumer.getWaitingPulls(), "waiting pull");
    }

    private static String subjects(List<String> subjects) {
        return subjects.isEmpty() ? TableCells.NONE : String.join(" ", subjects);
    }
}

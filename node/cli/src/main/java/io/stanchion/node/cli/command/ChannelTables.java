package io.stanchion.node.cli.command;

import io.stanchion.node.admin.HumanFormat;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ClientInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.MemberInfo;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The lists of {@code stanchion channels}, {@code durables} and {@code clients} as tables. */
final class ChannelTables {
    private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB"};

    private ChannelTables() {}

    static void printChannels(AdminReply reply, PrintWriter out) {
        if (reply.getChannelsCount() == 0) {
            out.println("there are no channels yet");
            return;
        }
        Table table = TableCells.storageTable("CHANNEL", ":SUBSCRIPTIONS");
        for (ChannelInfo channel : reply.getChannelsList()) {
            int offline = channel.getSubscriptions() - channel.getOnline();
            table.add(
                    channel.getName(),
                    channel.getMessages(),
                    size(channel.getBytes()),
                    TableCells.sequence(channel.getFirstSequence()),
                    TableCells.sequence(channel.getLastSequence()),
                    TableCells.ago(channel.hasLastMessageMillis(), channel.getLastMessageMillis()),
                    channel.getOnline() + (offline == 0 ? "" : " + " + offline + " offline"));
        }
        table.print(out);
        printLeftOut(reply, out);
    }

    static void printConsumers(AdminReply reply, PrintWriter out) {
        if (reply.getConsumersCount() == 0) {
            out.println("no subscriptions or durables");
            return;
        }
        Table table = TableCells.progressTable("CHANNEL", "DURABLE");
        for (ConsumerInfo consumer : reply.getConsumersList()) {
            table.add(
                    consumer.getChannel(),
                    name(consumer),
                    consumer.getLag(),
                    TableCells.duration(consumer.getLag() != 0, consumer.getLagMillis()),
                    consumer.getUnacknowledged() + "/" + window(consumer),
                    TableCells.duration(consumer.getUnacknowledged() != 0, consumer.getUnacknowledgedMillis()),
                    consumer.getRedelivered(),
                    consumer.getExhausted(),
                    clients(consumer.getMembersList()));
        }
        table.print(out);
        printLeftOut(reply, out);
        out.println("\"stanchion explain CHANNEL DURABLE\" says why a consumer gets nothing");
    }

    private static String name(ConsumerInfo consumer) {
        boolean isNamed = !consumer.getDurableName().isEmpty()
                || !consumer.getQueueGroup().isEmpty();
        return isNamed ? HumanFormat.nameOf(consumer) : TableCells.NONE;
    }

    private static long window(ConsumerInfo consumer) {
        return consumer.getMembersList().stream()
                .mapToLong(MemberInfo::getMaxInFlight)
                .sum();
    }

    private static String clients(List<MemberInfo> members) {
        return members.stream()
                .map(member ->
                        member.getClientId() + (member.getOnline() ? formatNode(member.getNode()) : " (offline)"))
                .collect(Collectors.joining(", "));
    }

    private static String formatNode(String node) {
        return node.isEmpty() ? " (not connected)" : "@" + node;
    }

    static void printClients(AdminReply reply, PrintWriter out) {
        if (reply.getClientsCount() == 0) {
            out.println("no streaming client is connected");
            return;
        }
        Table table = new Table("CLIENT", "NODE", ":SUBSCRIPTIONS", ":UNACKED", ":HEARTBEATS MISSED");
        for (ClientInfo client : reply.getClientsList()) {
            table.add(
                    client.getClientId(),
                    client.getNode().isEmpty() ? "not connected" : client.getNode(),
                    client.getSubscriptions(),
                    client.getUnacknowledged(),
                    client.getHeartbeatsMissed());
        }
        table.print(out);
        printLeftOut(reply, out);
    }

    static void printLeftOut(AdminReply reply, PrintWriter out) {
        if (reply.getLeftOut() > 0) {
            out.println("and " + reply.getLeftOut() + " more");
        }
    }

    /** {@code 512 B}, {@code 1.5 kB} or {@code 120 MB}. */
    static String size(long bytes) {
        double size = bytes;
        int unit = 0;
        while (size >= 1000 && unit < UNITS.length - 1) {
            size /= 1000;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 || size >= 100 ? "%.0f %s" : "%.1f %s", size, UNITS[unit]);
    }
}

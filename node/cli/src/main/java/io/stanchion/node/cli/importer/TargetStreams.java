package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ExportStreamRequest;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ExportPage;
import io.stanchion.proto.jetstream.ExportQuery;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.StoredMessage;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads the streams that the cluster has stored or staged for one account, with read-only admin requests. */
public final class TargetStreams {
    private final TargetReader.Queries cluster;
    private final JetStreamSettings settings;

    /** @param account empty for the only account with JetStream */
    public TargetStreams(TargetReader.Queries cluster, String account) throws IOException {
        this.cluster = cluster;
        settings = ask(account, "", ExportQuery.newBuilder()).getJetstreamSettings();
    }

    public String account() {
        return settings.getAccounts(0).getAccount();
    }

    JetStreamSettings settings() {
        return settings;
    }

    private AdminReply ask(String account, String stream, ExportQuery.Builder query) throws IOException {
        return TargetReader.accepted(cluster.ask(AdminRequest.newBuilder()
                .setExportStream(ExportStreamRequest.newBuilder()
                        .setAccount(account)
                        .setStream(stream)
                        .setQuery(query))));
    }

    private ExportPage page(String stream, ExportQuery.Builder query) throws IOException {
        return ask(account(), stream, query).getExported();
    }

    /** The stream ID is 0 if there is no such stream. */
    ExportPage describe(String stream) throws IOException {
        return page(stream, ExportQuery.newBuilder().setDescribe(ExportQuery.Lookup.ACTIVE_OR_STAGED));
    }

    /** The names of the streams of an unfinished import. */
    NavigableSet<String> staged() throws IOException {
        NavigableSet<String> names = new TreeSet<>();
        String after = "";
        while (names.addAll(
                page("", ExportQuery.newBuilder().setStagedAfter(after)).getStagedList())) {
            after = names.last();
        }
        return names;
    }

    Map<String, ExportedConsumer> consumers(long streamId) throws IOException {
        NavigableMap<String, ExportedConsumer> consumers = new TreeMap<>();
        while (true) {
            ExportPage page = page(
                    "",
                    ExportQuery.newBuilder()
                            .setStreamId(streamId)
                            .setConsumersAfter(consumers.isEmpty() ? "" : consumers.lastKey()));
            if (page.getConsumersCount() == 0) {
                return consumers;
            }
            page.getConsumersList().forEach(consumer -> consumers.put(consumer.getName(), consumer));
        }
    }

    /** One page of messages, with all their data. */
    ExportPage messages(long streamId, long from) throws IOException {
        ExportQuery.Builder query =
                ExportQuery.newBuilder().setStreamId(streamId).setMessagesFrom(from);
        ExportPage page = page("", query);
        while (page.getNextOffset() > 0) {
            ByteString data = page.getMessages(0).getData();
            page = page("", query.setDataOffset(page.getNextOffset()));
            if (page.getLargeBytes() > 0) { // otherwise the message was deleted meanwhile
                StoredMessage part = page.getMessages(0);
                page = page.toBuilder()
                        .setMessages(0, part.toBuilder().setData(data.concat(part.getData())))
                        .build();
            }
        }
        return page;
    }
}

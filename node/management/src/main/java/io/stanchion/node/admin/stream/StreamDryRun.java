package io.stanchion.node.admin.stream;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.admin.DryRun;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.DeleteConsumerRequest;
import io.stanchion.proto.admin.DeleteStreamRequest;
import io.stanchion.proto.admin.PurgeStreamRequest;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.admin.StreamConsumersRequest;
import io.stanchion.proto.admin.StreamSummary;
import io.stanchion.proto.admin.StreamsRequest;
import java.io.IOException;
import java.util.List;

/** Says what the requests of {@link StreamCommands} would do, and binds each to the stream that it describes. See {@link DryRun}. */
public record StreamDryRun(DryRun.Cluster cluster) {
    public String describe(DeleteStreamRequest.Builder delete) throws IOException {
        StreamSummary stream = find(delete.getStream());
        delete.setStreamId(stream.getStreamId());
        return "This deletes %s with %s and %s."
                .formatted(
                        title(stream),
                        count(stream.getMessages(), "message"),
                        count(stream.getConsumers(), "consumer"));
    }

    /** Sets {@code up_to} to 0 if there is nothing to delete. */
    public String describe(PurgeStreamRequest.Builder purge) throws IOException {
        StreamSummary stream = find(purge.getStream());
        long last =
                purge.getUpTo() > 0 ? Math.min(purge.getUpTo(), stream.getLastSequence()) : stream.getLastSequence();
        long deleted = Math.max(0, Math.min(stream.getMessages(), last + 1 - stream.getFirstSequence()));
        purge.setStreamId(stream.getStreamId()).setUpTo(deleted == 0 ? 0 : last);
        return "This deletes up to %d of the %s of %s."
                .formatted(deleted, count(stream.getMessages(), "message"), title(stream));
    }

    public String describe(DeleteConsumerRequest.Builder delete) throws IOException {
        StreamSummary stream = find(delete.getStream());
        delete.setStreamId(stream.getStreamId());
        StreamConsumerSummary consumer = cluster
                .ask(AdminRequest.newBuilder()
                        .setStreamConsumers(StreamConsumersRequest.newBuilder().setStream(delete.getStream())))
                .getStreamConsumersList()
                .stream()
                .filter(each -> each.getName().equals(delete.getName()))
                .findAny()
                .orElseThrow(() -> new IOException(title(stream) + " has no consumer \"" + delete.getName() + "\""));
        return "This deletes consumer %s of %s with its position. It is %s behind."
                        .formatted(consumer.getName(), title(stream), count(consumer.getLag(), "message"))
                + (stream.getRetention().equals("interest")
                        ? " The messages that no other consumer needs are deleted too."
                        : "");
    }

    private StreamSummary find(String name) throws IOException {
        List<StreamSummary> named = name.isEmpty()
                ? List.of()
                : cluster.ask(AdminRequest.newBuilder()
                                .setStreams(StreamsRequest.newBuilder().setStream(name)))
                        .getStreamsList();
        if (named.isEmpty()) {
            throw new IOException("name a stream");
        } else if (named.size() > 1) {
            throw new IOException(StreamCommands.ambiguity(
                    name, named.stream().map(StreamSummary::getAccount).toList()));
        }
        return named.get(0);
    }

    private static String title(StreamSummary stream) {
        return "stream " + StoredStream.qualifiedName(stream.getAccount(), stream.getName());
    }
}

package io.stanchion.node.admin;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.DeleteConsumerRequest;
import io.stanchion.proto.admin.DeleteStreamRequest;
import io.stanchion.proto.admin.LimitStreamRequest;
import io.stanchion.proto.admin.MoveConsumerRequest;
import io.stanchion.proto.admin.PurgeStreamRequest;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.admin.StreamConsumersRequest;
import io.stanchion.proto.admin.StreamSummary;
import io.stanchion.proto.admin.StreamsRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;

/** Says what the requests of {@link StreamCommands} would do, and binds each to the stream that it describes. See {@link DryRun}. */
record StreamDryRun(DryRun.Cluster cluster) {
    String describe(DeleteStreamRequest.Builder delete) throws IOException {
        StreamSummary stream = find(delete.getStream());
        delete.setStreamId(stream.getStreamId());
        return "This deletes %s with %s and %s."
                .formatted(
                        title(stream),
                        count(stream.getMessages(), "message"),
                        count(stream.getConsumers(), "consumer"));
    }

    /** Sets {@code up_to} to 0 if there is nothing to delete. */
    String describe(PurgeStreamRequest.Builder purge) throws IOException {
        StreamSummary stream = find(purge.getStream());
        long last =
                purge.getUpTo() > 0 ? Math.min(purge.getUpTo(), stream.getLastSequence()) : stream.getLastSequence();
        long deleted = Math.max(0, Math.min(stream.getMessages(), last + 1 - stream.getFirstSequence()));
        purge.setStreamId(stream.getStreamId()).setUpTo(deleted == 0 ? 0 : last);
        return "This deletes up to %d of the %s of %s."
                        .formatted(deleted, count(stream.getMessages(), "message"), title(stream))
                + (purge.getSubject().isEmpty() ? "" : " It keeps those that do not match " + purge.getSubject());
    }

    String describe(DeleteConsumerRequest.Builder delete) throws IOException {
        StreamSummary stream = find(delete.getStream());
        delete.setStreamId(stream.getStreamId());
        StreamConsumerSummary consumer = find(stream, delete.getName());
        return "This deletes consumer %s of %s with its position. It is %s behind."
                        .formatted(consumer.getName(), title(stream), count(consumer.getLag(), "message"))
                + (stream.getRetention().equals("interest")
                        ? " The messages that no other consumer needs are deleted too."
                        : "");
    }

    String describe(LimitStreamRequest.Builder limits) throws IOException {
        StreamSummary stream = find(limits.getStream());
        limits.setStreamId(stream.getStreamId());
        StringJoiner text = new StringJoiner(" ");
        text.add("This changes the limits of %s, which stores %s."
                .formatted(title(stream), count(stream.getMessages(), "message")));
        if (limits.getMaxAgeMillis() > 0) {
            text.add(LimitsDryRun.ofAge(limits.getMaxAgeMillis()));
        }
        if (stream.getDiscardsNew() && (limits.getMaxMsgs() > 0 || limits.getMaxBytes() > 0)) {
            return text + " Its discard policy is new, so limits of count and size only refuse further messages.";
        }
        if (limits.getMaxMsgs() > 0) {
            text.add(LimitsDryRun.ofMessages(Math.max(0, stream.getMessages() - limits.getMaxMsgs())));
        }
        if (limits.getMaxBytes() > 0) {
            text.add(LimitsDryRun.ofBytes(Math.max(0, stream.getBytes() - limits.getMaxBytes())));
        }
        return text.toString();
    }

    /** Also replaces the end of the stream with its present sequence, so that no later message is skipped. */
    String describe(MoveConsumerRequest.Builder move) throws IOException {
        StreamSummary stream = find(move.getStream());
        StreamConsumerSummary consumer = find(stream, move.getName());
        move.setStreamId(stream.getStreamId());
        long end = stream.getLastSequence() + 1;
        String target;
        if (move.getToAgeMillis() != 0) {
            target = "the first message of the last " + HumanFormat.duration(move.getToAgeMillis());
        } else if (move.getToTimeMillis() != 0) {
            target = "the first message since " + Instant.ofEpochMilli(move.getToTimeMillis());
        } else {
            long first = stream.getMessages() == 0 ? end : stream.getFirstSequence();
            long next = move.getToEnd() ? end : Math.max(first, Math.min(end, move.getToSequence()));
            move.setToSequence(next).clearToStart().clearToEnd();
            target = "message " + next;
        }
        return "This moves consumer %s of %s to %s. It is %s behind now. All earlier messages count as acknowledged%s."
                .formatted(
                        consumer.getName(),
                        title(stream),
                        target,
                        count(consumer.getLag(), "message"),
                        stream.getRetention().equals("limits")
                                ? ""
                                : ", and are deleted unless another consumer needs them");
    }

    private StreamConsumerSummary find(StreamSummary stream, String consumer) throws IOException {
        StreamConsumersRequest.Builder ofStream =
                StreamConsumersRequest.newBuilder().setStream(stream.getAccount() + "/" + stream.getName());
        return cluster.ask(AdminRequest.newBuilder().setStreamConsumers(ofStream)).getStreamConsumersList().stream()
                .filter(each -> each.getName().equals(consumer))
                .findAny()
                .orElseThrow(() -> new IOException(title(stream) + " has no consumer \"" + consumer + "\""));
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
            throw new IOException(StreamQueries.ambiguity(
                    name, named.stream().map(StreamSummary::getAccount).toList()));
        }
        return named.get(0);
    }

    private static String title(StreamSummary stream) {
        return "stream " + StoredStream.qualifiedName(stream.getAccount(), stream.getName());
    }
}

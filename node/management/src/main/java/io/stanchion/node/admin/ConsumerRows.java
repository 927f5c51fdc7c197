package io.stanchion.node.admin;

import io.stanchion.node.admin.ChannelInventory.BusyLeaderException;
import io.stanchion.node.admin.ChannelInventory.NotLeaderException;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AllConsumersRequest;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.ConsumerRow;
import io.stanchion.proto.admin.ConsumerRow.State;
import io.stanchion.proto.admin.MemberInfo;
import io.stanchion.proto.admin.Progress;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.raftsm.model.view.ListPage;
import java.util.ArrayList;
import java.util.List;

/** Lists the consumers of NATS Streaming and of JetStream together. Runs on the leader. */
record ConsumerRows(ChannelInventory channels, StreamInventory streams) {
    /** The server manages the consumers of these streams. Deleting one would lose sessions or their messages. */
    private static final String MQTT_PREFIX = "$MQTT_";

    void list(AllConsumersRequest request, AdminReply.Builder reply)
            throws AdminException, NotLeaderException, BusyLeaderException, InterruptedException {
        List<ConsumerRow> rows = new ArrayList<>();
        if (request.getStream().isEmpty()) {
            ListPage<ConsumerInfo> found = channels.consumers(request.getChannel());
            reply.setUnfinished(found.total() > found.items().size());
            found.items().stream()
                    .filter(consumer -> isAsked(request, HumanFormat.nameOf(consumer)))
                    .forEach(consumer -> rows.add(rowOf(consumer)));
        }
        if (request.getChannel().isEmpty() && streams.isServed()) {
            ofStreams(request, reply).forEach(consumer -> rows.add(rowOf(consumer)));
        }
        reply.addAllRows(ListSelection.of(request).page(rows, reply));
    }

    private static boolean isAsked(AllConsumersRequest request, String name) {
        return request.getName().isEmpty() || request.getName().equals(name);
    }

    private List<StreamConsumerSummary> ofStreams(AllConsumersRequest request, AdminReply.Builder reply)
            throws AdminException, InterruptedException {
        StreamQueries queries = new StreamQueries(streams);
        List<StoredStream> read = queries.find(request.getStream()).stream()
                .filter(stream -> !stream.name().startsWith(MQTT_PREFIX))
                .toList();
        if (request.getName().isEmpty()) {
            ConsumerLister.Listing listing = streams.observe(read);
            reply.setUnfinished(reply.getUnfinished() || !listing.isComplete());
            return streams.summaries(listing.consumers());
        }
        List<StreamConsumerSnapshot> all = queries.consumersOf(read); // a repair needs exact figures
        reply.setUnfinished(reply.getUnfinished()
                || read.stream()
                                .mapToLong(stream -> stream.state().getConsumerCount())
                                .sum()
                        > StreamInventory.CONSUMERS_MAX);
        List<StreamConsumerSnapshot> asked = all.stream()
                .filter(consumer -> isAsked(request, consumer.name()))
                .toList();
        return asked.size() == 1 ? streams.explained(asked) : streams.summaries(asked);
    }

    private static ConsumerRow rowOf(ConsumerInfo consumer) {
        return ConsumerRow.newBuilder()
                .setName(HumanFormat.nameOf(consumer))
                .setSource(consumer.getChannel())
                .setState(consumer.getPaused() ? State.PAUSED : stateOf(consumer.getProgress()))
                .setLag(consumer.getLag())
                .setLagMillis(consumer.getLagMillis())
                .setUnacknowledged(consumer.getUnacknowledged())
                .addAllClients(consumer.getMembersList().stream()
                        .map(MemberInfo::getClientId)
                        .toList())
                .setOfChannel(consumer)
                .build();
    }

    private static ConsumerRow rowOf(StreamConsumerSummary consumer) {
        return ConsumerRow.newBuilder()
                .setName(consumer.getName())
                .setSource(StoredStream.qualifiedName(consumer.getAccount(), consumer.getStream()))
                .setState(consumer.getPausedMillis() > 0 ? State.PAUSED : stateOf(consumer.getProgress()))
                .setLag(consumer.getLag())
                .setLagMillis(consumer.getLagMillis())
                .setUnacknowledged(consumer.getUnacknowledged())
                .setOfStream(consumer)
                .build();
    }

    private static State stateOf(Progress progress) {
        return State.valueOf(progress.name());
    }
}

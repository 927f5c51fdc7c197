package io.stanchion.node.admin;

import static io.stanchion.node.admin.DryRunQueries.firstSequence;
import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.ConvertChannelRequest;
import io.stanchion.proto.admin.DeleteChannelRequest;
import io.stanchion.proto.admin.DeleteDurableRequest;
import io.stanchion.proto.admin.MemberInfo;
import io.stanchion.proto.admin.MoveDurableRequest;
import io.stanchion.proto.admin.PurgeRequest;
import java.io.IOException;
import java.util.Optional;

/**
 * What a destructive request would do. It is determined with read-only requests.
 *
 * @param effect in sentences
 * @param request bound to the channel, the consumer and the messages that the sentences describe. It does not affect later ones. Empty if
 *     there is nothing to do
 */
public record DryRun(String effect, Optional<AdminRequest> request) {
    /** Answers read-only requests. */
    @FunctionalInterface
    public interface Cluster {
        /** @throws IOException with the reason, if the request is refused */
        AdminReply ask(AdminRequest.Builder question) throws IOException;
    }

    /** @throws IOException with the reason, if the request names something unknown, or lacks {@code force} */
    public static DryRun of(AdminRequest request, Cluster cluster) throws IOException {
        DryRunQueries queries = new DryRunQueries(cluster);
        AdminRequest.Builder bound = request.toBuilder();
        String effect = switch (request.getRequestCase()) {
            case PURGE -> purge(bound.getPurgeBuilder(), queries);
            case LIMIT_CHANNEL -> LimitsDryRun.describe(bound.getLimitChannelBuilder(), queries);
            case DELETE_CHANNEL -> deleteChannel(bound.getDeleteChannelBuilder(), queries);
            case CONVERT_CHANNEL -> convertChannel(bound.getConvertChannelBuilder(), queries);
            case MOVE_DURABLE -> moveDurable(bound.getMoveDurableBuilder(), queries);
            case DELETE_DURABLE -> deleteDurable(bound.getDeleteDurableBuilder(), queries);
            case PURGE_STREAM -> new StreamDryRun(cluster).describe(bound.getPurgeStreamBuilder());
            case DELETE_STREAM -> new StreamDryRun(cluster).describe(bound.getDeleteStreamBuilder());
            case DELETE_CONSUMER -> new StreamDryRun(cluster).describe(bound.getDeleteConsumerBuilder());
            case LIMIT_STREAM -> new StreamDryRun(cluster).describe(bound.getLimitStreamBuilder());
            case MOVE_CONSUMER -> new StreamDryRun(cluster).describe(bound.getMoveConsumerBuilder());
            case DISCONNECT -> disconnect(request.getDisconnect().getClientId(), queries);
            case OPEN ->
                "This admits clients, and permanently ends the wait for an import. A channel that clients publish to cannot"
                        + " be imported afterwards.";
            default -> throw new IllegalArgumentException(request.getRequestCase() + " is not destructive");
        };
        boolean deletesNothing = (bound.hasPurge() && bound.getPurge().getUpTo() == 0)
                || (bound.hasPurgeStream() && bound.getPurgeStream().getUpTo() == 0);
        return new DryRun(effect, deletesNothing ? Optional.empty() : Optional.of(bound.build()));
    }

    private static String purge(PurgeRequest.Builder purge, DryRunQueries queries) throws IOException {
        ChannelInfo channel = queries.channel(purge.getChannel());
        long last = channel.getLastSequence();
        if (purge.getUpTo() > 0) {
            last = Math.min(last, purge.getUpTo());
        }
        if (purge.getOlderThanMillis() > 0) {
            last = Math.min(last, queries.firstYoungerThan(channel, purge.getOlderThanMillis()) - 1);
        }
        long deleted = Math.max(0, Math.min(channel.getMessages(), last + 1 - firstSequence(channel)));
        purge.setChannelId(channel.getChannelId()).setUpTo(deleted == 0 ? 0 : last);
        return "This deletes %d of the %s of channel %s."
                .formatted(deleted, count(channel.getMessages(), "message"), channel.getName());
    }

    private static String deleteChannel(DeleteChannelRequest.Builder delete, DryRunQueries queries) throws IOException {
        ChannelInfo channel = queries.channel(delete.getChannel());
        requireUnused(channel.getOnline(), delete.getForce(), "channel " + channel.getName());
        delete.setChannelId(channel.getChannelId());
        return "This deletes channel %s with %s and %s."
                .formatted(
                        channel.getName(),
                        count(channel.getMessages(), "message"),
                        count(channel.getSubscriptions(), "subscription"));
    }

    private static String convertChannel(ConvertChannelRequest.Builder convert, DryRunQueries queries)
            throws IOException {
        ChannelInfo channel = queries.channel(convert.getChannel());
        convert.setChannelId(channel.getChannelId());
        return "This permanently turns channel " + channel.getName() + " with "
                + count(channel.getMessages(), "message")
                + " into an ordinary stream. NATS Streaming cannot resume its durables afterwards, and only the permissions of JetStream protect it.";
    }

    private static String deleteDurable(DeleteDurableRequest.Builder delete, DryRunQueries queries) throws IOException {
        ConsumerInfo consumer = queries.consumer(delete.getChannel(), delete.getName(), delete.getClientId());
        long online =
                consumer.getMembersList().stream().filter(MemberInfo::getOnline).count();
        requireUnused(online, delete.getForce(), title(consumer));
        delete.setConsumerId(consumer.getConsumerId());
        return "This deletes %s with its position. It is %s behind."
                .formatted(title(consumer), count(consumer.getLag(), "message"));
    }

    private static void requireUnused(long subscribers, boolean isForced, String what) throws IOException {
        if (subscribers > 0 && !isForced) {
            throw new IOException(what + " has " + count(subscribers, "subscriber")
                    + " online; stop the clients first, or add --force");
        }
    }

    private static String moveDurable(MoveDurableRequest.Builder move, DryRunQueries queries) throws IOException {
        ConsumerInfo consumer = queries.consumer(move.getChannel(), move.getName(), move.getClientId());
        ChannelInfo channel = queries.channel(move.getChannel());
        long end = channel.getLastSequence() + 1;
        long next = Math.max(firstSequence(channel), Math.min(end, target(move, channel, queries)));
        move.setConsumerId(consumer.getConsumerId())
                .setToSequence(next)
                .clearToStart()
                .clearToEnd()
                .clearToTimeMillis()
                .clearToAgeMillis();
        long skipped = consumer.getLag() - (end - next);
        return "This moves %s to message %d. It is %s behind now, and %d afterwards."
                        .formatted(title(consumer), next, count(consumer.getLag(), "message"), end - next)
                + (skipped > 0 ? " It skips at least " + count(skipped, "unacknowledged message") + "." : "");
    }

    private static long target(MoveDurableRequest.Builder move, ChannelInfo channel, DryRunQueries queries)
            throws IOException {
        if (move.getToSequence() > 0) {
            return move.getToSequence();
        } else if (move.getToAgeMillis() > 0) {
            return queries.firstYoungerThan(channel, move.getToAgeMillis());
        } else if (move.getToTimeMillis() != 0) {
            return queries.firstSince(channel, move.getToTimeMillis());
        }
        return move.getToEnd() ? channel.getLastSequence() + 1 : firstSequence(channel);
    }

    private static String disconnect(String clientId, DryRunQueries queries) throws IOException {
        String subscriptions = queries.client(clientId)
                .map(client -> count(client.getSubscriptions(), "subscription"))
                .orElse("subscriptions");
        return "This ends the session of client %s and its %s. Only its durables keep their positions."
                .formatted(clientId, subscriptions);
    }

    private static String title(ConsumerInfo consumer) {
        return DurableName.of(consumer) + " of channel " + consumer.getChannel();
    }
}

package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.proto.filestore.ChannelSnapshot;
import io.stanchion.proto.filestore.RaftOperation;
import io.stanchion.proto.filestore.RaftSnapshot;
import io.stanchion.proto.filestore.SentAndAcknowledged;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The channels of an old cluster, as its {@link RaftLog} has them: the last snapshot, and the entries after it, which are replayed here.
 */
final class OldLogReplay {
    private final Map<String, OldLogChannel> channels = new TreeMap<>();
    private boolean isIncomplete;

    /** Nothing was replayed since entries were missing. */
    private boolean isAfterGap;

    /** Entries are missing here. They may have said that a message was sent, so only an ack after them shows that a durable has it. */
    void missEntries() {
        isIncomplete = true;
        if (!isAfterGap) {
            isAfterGap = true;
            channels.values().forEach(OldLogChannel::missEntries);
        }
    }

    /** The leader that wrote the entries so far has stopped. */
    void endTerm() {
        channels.values().forEach(OldLogChannel::endTerm);
    }

    void restore(RaftSnapshot snapshot) {
        for (ChannelSnapshot channel : snapshot.getChannelsList()) {
            open(channel.getChannel(), channel.getChannelId()).ifPresent(opened -> opened.restore(channel));
        }
    }

    void replay(RaftOperation operation, long index) {
        isAfterGap = false;
        long id = operation.getChannelId();
        switch (operation.getType()) {
            case PUBLISH -> {
                List<MsgProto> messages = operation.getPublish().getMessagesList();
                if (!messages.isEmpty()) {
                    open(messages.get(0).getSubject(), id).ifPresent(channel -> channel.publish(messages, index));
                }
            }
            case SUBSCRIBE -> {
                SubscriptionRequest request = operation.getSubscribe().getRequest();
                open(request.getSubject(), id)
                        .ifPresent(channel -> channel.subscribe(
                                request, operation.getSubscribe().getAckInbox()));
            }
            case REMOVE_SUBSCRIPTION -> {
                UnsubscribeRequest request = operation.getUnsubscribe();
                find(request.getSubject()).ifPresent(channel -> channel.unsubscribe(request.getInbox()));
            }
            case CLOSE_SUBSCRIPTION -> {
                UnsubscribeRequest request = operation.getUnsubscribe();
                find(request.getSubject()).ifPresent(channel -> channel.close(request.getInbox()));
            }
            case SEND_AND_ACK -> {
                SentAndAcknowledged update = operation.getSentAndAcknowledged();
                find(update.getChannel()).ifPresent(channel -> channel.update(update));
            }
            case CONNECT ->
                disconnect(operation.getConnect().getRequest().getClientId()); // it replaces a session with its ID
            case DISCONNECT -> disconnect(operation.getDisconnect().getClientId());
            case DELETE_CHANNEL ->
                channels.computeIfPresent(
                        operation.getChannel(), (name, known) -> known.isNewerThan(id) ? known : null);
            default -> {} // the old server has no other operations
        }
    }

    private void disconnect(String clientId) {
        channels.values().forEach(channel -> channel.disconnect(clientId));
    }

    private Optional<OldLogChannel> find(String name) {
        return Optional.ofNullable(channels.get(name));
    }

    /**
     * Finds or creates a channel. Empty if the ID is of an earlier channel with this name: a snapshot can be newer than entries after it.
     */
    private Optional<OldLogChannel> open(String name, long id) {
        OldLogChannel channel = channels.get(name);
        if (channel == null || channel.isOlderThan(id)) {
            channel = new OldLogChannel(id);
            channels.put(name, channel);
            if (isIncomplete) {
                channel.missEntries();
            }
        }
        return channel.isNewerThan(id) ? Optional.empty() : Optional.of(channel);
    }

    // Answers

    Set<String> channels() {
        return channels.keySet();
    }

    @Nullable
    OldLogChannel channel(String name) {
        return channels.get(name);
    }

    /** Whether entries were missing, so that a channel may exist although it is not here. */
    boolean isIncomplete() {
        return isIncomplete;
    }

    List<StoredDurable> durables(String channel) {
        return find(channel).map(OldLogChannel::durables).orElse(List.of());
    }

    /** The last message that the log knows; 0 if it knows none. */
    long lastPublished(String channel) {
        return find(channel).map(OldLogChannel::last).orElse(0L);
    }
}

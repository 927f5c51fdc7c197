package io.stanchion.node.sql;

import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.view.ChangeTracker.Changed;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The changes that the database does not have yet. It has the latest state of each changed object and no messages, so its size is limited by
 * the size of the replicated state. The writer removes what it has written.
 */
final class MirrorBacklog {
    private final boolean withSessions;
    private final Predicate<String> canStore;
    private final BiPredicate<Long, Long> isStored;

    /** In the order in which they get their turn. */
    final Map<Long, ChannelChange> channels = new LinkedHashMap<>();

    final Set<Long> deletedChannels = new HashSet<>();
    final Map<String, ClientInfo> clients = new HashMap<>();
    final Set<String> deletedClients = new HashSet<>();
    PatternLimits patternLimits = PatternLimits.NONE;

    /** Whether this lists all channels, consumers and sessions. Then it replaces those in the database. */
    boolean isComplete;

    long index;
    long originNanos;

    /**
     * @param canStore whether the database can hold a channel of this name
     * @param isStored whether the database has rows for the consumer with this channel ID and consumer ID
     */
    MirrorBacklog(boolean withSessions, Predicate<String> canStore, BiPredicate<Long, Long> isStored) {
        this.withSessions = withSessions;
        this.canStore = canStore;
        this.isStored = isStored;
    }

    boolean isEmpty() {
        return !isComplete
                && channels.isEmpty()
                && deletedChannels.isEmpty()
                && clients.isEmpty()
                && deletedClients.isEmpty();
    }

    /** Copies the changed objects. Holds up apply. */
    void add(Changed changed) {
        if (changed.isComplete()) {
            isComplete = true;
            channels.clear();
            clients.clear();
        }
        index = changed.index();
        originNanos = changed.originNanos();
        patternLimits = changed.patternLimits();
        changed.channels().forEach(this::add);
        changed.consumers().forEach(this::add);
        if (withSessions) {
            changed.sessions().forEach(this::add);
        }
    }

    private void add(Channel channel) {
        if (channel.isDeleted()) {
            channels.remove(channel.id());
            deletedChannels.add(channel.id());
        } else if (QualifiedName.of(channel.name()).account().equals(QualifiedName.HOME)
                && canStore.test(channel.name())) {
            ChannelChange earlier = channels.get(channel.id());
            channels.put(
                    channel.id(), ChannelChange.of(channel, earlier == null ? new HashMap<>() : earlier.consumers()));
        }
    }

    private void add(Consumer consumer) {
        if (!withSessions && !consumer.isDurable()) {
            return;
        }
        add(consumer.channel()); // the position of a consumer must not be written before the messages that it has seen
        ChannelChange channel = channels.get(consumer.channel().id());
        if (channel == null) {
            return;
        }
        if (!consumer.isDeleted()) {
            channel.consumers().put(consumer.id(), SqlRowMapper.subscriptions(consumer, 0, withSessions));
        } else if (isStored.test(channel.id(), consumer.id())) {
            channel.consumers().put(consumer.id(), List.of());
        } else {
            channel.consumers().remove(consumer.id());
        }
    }

    /** A session that replaces another one with the same client ID is listed after it. */
    private void add(ClientSession session) {
        if (session.isDeleted()) {
            clients.remove(session.clientId());
            deletedClients.add(session.clientId());
        } else {
            clients.put(session.clientId(), SqlRowMapper.client(session));
        }
    }
}

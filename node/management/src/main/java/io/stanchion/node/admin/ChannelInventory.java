package io.stanchion.node.admin;

import static java.util.Objects.requireNonNull;
import static java.util.function.Function.identity;

import io.stanchion.node.delivery.LeaderTermLifecycle;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ClientInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.DeadLetterInfo;
import io.stanchion.proto.admin.MemberInfo;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.raftsm.delivery.ConsumerStatus;
import io.stanchion.raftsm.delivery.MemberStatus;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.model.view.SessionStatus;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import io.stanchion.raftsm.store.MessageReader;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists channels, consumers and clients for operators. What is stored comes from this node's replica. What is delivered and not acknowledged
 * comes from the memory of the leader, so only the leader can list consumers and clients.
 */
public final class ChannelInventory {
    /** Keeps a reply below a few megabytes. */
    static final int LIST_MAX = 10_000;

    /** How long a list may read old messages to learn their age. */
    private static final long READ_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final ReplicaView replica;
    private final MessageReader messages;
    private final TimestampCache storedTimes;
    private final LeaderTermLifecycle leadership;
    private final ClientLocator clientLocator;
    private final LongSupplier logNanos;

    /** @param logNanos the log's clock, Unix nanoseconds */
    public ChannelInventory(
            ReplicaView replica,
            MessageReader messages,
            LeaderTermLifecycle leadership,
            ClientLocator clientLocator,
            LongSupplier logNanos) {
        this.replica = replica;
        this.messages = messages;
        this.storedTimes = new TimestampCache(messages);
        this.leadership = leadership;
        this.clientLocator = clientLocator;
        this.logNanos = logNanos;
    }

    /**
     * The replicated state of the leader's consumers.
     *
     * @param subscriptions by ID
     * @param sessions by client ID
     */
    private record Replicated(Map<Long, SubscriptionStatus> subscriptions, Map<String, SessionStatus> sessions) {
        /** False if the consumer is older or newer than what was read here. */
        boolean has(ConsumerStatus consumer) {
            return consumer.members().stream().anyMatch(member -> subscriptions.containsKey(member.subscription()));
        }
    }

    /** This node does not lead, or has not begun its term yet. */
    public static final class NotLeaderException extends Exception {
        private static final long serialVersionUID = 1;
    }

    /** This node leads, but is too busy to answer. */
    public static final class BusyLeaderException extends Exception {
        private static final long serialVersionUID = 1;

        BusyLeaderException(Throwable cause) {
            super(cause);
        }
    }

    List<ChannelInfo> channels(QualifiedPattern pattern) {
        return channels("").stream()
                .filter(channel -> pattern.covers(QualifiedPattern.of(channel.getName())))
                .toList();
    }

    /** The channel of that name, or all if the name is empty. */
    List<ChannelInfo> channels(String name) {
        Map<String, Integer> online = online(name);
        return status(name).stream()
                .map(channel -> {
                    ChannelInfo.Builder info = channel(channel, online.getOrDefault(channel.name(), 0));
                    return name.isEmpty() ? info.build() : withLimits(info, channel);
                })
                .toList();
    }

    /** How many subscriptions are online, by channel. */
    private Map<String, Integer> online(String channel) {
        Map<String, Integer> online = new HashMap<>();
        subscriptions(channel).stream()
                .filter(each -> !each.isOffline())
                .forEach(each -> online.merge(each.channel(), 1, Integer::sum));
        return online;
    }

    private ChannelInfo withLimits(ChannelInfo.Builder info, ChannelStatus channel) {
        return info.setLimits(EffectiveLimits.of(channel, replica)).build();
    }

    private List<ChannelStatus> status(String name) {
        if (name.isEmpty()) {
            return replica.channels(0, Integer.MAX_VALUE).items();
        }
        ChannelStatus found = replica.channel(name);
        return found == null ? List.of() : List.of(found);
    }

    private List<SubscriptionStatus> subscriptions(String channel) {
        return channel.isEmpty() ? replica.subscriptions() : replica.subscriptionsOn(channel);
    }

    private ChannelInfo.Builder channel(ChannelStatus channel, int online) {
        ChannelInfo.Builder info = ChannelInfo.newBuilder()
                .setName(channel.name())
                .setChannelId(channel.id())
                .setMessages(channel.messages())
                .setBytes(channel.bytes())
                .setFirstSequence(channel.messages() == 0 ? 0 : channel.first())
                .setLastSequence(channel.last())
                .setSubscriptions(channel.subscriptions())
                .setOnline(online);
        if (channel.lastTimestampNanos() > 0) {
            info.setLastMessageMillis(millisSince(channel.lastTimestampNanos()));
        }
        return info;
    }

    /** The consumers of that channel, or of all if the name is empty; by channel and name, {@link #LIST_MAX} at most. */
    ListPage<ConsumerInfo> consumers(String channelName)
            throws NotLeaderException, BusyLeaderException, InterruptedException {
        return consumers(status(channelName), subscriptions(channelName), LIST_MAX, READ_NANOS_MAX);
    }

    /**
     * The consumers of these channels, by channel and name.
     *
     * @param subscriptions the subscriptions of these channels
     * @param max if there are more consumers, the newest of the accounts with the most are left out
     * @param readNanosMax after this time, no more messages are read from disk to learn their age; then {@code lagMillis} may be unknown
     */
    public ListPage<ConsumerInfo> consumers(
            List<ChannelStatus> channels, List<SubscriptionStatus> subscriptions, int max, long readNanosMax)
            throws NotLeaderException, BusyLeaderException, InterruptedException {
        if (channels.isEmpty()) {
            return new ListPage<>(List.of(), 0);
        }
        // The leader lists the oldest first, in short steps. The first "max" of them may belong to one account.
        boolean isShared =
                channels.stream().map(ChannelInventory::accountOf).distinct().count() > 1;
        ListPage<ConsumerStatus> delivered =
                delivered(channels.size() == 1 ? channels.get(0).id() : 0, isShared ? Integer.MAX_VALUE : max);
        Map<Long, ChannelStatus> byId = channels.stream().collect(Collectors.toMap(ChannelStatus::id, identity()));
        Replicated replicated = new Replicated(
                subscriptions.stream().collect(Collectors.toMap(SubscriptionStatus::id, identity())),
                replica.sessions(0, Integer.MAX_VALUE).items().stream()
                        .collect(Collectors.toMap(SessionStatus::clientId, identity())));
        List<ConsumerStatus> found = delivered.items().stream()
                .filter(consumer -> byId.containsKey(consumer.channelId()) && replicated.has(consumer))
                .toList();
        Function<ConsumerStatus, ChannelStatus> channelOf = each -> requireNonNull(byId.get(each.channelId()));
        Function<ConsumerStatus, String> accountOf = channelOf.andThen(ChannelInventory::accountOf);
        List<ConsumerInfo> described = AccountShares.mapWithin(
                AccountShares.roundRobin(found, accountOf, max),
                accountOf,
                readNanosMax,
                (each, mayRead) -> consumer(channelOf.apply(each), each, replicated, mayRead));
        List<ConsumerInfo> listed = described.stream()
                .sorted(Comparator.comparing(ConsumerInfo::getChannel).thenComparing(HumanFormat::nameOf))
                .toList();
        int outdated = delivered.items().size() - found.size();
        return new ListPage<>(listed, delivered.total() - outdated);
    }

    private static String accountOf(ChannelStatus channel) {
        return QualifiedName.of(channel.name()).account();
    }

    private ListPage<ConsumerStatus> delivered(long channelId, int max)
            throws NotLeaderException, BusyLeaderException, InterruptedException {
        try {
            return leadership.consumers(channelId, max).orElseThrow(NotLeaderException::new);
        } catch (TimeoutException e) {
            throw new BusyLeaderException(e);
        }
    }

    private ConsumerInfo consumer(
            ChannelStatus channel, ConsumerStatus heard, Replicated replicated, BooleanSupplier mayRead) {
        ConsumerStatus consumer = heard.ofStored(channel.first(), channel.last());
        ConsumerInfo.Builder info = ConsumerInfo.newBuilder()
                .setChannel(channel.name())
                .setConsumerId(consumer.id())
                .setPaused(consumer.isPaused())
                .setPendingMemoryFull(consumer.isPendingMemoryFull())
                .setLag(consumer.unsettled())
                .setLastSent(consumer.lastSent())
                .setFirstUnacknowledged(consumer.oldestUnsettled())
                .setLastSequence(consumer.lastStored());
        if (consumer.unsettled() > 0) {
            long oldest = storedTimes.nanosOf(channel.id(), consumer.oldestUnsettled(), mayRead);
            info.setLagMillis(oldest == 0 ? 0 : Math.max(1, millisSince(oldest)));
            if (mayRead.getAsBoolean()) {
                info.setFetchWaitMillis(
                        messages.fetchWaitMillis(channel.id(), consumer.oldestUnsettled(), consumer.lastSent() + 1));
            }
        }
        for (MemberStatus member : consumer.members()) {
            SubscriptionStatus named = replicated.subscriptions.get(member.subscription());
            if (named != null) {
                name(info, named);
                addExhausted(info, named.deadLetters());
                add(info, member(member, named, replicated.sessions.get(named.clientId())));
            }
        }
        return info.setProgress(ConsumerDiagnosis.progressOf(info)).build();
    }

    private static void name(ConsumerInfo.Builder info, SubscriptionStatus member) {
        DurableName name = DurableName.of(member);
        info.setDurableName(name.durableName()).setQueueGroup(name.queueGroup());
    }

    private void addExhausted(ConsumerInfo.Builder info, DeadLetterStatsRecord exhausted) {
        if (exhausted.getMessages() > 0) {
            info.setExhausted(exhausted.getMessages())
                    .setLastExhausted(DeadLetterInfo.newBuilder()
                            .setSequence(exhausted.getSequence())
                            .setMillis(millisSince(exhausted.getTimeNanos()))
                            .setDeadLetterChannel(exhausted.getChannel())
                            .setDeadLetterSequence(exhausted.getChannelSequence()));
        }
    }

    private static void add(ConsumerInfo.Builder info, MemberInfo member) {
        info.addMembers(member)
                .setUnacknowledged(info.getUnacknowledged() + member.getUnacknowledged())
                .setUnacknowledgedMillis(Math.max(info.getUnacknowledgedMillis(), member.getUnacknowledgedMillis()))
                .setRedelivered(info.getRedelivered() + member.getRedelivered());
    }

    private MemberInfo member(MemberStatus member, SubscriptionStatus named, @Nullable SessionStatus session) {
        MemberInfo.Builder info = MemberInfo.newBuilder()
                .setClientId(named.clientId())
                .setOnline(member.isOnline())
                .setStarted(member.isStarted())
                .setMissesHeartbeats(member.hasFailedHeartbeat())
                .setMaxInFlight(member.maxInFlight())
                .setUnacknowledged(member.pending())
                .setRedelivered(member.redelivered())
                .setWorstSequence(member.mostRedelivered())
                .setWorstRedeliveries(member.redeliveriesMax())
                .setAcknowledged(member.acknowledged())
                .setKnownFromStart(member.isKnownFromStart());
        if (member.pending() > 0) {
            info.setUnacknowledgedMillis(millisSince(member.idleSinceNanos()));
        }
        if (member.isOnline()) {
            info.setNode(clientLocator.nodeOf(named.clientId(), named.inbox()))
                    .setClientNode(
                            session == null ? "" : clientLocator.nodeOf(named.clientId(), session.heartbeatInbox()))
                    .setReadsSlowly(clientLocator.readsSlowly(named.clientId(), named.inbox()));
            if (member.nextDeadlineNanos() != Long.MAX_VALUE) {
                info.setNextRedeliveryMillis(Math.max(0, millis(member.nextDeadlineNanos() - logNanos.getAsLong())));
            }
        }
        return info.build();
    }

    /** All client sessions. */
    List<ClientInfo> clients() throws NotLeaderException, BusyLeaderException, InterruptedException {
        Map<Long, Long> pending = new HashMap<>();
        delivered(0, Integer.MAX_VALUE).items().stream()
                .flatMap(consumer -> consumer.members().stream())
                .forEach(member -> pending.put(member.subscription(), member.pending()));
        return replica.sessions(0, Integer.MAX_VALUE).items().stream()
                .map(session -> ClientInfo.newBuilder()
                        .setClientId(session.clientId())
                        .setNode(clientLocator.nodeOf(session.clientId(), session.heartbeatInbox()))
                        .setSubscriptions(session.subscriptions())
                        .setHeartbeatsMissed(session.heartbeatsMissed())
                        .setUnacknowledged(unacknowledged(session, pending))
                        .build())
                .toList();
    }

    private long unacknowledged(SessionStatus session, Map<Long, Long> pending) {
        return session.subscriptions() == 0
                ? 0
                : replica.subscriptionsOf(session.clientId()).stream()
                        .map(subscription -> pending.get(subscription.id()))
                        .filter(Objects::nonNull)
                        .mapToLong(Long::longValue)
                        .sum();
    }

    private long millisSince(long nanos) {
        return Math.max(0, millis(logNanos.getAsLong() - nanos));
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}

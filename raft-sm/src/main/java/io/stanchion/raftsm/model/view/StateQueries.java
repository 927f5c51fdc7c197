package io.stanchion.raftsm.model.view;

import io.stanchion.raftsm.budget.MemoryStatus;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.Subscription;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads parts of the state for monitoring. The cost of a call depends on the size of its result only. Must not be used while an entry is
 * applied. The results are copies.
 */
public final class StateQueries {
    private final MachineState state;

    public StateQueries(MachineState state) {
        this.state = state;
    }

    public ReplicatedSettings settings() {
        return state.settings();
    }

    /** Scans all owners, unless {@code holdersMax} is 0. */
    public MemoryStatus memory(int holdersMax) {
        return state.budget().status(holdersMax);
    }

    public PatternLimits patternLimits() {
        return state.patternLimits();
    }

    public int channels() {
        return state.channels().size();
    }

    /** At most {@code max} channels whose names follow {@code name}, ordered by name. */
    public List<ChannelStatus> channelsAfter(String name, int max) {
        return first(max, state.channelTable().after(name), StateQueries::status);
    }

    public @Nullable ChannelStatus channel(String name) {
        Channel channel = state.channel(name);
        return channel == null ? null : status(channel);
    }

    /** At most {@code max} subscriptions of any channel with IDs greater than {@code id}, ordered by ID. */
    public List<SubscriptionStatus> subscriptionsAfter(long id, int max) {
        return first(max, state.subscriptions().after(id), SubscriptionStatus::of);
    }

    /** Like {@link #subscriptionsAfter}, for one channel; empty if there is no such channel. */
    public List<SubscriptionStatus> subscriptionsOn(String channelName, long afterId, int max) {
        Channel channel = state.channel(channelName);
        return channel == null ? List.of() : first(max, channel.subscriptionsAfter(afterId), SubscriptionStatus::of);
    }

    public @Nullable SubscriptionStatus subscription(long id) {
        return status(state.subscription(id));
    }

    public boolean isSettled(long subscription, long sequence) {
        Subscription found = state.subscription(subscription);
        return found != null && !found.consumer().isUnsettled(sequence);
    }

    public @Nullable SubscriptionStatus subscriptionByAckInbox(String ackInbox) {
        return status(state.subscriptionByAckInbox(ackInbox));
    }

    private static @Nullable SubscriptionStatus status(@Nullable Subscription subscription) {
        return subscription == null ? null : SubscriptionStatus.of(subscription);
    }

    public int sessions() {
        return state.sessionTable().all().size();
    }

    /** At most {@code max} sessions whose client IDs follow {@code clientId}, ordered by client ID. */
    public List<SessionStatus> sessionsAfter(String clientId, int max) {
        return first(max, state.sessionTable().after(clientId), StateQueries::status);
    }

    public @Nullable SessionStatus session(String clientId) {
        ClientSession session = state.session(clientId);
        return session == null ? null : status(session);
    }

    /** Like {@link #subscriptionsAfter}, for one session; empty if there is no such session. */
    public List<SubscriptionStatus> subscriptionsOf(String clientId, long afterId, int max) {
        ClientSession session = state.session(clientId);
        return session == null ? List.of() : first(max, session.subscriptionsAfter(afterId), SubscriptionStatus::of);
    }

    private static <S, T> List<T> first(int max, Collection<S> all, Function<S, T> toStatus) {
        List<T> found = new ArrayList<>();
        for (S each : all) {
            if (found.size() == max) {
                break;
            }
            found.add(toStatus.apply(each));
        }
        return found;
    }

    /** A view has the bounds of its stream. */
    private static ChannelStatus status(Channel channel) {
        Stream viewed = channel.isView() ? channel.source().stream() : null;
        return new ChannelStatus(
                channel.id(),
                channel.name(),
                viewed == null ? channel.messages().count() : viewed.content().estimateCount(channel.subject()),
                channel.bytes(),
                channel.source().first(),
                channel.source().last(),
                channel.lastTimestampNanos(),
                channel.subscriptions().size(),
                channel.limits(),
                channel.ownLimits(),
                channel.messages().deleted(),
                channel.source().messages().clockSteps(),
                viewed == null ? "" : viewed.config().getName());
    }

    private static SessionStatus status(ClientSession session) {
        return new SessionStatus(
                session.clientId(),
                session.number(),
                session.heartbeatInbox(),
                session.subscriptionCount(),
                session.heartbeatsMissed());
    }
}

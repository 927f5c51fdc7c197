package io.stanchion.raftsm.ratis;

import io.stanchion.raftsm.budget.MemoryStatus;
import io.stanchion.raftsm.model.ImportPhase;
import io.stanchion.raftsm.model.LinkAssignment;
import io.stanchion.raftsm.model.MachineTotals;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ListPage;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.model.view.SessionStatus;
import io.stanchion.raftsm.model.view.StateQueries;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the model between two entries, in short steps so that apply never waits for long. Concurrent readers run one
 * step at a time. Results are empty while no replica is open.
 */
public final class ReplicaReader implements ReplicaView {
    private static final int STEP = 500;

    private final Supplier<@Nullable Replica> replica;

    /** Ensures that apply waits for at most one reader. */
    private final Lock readerLock = new ReentrantLock(true);

    private interface Step<K, T> {
        List<T> after(StateQueries model, K key, int max);
    }

    ReplicaReader(Supplier<@Nullable Replica> replica) {
        this.replica = replica;
    }

    /** The view of a process that has not opened a replica: nothing is stored. */
    public static ReplicaView empty() {
        return new ReplicaReader(() -> null);
    }

    @Override
    public MachineTotals totals() {
        Replica running = replica.get();
        return running == null ? MachineTotals.NONE : running.totals();
    }

    @Override
    public ImportPhase importPhase() {
        Replica running = replica.get();
        return running == null ? ImportPhase.UNDECIDED : running.importPhase();
    }

    @Override
    public List<LinkAssignment> linkAssignments() {
        Replica running = replica.get();
        return running == null ? List.of() : running.linkAssignments();
    }

    @Override
    public long foundedNanos() {
        Replica running = replica.get();
        return running == null ? 0 : running.foundedNanos();
    }

    @Override
    public ReplicatedSettings settings() {
        return query(ReplicatedSettings.NONE, StateQueries::settings);
    }

    @Override
    public MemoryStatus memory(int holdersMax) {
        return query(MemoryStatus.NONE, model -> model.memory(holdersMax));
    }

    @Override
    public PatternLimits patternLimits() {
        return query(PatternLimits.NONE, StateQueries::patternLimits);
    }

    @Override
    public ListPage<ChannelStatus> channels(int offset, int limit) {
        return list(StateQueries::channels, StateQueries::channelsAfter, ChannelStatus::name, offset, limit);
    }

    @Override
    public @Nullable ChannelStatus channel(String name) {
        return query(Optional.<ChannelStatus>empty(), model -> Optional.ofNullable(model.channel(name)))
                .orElse(null);
    }

    @Override
    public List<SubscriptionStatus> subscriptions() {
        return all(StateQueries::subscriptionsAfter);
    }

    @Override
    public List<SubscriptionStatus> subscriptionsOn(String channel) {
        return all((model, after, max) -> model.subscriptionsOn(channel, after, max));
    }

    @Override
    public @Nullable SubscriptionStatus subscription(long id) {
        return query(Optional.<SubscriptionStatus>empty(), model -> Optional.ofNullable(model.subscription(id)))
                .orElse(null);
    }

    @Override
    public boolean isSettled(long subscription, long sequence) {
        return query(false, model -> model.isSettled(subscription, sequence));
    }

    @Override
    public @Nullable SubscriptionStatus subscriptionByAckInbox(String ackInbox) {
        return query(
                        Optional.<SubscriptionStatus>empty(),
                        model -> Optional.ofNullable(model.subscriptionByAckInbox(ackInbox)))
                .orElse(null);
    }

    @Override
    public ListPage<SessionStatus> sessions(int offset, int limit) {
        return list(StateQueries::sessions, StateQueries::sessionsAfter, SessionStatus::clientId, offset, limit);
    }

    @Override
    public @Nullable SessionStatus session(String clientId) {
        return query(Optional.<SessionStatus>empty(), model -> Optional.ofNullable(model.session(clientId)))
                .orElse(null);
    }

    @Override
    public List<SubscriptionStatus> subscriptionsOf(String clientId) {
        return all((model, after, max) -> model.subscriptionsOf(clientId, after, max));
    }

    private List<SubscriptionStatus> all(Step<Long, SubscriptionStatus> step) {
        List<SubscriptionStatus> found = new ArrayList<>();
        long after = 0;
        while (true) {
            long key = after;
            List<SubscriptionStatus> next = query(List.of(), model -> step.after(model, key, STEP));
            found.addAll(next);
            if (next.size() < STEP) {
                return found;
            }
            after = next.get(next.size() - 1).id();
        }
    }

    private <T> ListPage<T> list(
            ToIntFunction<StateQueries> size, Step<String, T> step, Function<T, String> name, int offset, int limit) {
        int total = query(0, size::applyAsInt);
        List<T> found = new ArrayList<>();
        String after = "";
        long left = offset;
        while (left < total && found.size() < limit) {
            String key = after;
            int max = left > 0 ? (int) Math.min(left, STEP) : Math.min(limit - found.size(), STEP);
            List<T> next = query(List.of(), model -> step.after(model, key, max));
            if (next.isEmpty()) {
                break;
            }
            if (left > 0) {
                left -= next.size();
            } else {
                found.addAll(next);
            }
            after = name.apply(next.get(next.size() - 1));
        }
        return new ListPage<>(found, total);
    }

    private <T> T query(T otherwise, Function<StateQueries, T> question) {
        readerLock.lock();
        try {
            Replica running = replica.get();
            return running == null ? otherwise : running.query(question);
        } finally {
            readerLock.unlock();
        }
    }
}

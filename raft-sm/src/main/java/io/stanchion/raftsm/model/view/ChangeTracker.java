package io.stanchion.raftsm.model.view;

import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.LogOrigin;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.limits.PatternLimits;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Remembers which channels, consumers and sessions have changed, for a reader that keeps a copy of the state elsewhere. It has no influence
 * on the state. Must not be used while an entry is applied.
 */
public final class ChangeTracker {
    /** Deleted objects stay in memory while they are listed here. Beyond this number, the reader gets the whole state instead. */
    static final int CHANGED_MAX = 50_000;

    private final MachineState state;
    private Set<StoredRow> changed = new LinkedHashSet<>();
    private boolean isAllChanged = true;
    private long conversions;

    /**
     * The objects that have changed, deleted ones included. They are live objects of the model, so the reader copies what it needs.
     *
     * @param index of the last entry that was applied
     * @param originNanos see {@link LogOrigin#foundedNanos}
     * @param isComplete whether all objects are listed; then an object that is missing was deleted
     */
    public record Changed(
            long index,
            long originNanos,
            boolean isComplete,
            PatternLimits patternLimits,
            List<Channel> channels,
            List<Consumer> consumers,
            List<ClientSession> sessions) {}

    /** Replaces an earlier tracker of this state. The first {@link #drain} is complete. */
    public ChangeTracker(MachineState state) {
        this.state = state;
        state.changeLog().observe(this::onChanged);
    }

    private void onChanged(StoredRow row) {
        if (!isAllChanged && changed.add(row) && changed.size() > CHANGED_MAX) {
            reset();
        }
    }

    /** Forgets all changes, and tracks none until the next {@link #drain}, which is complete. */
    public void reset() {
        isAllChanged = true;
        changed = new LinkedHashSet<>();
    }

    /** Returns what has changed since the last call. */
    public Changed drain(long index) {
        // A converted channel has left NATS Streaming without being deleted, which only a complete list shows.
        isAllChanged |= conversions != state.bridge().conversions();
        conversions = state.bridge().conversions();
        Changed result = new Changed(
                index,
                state.origin().foundedNanos(),
                isAllChanged,
                state.patternLimits(),
                select(Channel.class, state.channels()).stream()
                        .filter(Channel::hasOwnMessages)
                        .toList(),
                select(Consumer.class, state.subscriptions().consumers()).stream()
                        .filter(consumer -> (consumer.isDeleted() || consumer.hasSubscriptions())
                                && consumer.channel().hasOwnMessages())
                        .toList(),
                select(ClientSession.class, state.sessionTable().all()));
        isAllChanged = false;
        changed = new LinkedHashSet<>();
        return result;
    }

    private <T> List<T> select(Class<T> type, Collection<T> all) {
        if (isAllChanged) {
            return List.copyOf(all);
        }
        List<T> selected = new ArrayList<>();
        for (StoredRow row : changed) {
            if (type.isInstance(row)) {
                selected.add(type.cast(row));
            }
        }
        return selected;
    }
}

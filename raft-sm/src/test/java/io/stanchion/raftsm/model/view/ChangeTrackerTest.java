package io.stanchion.raftsm.model.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.view.ChangeTracker.Changed;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeTrackerTest {
    private final MachineState state = MachineState.restore(new MemoryStore(), IndexStore.EMPTY, List.of());
    private final EffectCollector out = state.effectCollector(1, 1);
    private final ChangeTracker tracker = new ChangeTracker(state);

    private Channel open(String name) {
        return state.openChannel(name, BudgetOwner.adminOf(name), 1, out);
    }

    @Test
    void shouldListEverythingFirstAndThenOnlyWhatHasChanged() {
        Channel quiet = open("quiet");
        Channel deleted = open("recreated");
        assertThat(tracker.drain(1).channels()).containsExactly(quiet, deleted);

        state.deleteChannel(deleted, out);
        Channel recreated = open("recreated");

        Changed changed = tracker.drain(2);
        assertThat(changed.isComplete()).isFalse();
        assertThat(changed.channels()).containsExactly(deleted, recreated);
        assertThat(tracker.drain(3).channels()).isEmpty();
    }

    @Test
    void shouldNotKeepDeletedObjectsWithoutLimitForASlowReader() {
        Channel quiet = open("quiet");
        tracker.drain(1);

        for (int i = 0; i <= ChangeTracker.CHANGED_MAX; i++) {
            state.deleteChannel(open("brief"), out);
        }

        Changed changed = tracker.drain(2);
        assertThat(changed.isComplete()).isTrue();
        assertThat(changed.channels()).containsExactly(quiet);
    }
}

package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.proto.record.MachineRecord;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.row.ChangeSet;
import io.stanchion.raftsm.model.row.IndexStore;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.raftsm.model.version.NewerVersionException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** An old node must not go on where it can't follow. */
final class RaiseFeatureLevelTest {
    private static final int UNKNOWN = FeatureLevel.known() + 1;

    private final MemoryStore store = new MemoryStore();

    @Test
    void shouldStopAtALevelThatThisVersionDoesNotKnow() {
        MachineState state = store.restore();
        EntryMetadata context = new EntryMetadata(1, 1, 0);
        new RaiseFeatureLevel(FeatureLevel.known(), "0.1.0").apply(context, state);
        assertThat(state.featureLevel()).isEqualTo(FeatureLevel.known());

        assertThatThrownBy(() -> new RaiseFeatureLevel(UNKNOWN, "9.0.0").apply(context, state))
                .isInstanceOf(NewerVersionException.class)
                .hasMessageContaining("uses what is new in version 9.0.0");
    }

    @Test
    void shouldNotOpenADatabaseOfALevelThatThisVersionDoesNotKnow() {
        ChangeSet.Row machine = store.restore().rows().get(0);
        MachineRecord newer = MachineRecord.newBuilder()
                .setFeatureLevel(UNKNOWN)
                .setFeatureVersion("9.0.0")
                .build();
        List<ChangeSet.Row> rows = List.of(new ChangeSet.Row(machine.table(), machine.key(), newer.toByteString()));

        assertThatThrownBy(() -> MachineState.restore(store, IndexStore.EMPTY, rows))
                .isInstanceOf(NewerVersionException.class)
                .hasMessageContaining("start this node with that version");
    }

    /** When a second level is added, the fixtures must raise their machines to it. Otherwise most tests would run rules that no user gets. */
    @Test
    void shouldStartTheMachinesOfTheTestsAtTheLatestLevel() {
        assertThat(store.restore().featureLevel()).isEqualTo(FeatureLevel.known());
        assertThat(new StreamLog(new SplittableRandom(1)).state().featureLevel())
                .isEqualTo(FeatureLevel.known());
    }
}

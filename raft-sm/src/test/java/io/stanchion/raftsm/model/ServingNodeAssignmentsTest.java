package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ServingNodeAssignmentsTest {
    @Test
    void shouldDropTheOldestAssignmentAndNeverRepeatItsEpoch() {
        ServingNodeAssignments assignments = new ServingNodeAssignments(() -> {});
        for (int i = 0; i <= ServingNodeAssignments.SIZE_MAX; i++) {
            assignments.assign("hub " + i, "a", 1, 0);
        }
        assertThat(assignments.epochOf("hub 0")).isZero();

        assignments.assign("hub 0", "b", 1, 0);

        assertThat(assignments.all()).hasSize(ServingNodeAssignments.SIZE_MAX);
        assertThat(assignments.epochOf("hub 0")).isEqualTo(ServingNodeAssignments.SIZE_MAX + 2);
        assertThat(assignments.admits(1)).isFalse();
    }

    @Test
    void shouldLetOnlyANewNameWithoutRoomReplaceAnother() {
        ServingNodeAssignments assignments = new ServingNodeAssignments(() -> {});
        for (int i = 1; i <= ServingNodeAssignments.SIZE_MAX; i++) {
            assertThat(assignments.mayReplace("new", 2)).isFalse();
            assignments.assign("hub " + i, "a", 1, 0);
        }
        assertThat(assignments.mayReplace("hub 1", 2)).isFalse();
        assertThat(assignments.mayReplace("new", 2)).isTrue();

        assignments.assign("new", "a", 1, 2);

        assertThat(assignments.epochOf("hub 1")).isOne();
        assertThat(assignments.mayReplace("late", 2)).isFalse();
    }
}

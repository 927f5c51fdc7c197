package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ServingNodeAssignmentsTest {
    @Test
    void shouldDropTheOldestAssignmentAndNeverRepeatItsEpoch() {
        ServingNodeAssignments assignments = new ServingNodeAssignments(() -> {});
        for (int i = 0; i <= ServingNodeAssignments.SIZE_MAX; i++) {
            assignments.assign("hub " + i, "a", 1);
        }
        assertThat(assignments.epochOf("hub 0")).isZero();

        assignments.assign("hub 0", "b", 1);

        assertThat(assignments.all()).hasSize(ServingNodeAssignments.SIZE_MAX);
        assertThat(assignments.epochOf("hub 0")).isEqualTo(ServingNodeAssignments.SIZE_MAX + 2);
        assertThat(assignments.admits(1)).isFalse();
    }
}

package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkAssignmentsTest {
    @Test
    void shouldDropTheOldestAssignmentAndNeverRepeatItsEpoch() {
        LinkAssignments assignments = new LinkAssignments(() -> {});
        for (int i = 0; i <= LinkAssignments.SIZE_MAX; i++) {
            assignments.assign("hub " + i, "a", 1);
        }
        assertThat(assignments.epochOf("hub 0")).isZero();

        assignments.assign("hub 0", "b", 1);

        assertThat(assignments.all()).hasSize(LinkAssignments.SIZE_MAX);
        assertThat(assignments.epochOf("hub 0")).isEqualTo(LinkAssignments.SIZE_MAX + 2);
        assertThat(assignments.admits(1)).isFalse();
    }
}

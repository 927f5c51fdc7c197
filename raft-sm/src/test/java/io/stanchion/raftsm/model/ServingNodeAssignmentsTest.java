package io.stanchion.raftsm.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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

    @Test
    void shouldNotLetTheNamesOfOneUserDisplaceThoseOfOthers() {
        ServingNodeAssignments assignments = new ServingNodeAssignments(() -> {});
        List<String> honest = List.of("routes", "A/ann/hub", "B/bob/first", "B/bob/second");
        honest.forEach(name -> assignments.assign(name, "a", 1));

        for (int i = 0; i < ServingNodeAssignments.SIZE_MAX; i++) {
            assignments.assign(i % 2 == 0 ? "A/eve/hub" + i : "C/user" + i + "/hub", "a", 1);
        }

        assertThat(assignments.all()).hasSize(ServingNodeAssignments.SIZE_MAX);
        assertThat(honest).allMatch(name -> assignments.epochOf(name) > 0);
    }
}

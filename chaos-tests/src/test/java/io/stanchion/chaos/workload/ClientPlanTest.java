package io.stanchion.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.SeededTest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

class ClientPlanTest {
    @SeededTest
    void shouldHaveADurableAndAPlainSubscriberOnEveryDeliveryPath(long seed) {
        List<SubscriberPlan> residents = IntStream.range(0, ClientPlan.PROCESSES)
                .mapToObj(number ->
                        new ClientPlan(number, "cluster", List.of(), false, true, Path.of(""), seed + number, 1, 1))
                .flatMap(plan -> plan.permanentSubscribers().stream())
                .toList();

        assertThat(residents)
                .filteredOn(SubscriberPlan::isDurable)
                .map(DeliveryPath::of)
                .contains(DeliveryPath.values());
        assertThat(residents)
                .filteredOn(plan -> !plan.isDurable())
                .map(DeliveryPath::of)
                .contains(DeliveryPath.values());
        assertThat(residents).map(SubscriberPlan::maxInFlight).contains(1);
    }
}

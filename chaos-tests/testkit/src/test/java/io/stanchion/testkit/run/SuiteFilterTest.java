package io.stanchion.testkit.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SuiteFilterTest {
    static class Plain {
        @Test
        void runs() {}
    }

    abstract static class Base {
        @Nested
        class Repeated extends Plain {}
    }

    @InSuite(Suite.LINKS)
    static class Linked extends Base {
        @Test
        void runs() {}
    }

    static class Derived extends Linked {}

    @Test
    void shouldRunAClassWithoutTheAnnotationOnlyInTheGate() {
        assertThat(found(Optional.of(Suite.GATE), Plain.class, Linked.class)).containsExactly("Plain");
    }

    @Test
    void shouldRunANestedClassWithItsOuterClassWhereverItIsDeclared() {
        assertThat(found(Optional.of(Suite.LINKS), Plain.class, Linked.class))
                .containsExactlyInAnyOrder("Linked", "Repeated");
    }

    @Test
    void shouldNotPassASuiteOnToASubclass() {
        assertThat(Suite.of(Derived.class)).isEqualTo(Suite.GATE);
    }

    @Test
    void shouldRunAnyClassThatWasChosenByName() {
        assertThat(found(Optional.empty(), Plain.class, Linked.class))
                .containsExactlyInAnyOrder("Plain", "Linked", "Repeated");
    }

    @Test
    void shouldListTheSuitesWhenANameIsWrong() {
        assertThatThrownBy(() -> Suite.named("link")).hasMessageContainingAll("-Dsuite=link ", "gate, ", "links, ");
    }

    /** The class of each test method that passes the filter. */
    private static List<String> found(Optional<Suite> selected, Class<?>... classes) {
        TestPlan plan = LauncherFactory.create(LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .addPostDiscoveryFilters(new SuiteFilter(selected))
                        .build())
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(Stream.of(classes)
                                .map(DiscoverySelectors::selectClass)
                                .toList())
                        .build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(source -> ((MethodSource) source).getJavaClass().getSimpleName())
                .toList();
    }
}

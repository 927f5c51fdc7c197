package io.stanchion.testkit.run;

import io.stanchion.testkit.Suite;
import java.util.Optional;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Removes the tests that are not in the {@link Suite#selected selected suite}. JUnit loads this class as a service. */
public final class SuiteFilter implements PostDiscoveryFilter {
    private final Optional<Suite> selected;

    public SuiteFilter() {
        this(Suite.selected());
    }

    SuiteFilter(Optional<Suite> selected) {
        this.selected = selected;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (selected.equals(Optional.of(Suite.SOAK)) && SoakRun.isSelected()) {
            return FilterResult.includedIf(SoakTests.current().orElseThrow().includes(test));
        }
        return FilterResult.includedIf(
                selected.isEmpty() || classOf(test).map(Suite::of).equals(selected));
    }

    /** The outermost class that runs a test. If the test or its nested class is inherited, another class declares it. */
    private static Optional<Class<?>> classOf(TestDescriptor test) {
        return test.getParent()
                .flatMap(SuiteFilter::classOf)
                .or(() -> test.getSource().orElse(null) instanceof ClassSource source
                        ? Optional.of(source.getJavaClass())
                        : Optional.empty());
    }
}

package io.stanchion.embedded.junit;

import io.stanchion.embedded.Stanchion;
import io.stanchion.embedded.StanchionBuilder;
import io.stanchion.embedded.StanchionCluster;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Provides tests of JUnit 5 and 6 with one node or a cluster of three.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final StanchionExtension stanchion = StanchionExtension.threeNodes();
 * </pre>
 *
 * <p>In an instance field, each test gets new nodes without data. In a static field, or with {@code Lifecycle.PER_CLASS}, the tests of the
 * class share the nodes and their data, and stopped nodes are restarted before each test. Tests that share nodes must not run concurrently.
 */
public final class StanchionExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private final int size;
    private final Consumer<StanchionBuilder> customizer;
    private volatile @Nullable Running running;

    /** @param scope the unique ID of the class or test that has started the cluster */
    private record Running(StanchionCluster cluster, String scope) {}

    private StanchionExtension(int size, Consumer<StanchionBuilder> customizer) {
        this.size = size;
        this.customizer = customizer;
    }

    /** Returns an extension that runs a standalone node. */
    public static StanchionExtension singleNode() {
        return new StanchionExtension(1, builder -> {});
    }

    /** Returns an extension that runs a cluster of three nodes, which survives {@link #stopLeader}. */
    public static StanchionExtension threeNodes() {
        return new StanchionExtension(3, builder -> {});
    }

    /** Returns a copy of this extension that also applies {@code customizer} to the builder of each node. */
    public StanchionExtension with(Consumer<StanchionBuilder> customizer) {
        return new StanchionExtension(size, this.customizer.andThen(customizer));
    }

    /**
     * Returns the running nodes.
     *
     * @throws IllegalStateException if JUnit has not started this extension, or has finished it
     */
    public StanchionCluster cluster() {
        Running current = running;
        if (current == null) {
            throw new IllegalStateException(
                    "Stanchion is not running; annotate the field with @RegisterExtension, and use it inside a test");
        }
        return current.cluster();
    }

    /** Returns the URLs of all nodes, as {@link StanchionCluster#clientUrl} does. */
    public String clientUrl() {
        return cluster().clientUrl();
    }

    /** Returns the cluster ID that streaming clients connect with. */
    public String clusterId() {
        return cluster().clusterId();
    }

    /** Kills the leader and returns it, as {@link StanchionCluster#stopLeader} does. */
    public Stanchion stopLeader() throws IOException, InterruptedException {
        return cluster().stopLeader();
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
        enter(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    private void enter(ExtensionContext context) throws IOException, InterruptedException {
        Running current = running;
        if (current == null) {
            running = new Running(StanchionCluster.start(size, customizer), context.getUniqueId());
        } else {
            current.cluster().restartStoppedNodes();
        }
    }

    private void leave(ExtensionContext context) {
        Running current = running;
        if (current != null && current.scope().equals(context.getUniqueId())) {
            running = null;
            current.cluster().close();
        }
    }
}

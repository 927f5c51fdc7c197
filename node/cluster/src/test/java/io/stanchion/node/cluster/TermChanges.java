package io.stanchion.node.cluster;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Attaches the leader changes during a test to its failure, because an unplanned election explains many symptoms. JUnit loads this class as
 * a service for all integration tests of the module.
 */
public final class TermChanges extends AbstractAppender implements BeforeEachCallback, AfterEachCallback {
    /** The changes, and two of their causes: a leader that is slow, and one that no longer hears from a majority. */
    private static final Map<String, Level> LOGGERS = Map.of(
            "io.stanchion.node.delivery.LeaderTerm", Level.INFO,
            "io.stanchion.node.cluster.SlowLeaderMonitor", Level.WARN,
            "org.apache.ratis.server.RaftServer$Division", Level.WARN);

    private static final Namespace NAMESPACE = Namespace.create(TermChanges.class);

    /** Of all tests in this JVM. JUnit may create an instance for each test class, but Log4j keeps only the first appender of a name. */
    private static final List<String> CHANGES = new CopyOnWriteArrayList<>();

    public TermChanges() {
        super("term-changes", null, null, true, Property.EMPTY_ARRAY);
    }

    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        context.getStore(NAMESPACE).put(this, CHANGES.size());
        start();
        Configurator.setLevel(LOGGERS);
        LOGGERS.keySet().forEach(name -> ((Logger) LogManager.getLogger(name)).addAppender(this));
    }

    @Override
    public void append(LogEvent event) {
        CHANGES.add(Instant.ofEpochMilli(event.getTimeMillis()) + " "
                + event.getMessage().getFormattedMessage());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        context.getExecutionException().ifPresent(failure -> {
            int before = context.getStore(NAMESPACE).getOrDefault(this, Integer.class, 0);
            Throwable note = new Throwable("term changes in this JVM during the test: "
                    + CHANGES.stream().skip(before).toList());
            note.setStackTrace(new StackTraceElement[0]);
            failure.addSuppressed(note);
        });
    }
}

package io.stanchion.node.cli.logging;

import io.stanchion.node.config.NodeConfig.LogConfig;
import io.stanchion.node.config.NodeConfig.LogFormat;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.config.AbstractConfiguration;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.LoggerConfig;

/** Configures Log4j in code, because a configuration file and its plug-ins would take longer to load than everything else. */
final class LogConfiguration extends AbstractConfiguration {
    /** The Raft library. */
    static final String RAFT = "org.apache.ratis";

    private static final String OURS = "io.stanchion";

    private final LogConfig log;

    LogConfiguration(LogConfig log) {
        super(null, ConfigurationSource.NULL_SOURCE);
        this.log = log;
    }

    /** Skips the search for plug-ins in the superclass. */
    @Override
    public void initialize() {
        setState(State.INITIALIZING);
        doConfigure();
        setState(State.INITIALIZED);
    }

    @Override
    protected void doConfigure() {
        Appender appender = newAppender();
        appender.start();
        addAppender(appender);
        getRootLogger().addAppender(appender, null, MutedThreads.newFilter());
        getRootLogger().setLevel(Level.WARN); // libraries
        // These loggers warn repeatedly; this node logs the same once.
        setLevel(
                "org.apache.ratis.server.impl.ServerState", Level.ERROR); // warns about each message of a former leader
        // warns in three lines about each lost leadership; this node logs that in words of its own
        setLevel("org.apache.ratis.server.impl.LeaderStateImpl", Level.ERROR);
        // logs a failed start with three stack traces, and then throws what this node logs in one line
        setLevel("org.apache.ratis.util.LifeCycle", Level.FATAL);
        setLevel("io.grpc", Level.ERROR);
        setLevel(OURS, log.debug() ? Level.DEBUG : Level.INFO);
        LogSetup.STREAMING.forEach(logger -> setLevel(logger, log.streamingDebug() ? Level.DEBUG : Level.INFO));
        // traces have their own switch
        if (log.trace()) {
            setLevel(LogSetup.PROTOCOL_TRACE, Level.TRACE);
        }
        if (log.streamingTrace()) {
            LogSetup.STREAMING_TRACE.forEach(logger -> setLevel(logger, Level.TRACE));
        }
        if (log.raft()) {
            setLevel(RAFT, Level.INFO);
        }
    }

    private Appender newAppender() {
        NodeLogLayout layout =
                log.format() == LogFormat.JSON ? new JsonLogLayout(log.time()) : new LogLineLayout(log.time());
        if (log.syslog() != null) {
            return new SyslogLogAppender(log.syslog(), layout, StderrAppender.stream());
        }
        return log.file().name().isEmpty() ? new StderrAppender(layout) : new LogFileAppender(log.file(), layout);
    }

    private void setLevel(String logger, Level level) {
        addLogger(logger, new LoggerConfig(logger, level, true));
    }
}

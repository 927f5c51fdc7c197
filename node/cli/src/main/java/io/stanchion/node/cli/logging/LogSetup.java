package io.stanchion.node.cli.logging;

import io.stanchion.node.config.NodeConfig.LogConfig;
import io.stanchion.node.config.NodeConfig.LogFormat;
import io.stanchion.node.config.io.IoErrors;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configurator;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Sets up the log of this process. {@link #apply} should be called before the first logger is created: the library would otherwise search
 * for configuration files first, which takes longer than everything else that a process does before its first line.
 */
public final class LogSetup {
    /** Loggers for streaming, which have separate levels. */
    static final List<String> STREAMING = List.of(
            "io.stanchion.gateway.service",
            "io.stanchion.gateway.stan",
            "io.stanchion.node.cluster",
            "io.stanchion.node.delivery",
            "io.stanchion.node.raft",
            "io.stanchion.node.storage",
            "io.stanchion.raftsm");

    /** Traces the NATS protocol of client connections. */
    static final String PROTOCOL_TRACE = "io.stanchion.gateway.connection.ProtocolTrace";

    /** Traces single requests of streaming clients. */
    static final List<String> STREAMING_TRACE =
            List.of("io.stanchion.gateway.stan.RequestTrace", "io.stanchion.node.delivery.DeliveryTrace");

    /** Until a logger exists, the library holds its context only weakly. A garbage collection would discard the configuration. */
    private static final AtomicReference<LoggerContext> CONTEXT = new AtomicReference<>();

    private LogSetup() {}

    /**
     * Applies a configuration. Can be called again with another one.
     *
     * @throws IOException naming the file, if the log cannot be written there
     */
    public static void apply(LogConfig log) throws IOException {
        // the shutdown hook of the library would lose the lines that are written while the process stops
        System.setProperty("log4j2.shutdownHookEnabled", "false");
        System.setProperty("log4j2.disableJmx", "true");
        if (!log.file().name().isEmpty()) {
            checkWritable(log.file().name());
        }
        LogConfiguration wanted = new LogConfiguration(log);
        LoggerContext context = Configurator.initialize(LogSetup.class.getClassLoader(), wanted);
        CONTEXT.set(context);
        if (context.getConfiguration() != wanted) { // the log of this process has had a configuration before
            context.reconfigure(wanted);
        }
        bridgeJavaLogging();
        Thread.setDefaultUncaughtExceptionHandler(log.format() == LogFormat.JSON ? LogSetup::logUncaught : null);
        // SLF4J loses lines of loggers that one thread asks for while another one asks for the first
        var unused = LoggerFactory.getILoggerFactory();
    }

    /** Checks whether the log can be written, and leaves no new file behind. */
    public static void check(LogConfig log) throws IOException {
        String name = log.file().name();
        if (!name.isEmpty()) {
            boolean isNew = !new File(name).exists();
            checkWritable(name);
            if (isNew) {
                Files.delete(Path.of(name));
            }
        }
    }

    /** gRPC logs through java.util.logging, which would write to stderr in another format. */
    private static void bridgeJavaLogging() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.uninstall(); // installed by an earlier call
        SLF4JBridgeHandler.install();
        java.util.logging.Logger.getLogger("").setLevel(java.util.logging.Level.WARNING);
    }

    /** The JVM would print the stack trace as plain text, between the lines of JSON. */
    private static void logUncaught(Thread thread, Throwable uncaught) {
        LoggerFactory.getLogger(LogSetup.class).error("Exception in thread \"{}\"", thread.getName(), uncaught);
    }

    /** Opens the log file again, after a tool has moved it. */
    public static void reopen() throws IOException {
        Appender appender = LoggerContext.getContext(false).getConfiguration().getAppender("log");
        if (appender instanceof LogFileAppender file) {
            file.reopen();
        }
    }

    /** Waits briefly for lines that are still queued. To be called before the process ends. */
    public static void flush() {
        Appender appender = LoggerContext.getContext(false).getConfiguration().getAppender("log");
        if (appender instanceof SyslogLogAppender syslog) {
            syslog.flush();
        }
    }

    /**
     * Silences the Raft library while this node stops. Other nodes still call the closing replica, and the library logs each call as an
     * error. Has no effect if the log of the library was turned on.
     */
    public static void silenceRaft() {
        if (!LogManager.getLogger(LogConfiguration.RAFT).isInfoEnabled()) {
            Configurator.setAllLevels(LogConfiguration.RAFT, Level.OFF);
        }
    }

    /** The marker for the error that ends the process. */
    public static Marker fatal() {
        return MarkerFactory.getMarker(NodeLogLayout.FATAL);
    }

    private static void checkWritable(String file) throws IOException {
        try {
            LogFileAppender.touch(Path.of(file));
        } catch (InvalidPathException e) {
            throw new IOException("log_file: cannot write to " + file + ": " + e.getReason(), e);
        } catch (IOException e) {
            throw new IOException("log_file: cannot write to " + file + ": " + IoErrors.ofWriting(e), e);
        }
    }
}

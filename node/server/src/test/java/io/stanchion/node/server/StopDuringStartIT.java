package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.sql.TemporaryCache;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.config.Property;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A signal ends the start of a node by interrupting it. The lines that the node and its Raft library log mark the stages of a start: here it
 * is interrupted at one after the other, and from then on at each line, as if somebody pressed Ctrl-C again and again.
 */
@InSuite(Suite.OPERATIONS)
class StopDuringStartIT {
    private static final List<String> LOGGERS = List.of("io.stanchion", "org.apache.ratis");
    private static final int STAGES = 24;
    private static final long SECONDS_MAX = 60;

    private final RecordingNodeEvents recordingNodeEvents = new RecordingNodeEvents();

    @AfterEach
    void removeLoggers() {
        LoggerContext context = LoggerContext.getContext(false);
        LOGGERS.forEach(context.getConfiguration()::removeLogger);
        context.updateLoggers();
    }

    @Test
    void shouldEndWithoutAFaultAtWhateverStageTheStartIsInterrupted() throws Exception {
        int lines = startAndInterruptAt(Integer.MAX_VALUE);
        assertThat(lines).isGreaterThan(STAGES);
        for (int stage = 0; stage < STAGES; stage++) {
            int line = 1 + stage * lines / STAGES;
            startAndInterruptAt(line);
            assertThat(recordingNodeEvents.seen())
                    .as("interrupted at line %d of %d", line, lines)
                    .isEmpty();
        }
    }

    /** Returns how many lines were logged from the start to the end. */
    private int startAndInterruptAt(int line) throws Exception {
        NodeConfig config = ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION)
                        .load("-a", "127.0.0.1", "-p", "-1", "-store", "memory", "-cid", "stop-during-start"))
                .config();
        Thread starting = new Thread(() -> startAndClose(config), "starting");
        Interrupter interrupter = new Interrupter(starting, line);
        interrupter.listen();
        starting.start();
        starting.join(TimeUnit.SECONDS.toMillis(SECONDS_MAX));
        assertThat(starting.isAlive()).as("hangs, interrupted at line %d", line).isFalse();
        return interrupter.lines.get();
    }

    private void startAndClose(NodeConfig config) {
        try (StanchionNode node = StanchionNode.start(config, new TemporaryCache(), recordingNodeEvents)) {
            assertThat(node.clientPort()).isPositive();
        } catch (IOException | InterruptedException | RuntimeException e) {
            // that is how an interrupted start ends
        }
    }

    private static final class Interrupter extends AbstractAppender {
        private final Thread victim;
        private final int first;
        private final AtomicInteger lines = new AtomicInteger();

        Interrupter(Thread victim, int first) {
            super("interrupter", null, null, true, Property.EMPTY_ARRAY);
            this.victim = victim;
            this.first = first;
        }

        /** In place of the one before. */
        void listen() {
            start();
            LoggerContext context = LoggerContext.getContext(false);
            for (String name : LOGGERS) {
                LoggerConfig logger = new LoggerConfig(name, Level.INFO, false);
                logger.addAppender(this, Level.INFO, null);
                context.getConfiguration().removeLogger(name);
                context.getConfiguration().addLogger(name, logger);
            }
            context.updateLoggers();
        }

        @Override
        public void append(LogEvent event) {
            if (lines.incrementAndGet() >= first) {
                victim.interrupt();
            }
        }
    }
}

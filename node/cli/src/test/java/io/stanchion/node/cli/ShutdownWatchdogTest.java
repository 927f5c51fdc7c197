package io.stanchion.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ShutdownWatchdogTest {
    @Test
    void shouldShowWhatKeepsANodeFromClosing() {
        StackTraceElement waiting = new StackTraceElement("Lock", "await", "Lock.java", 7);
        StackTraceElement closing = new StackTraceElement("Database", "close", "Database.java", 3);
        String shown = ShutdownWatchdog.closingThreads(Map.of(
                new Thread("closing"),
                new StackTraceElement[] {waiting, closing},
                new Thread("busy"),
                new StackTraceElement[] {waiting}));

        assertThat(shown).isEqualTo("closing\n    Lock.await(Lock.java:7)\n    Database.close(Database.java:3)");
    }
}

package io.stanchion.testkit;

import java.time.Duration;

/** The common timeout of all tests. */
public final class Timeouts {
    /** How long a test waits for something that must happen. It detects a hang and asserts nothing about speed. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The same for socket options. */
    public static final int TIMEOUT_MILLIS = (int) TIMEOUT.toMillis();

    private Timeouts() {}
}

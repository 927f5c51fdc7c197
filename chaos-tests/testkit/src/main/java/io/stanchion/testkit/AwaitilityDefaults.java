package io.stanchion.testkit;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Makes {@code await()} use the common timeout. JUnit loads this class as a service. */
public final class AwaitilityDefaults implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultTimeout(Timeouts.TIMEOUT);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(25));
    }
}

package io.stanchion.testkit.run;

import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Lets {@link SoakTests} record results, if this JVM runs the soak. JUnit loads this class as a service. */
public final class SoakSession implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        SoakTests.current().ifPresent(session.getLauncher()::registerTestExecutionListeners);
    }
}

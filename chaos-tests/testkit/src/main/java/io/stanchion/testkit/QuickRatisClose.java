package io.stanchion.testkit;

import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Saves up to a second each time a test stops a Ratis server in its own JVM. JUnit loads this class as a service.
 *
 * <p>The log worker of Ratis polls its queue with a timeout of one second, and closing the log waits until that poll returns. The timeout has
 * no setting, so this class changes the constant. A node in a process of its own does not wait for the worker when it exits.
 */
public final class QuickRatisClose implements TestExecutionListener {
    private static final String WORKER = "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker";
    private static final long POLL_MILLIS = 50;

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        try {
            Object timeout = field(Class.forName(WORKER), "ONE_SECOND").get(null);
            field(timeout.getClass(), "unit").set(timeout, TimeUnit.MILLISECONDS);
            field(timeout.getClass(), "duration").setLong(timeout, POLL_MILLIS);
        } catch (ClassNotFoundException e) {
            // this module does not use Ratis
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis polls in another way; adapt or delete this class", e);
        }
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}

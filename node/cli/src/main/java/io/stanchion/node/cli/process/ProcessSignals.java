package io.stanchion.node.cli.process;

import io.stanchion.platform.Platform;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Operating system signals. The JDK's only API for them is {@code sun.misc.Signal}. Its compiler warning cannot be suppressed, so this
 * class uses reflection.
 */
public final class ProcessSignals {
    /** A shell reports a process that a signal has killed with this status plus the signal number. */
    public static final int STATUS_BASE = 128;

    /**
     * Moves HotSpot's internal thread suspension from SIGUSR2 to another signal; the launcher sets this variable. Without it, SIGUSR2
     * belongs to the JVM.
     */
    private static final String FREES_USR2 = "_JAVA_SR_SIGNUM";

    /** Null where the operating system has signals. */
    private final @Nullable SignalFiles files;

    /** @param endpointFile its directory receives the signals on Windows */
    public ProcessSignals(EndpointFile endpointFile) {
        this.files = Platform.hasSignals() ? null : new SignalFiles(endpointFile);
    }

    /**
     * Replaces the default handling of a signal such as {@code HUP}. The action runs on a new thread each time. {@code USR2} is ignored
     * unless {@link #FREES_USR2} is set.
     */
    public void on(String name, Runnable action) {
        if (files != null) {
            files.on(name, action);
            if (name.equals("INT") || name.equals("TERM")) { // the console sends these
                handle(name, action);
            }
        } else if (!name.equals("USR2") || System.getenv(FREES_USR2) != null) {
            handle(name, action);
        }
    }

    private static void handle(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object calling = Proxy.newProxyInstance(
                    ProcessSignals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            action.run();
                            return null;
                        }
                        return switch (method.getName()) {
                            case "equals" -> System.identityHashCode(proxy) == System.identityHashCode(arguments[0]);
                            case "hashCode" -> System.identityHashCode(proxy);
                            default -> name;
                        };
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), calling);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("the JVM keeps SIG" + name + " for itself", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "this JVM cannot handle signals, because it lacks the module jdk.unsupported", e);
        }
    }
}

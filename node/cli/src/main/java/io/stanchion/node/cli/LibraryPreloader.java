package io.stanchion.node.cli;

import io.stanchion.gateway.net.ClientPortWarmUp;
import io.stanchion.raftsm.store.Store;
import io.stanchion.thread.Threads;
import java.lang.management.ManagementFactory;
import java.util.Map;

/**
 * Loads libraries while the main thread does something else. Each of them takes a tenth of a second or more in a new process, and the start
 * would wait for one after the other.
 *
 * <p>Nothing depends on this: what is not loaded when it is needed is loaded then, and a library that cannot be loaded fails there again.
 */
final class LibraryPreloader {
    private static final Map<String, Runnable> LIBRARIES = Map.of(
            "load-store", Store::loadLibrary,
            "load-sockets", ClientPortWarmUp::loadSockets,
            // Ratis registers each of its servers there
            "load-jmx", ManagementFactory::getPlatformMBeanServer);

    private LibraryPreloader() {}

    /** Returns at once. */
    static void loadLibraries() {
        LIBRARIES.forEach(LibraryPreloader::begin);
    }

    private static void begin(String name, Runnable loading) {
        Thread thread = Threads.newDaemon(name, loading);
        thread.setUncaughtExceptionHandler((failed, cause) -> {}); // who needs the library will say so
        thread.start();
    }
}

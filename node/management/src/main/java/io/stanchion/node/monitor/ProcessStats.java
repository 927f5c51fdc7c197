package io.stanchion.node.monitor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.stanchion.platform.Platform;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/** Resources that this process uses. */
public final class ProcessStats {
    private static final double PERCENT = 100;

    private ProcessStats() {}

    /** Java version, for the field in which nats-server has its Go version. */
    static String runtime() {
        return "java" + Runtime.version().feature();
    }

    static String javaVersion() {
        return Runtime.version().toString();
    }

    public static long heapBytes() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    static long heapBytesMax() {
        return Runtime.getRuntime().maxMemory();
    }

    static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    static double collectionSeconds() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                        .sum()
                / (double) TimeUnit.SECONDS.toMillis(1);
    }

    /** 0 if the operating system does not report it. */
    static long openFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getOpenFileDescriptorCount()
                : 0;
    }

    /** 0 if the operating system does not report it. */
    static long openFilesMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : 0;
    }

    /** Resident memory, native memory included; only the heap if the operating system does not report it. */
    public static long residentBytes() {
        return Platform.residentBytes().orElseGet(Runtime.getRuntime()::totalMemory);
    }

    /** Recent CPU usage; 100 is one core. */
    public static double cpuPercent() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? Math.max(0, system.getProcessCpuLoad()) * PERCENT * system.getAvailableProcessors()
                : 0;
    }
}

package io.stanchion.testkit;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/** Measures the heap. Other threads of the JVM add noise, so only tests in {@link Suite#RESOURCES} assert the result. */
public final class UsedHeap {
    private UsedHeap() {}

    /** The bytes of reachable objects. The serial collector leaves some garbage in place in three of four full collections. */
    public static long bytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            ManagementFactory.getMemoryMXBean().gc();
            least = Math.min(least, afterLastCollection());
        }
        return least;
    }

    /** The present usage would include a whole allocation buffer, often megabytes, for each thread that has run since. */
    private static long afterLastCollection() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}

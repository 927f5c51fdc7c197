package io.stanchion.node.delivery;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/** Knows which messages are not in memory. Loads wait until the test releases them. */
final class SlowDisk {
    private final Set<Long> notInMemory = ConcurrentHashMap.newKeySet();
    private volatile CompletableFuture<Void> released = new CompletableFuture<>();

    void holds(long first, long last) {
        if (released.isDone()) {
            released = new CompletableFuture<>();
        }
        LongStream.rangeClosed(first, last).forEach(notInMemory::add);
    }

    void release() {
        released.complete(null);
    }

    void failLoads() {
        released.completeExceptionally(new IllegalStateException("the load fails"));
    }

    long lastInMemory(long first, long last) {
        return notInMemory.stream()
                .filter(sequence -> sequence >= first)
                .mapToLong(sequence -> sequence - 1)
                .reduce(last, Math::min);
    }

    void load(long first, long last) {
        released.join();
        LongStream.rangeClosed(first, last).forEach(notInMemory::remove);
    }
}

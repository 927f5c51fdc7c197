package io.stanchion.node.delivery.jetstream;

import io.stanchion.node.delivery.Mailbox;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs the scans of consumers on the threads {@code page-loader}. A scan may read the index of a whole stream, so scans get only half of these
 * threads. The streams take turns, and none gets all of that half. Owned by the thread {@code leader-term}.
 */
final class ScanQueue {
    static final int RUNNING_MAX = 4;

    private static final int RUNNING_PER_STREAM_MAX = RUNNING_MAX - 1;

    private final Executor threads;
    private final Mailbox mailbox;

    /** By channel in the order of the turns, and then by member. No inner map is empty. */
    private final Map<Long, Map<Long, Supplier<Runnable>>> waiting = new LinkedHashMap<>();

    /** The channel of each running scan. */
    private final List<Long> running = new ArrayList<>();

    ScanQueue(Executor threads, Mailbox mailbox) {
        this.threads = threads;
        this.mailbox = mailbox;
    }

    /** @param onStarted runs on the owner's thread, and returns the task for another one */
    void add(long channelId, long member, Supplier<Runnable> onStarted) {
        waiting.computeIfAbsent(channelId, id -> new LinkedHashMap<>()).put(member, onStarted);
        startNext();
    }

    /** Drops a scan that has not started yet. */
    void cancel(long member) {
        waiting.values().removeIf(scans -> scans.remove(member) != null && scans.isEmpty());
    }

    /** Running scans end on their own. */
    void close() {
        waiting.clear();
    }

    private void startNext() {
        Long channelId = running.size() == RUNNING_MAX
                ? null
                : waiting.keySet().stream()
                        .filter(id -> Collections.frequency(running, id) < RUNNING_PER_STREAM_MAX)
                        .findFirst()
                        .orElse(null);
        if (channelId == null) {
            return;
        }
        Map<Long, Supplier<Runnable>> scans = Objects.requireNonNull(waiting.remove(channelId));
        Supplier<Runnable> onStarted =
                Objects.requireNonNull(scans.remove(scans.keySet().iterator().next()));
        if (!scans.isEmpty()) {
            waiting.put(channelId, scans);
        }
        running.add(channelId);
        Runnable task = onStarted.get();
        threads.execute(() -> {
            try {
                task.run();
            } finally {
                mailbox.post(() -> onEnded(channelId));
            }
        });
    }

    private void onEnded(Long channelId) {
        running.remove(channelId);
        startNext();
    }
}

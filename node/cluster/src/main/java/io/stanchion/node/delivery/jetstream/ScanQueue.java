package io.stanchion.node.delivery.jetstream;

import io.stanchion.node.delivery.Mailbox;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * Runs the scans of consumers on the threads {@code page-loader}. A scan may read the index of a whole stream, so scans get only half of these
 * threads, and the streams take turns. Owned by the thread {@code leader-term}.
 */
final class ScanQueue {
    static final int RUNNING_MAX = 4;

    private final Executor threads;
    private final Mailbox mailbox;

    /** By channel in the order of the turns, and then by member. No inner map is empty. */
    private final Map<Long, Map<Long, Scan>> waiting = new LinkedHashMap<>();

    private int running;

    private record Scan(Runnable onStarted, Runnable task) {}

    ScanQueue(Executor threads, Mailbox mailbox) {
        this.threads = threads;
        this.mailbox = mailbox;
    }

    /** @param onStarted runs on the owner's thread, before the task runs on another one */
    void add(long channelId, long member, Runnable onStarted, Runnable task) {
        waiting.computeIfAbsent(channelId, id -> new LinkedHashMap<>()).put(member, new Scan(onStarted, task));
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
        if (running == RUNNING_MAX || waiting.isEmpty()) {
            return;
        }
        Long channelId = waiting.keySet().iterator().next();
        Map<Long, Scan> scans = Objects.requireNonNull(waiting.remove(channelId));
        Scan scan =
                Objects.requireNonNull(scans.remove(scans.keySet().iterator().next()));
        if (!scans.isEmpty()) {
            waiting.put(channelId, scans);
        }
        running++;
        scan.onStarted.run();
        threads.execute(() -> {
            try {
                scan.task.run();
            } finally {
                mailbox.post(this::onEnded);
            }
        });
    }

    private void onEnded() {
        running--;
        startNext();
    }
}

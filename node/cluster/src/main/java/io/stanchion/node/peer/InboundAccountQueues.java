package io.stanchion.node.peer;

import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.limit.LimitCounters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What one peer has sent, by account. Each account keeps its order, and has its own share of the thread. So messages with 100 000 subscribers
 * wait here, and those of other accounts pass them. The receipts wait too, so the windows of the peer bound the memory. Owned by the event loop
 * of the stream.
 */
final class InboundAccountQueues {
    private final ScheduledExecutorService loop;
    private final LimitCounters limitCounters;
    private final LongSupplier nanoTime;
    private final Consumer<RuntimeException> onFailure;
    private final Map<String, ResumableTaskQueue> byAccount = new HashMap<>();

    /** The inboxes that have got tasks since the last {@link #run}. */
    private final List<ResumableTaskQueue> filled = new ArrayList<>();

    private int queuedTasks;

    InboundAccountQueues(
            ScheduledExecutorService loop,
            LongSupplier nanoTime,
            Consumer<RuntimeException> onFailure,
            LimitCounters limitCounters) {
        this.loop = loop;
        this.nanoTime = nanoTime;
        this.onFailure = onFailure;
        this.limitCounters = limitCounters;
    }

    boolean isEmpty() {
        return queuedTasks == 0;
    }

    /** @param account empty for the global one */
    void add(String account, Runnable task) {
        addSteps(account, () -> {
            task.run();
            return false;
        });
    }

    /** See {@link ResumableTaskQueue#addSteps}. */
    void addSteps(String account, BooleanSupplier step) {
        ResumableTaskQueue inbox = byAccount.computeIfAbsent(
                RoutedMessageEncoder.accountName(account),
                name -> new ResumableTaskQueue(new TimeSliceScheduler(loop, nanoTime), Backpressure.Policy.SERVER)
                        .reportingPauses(limitCounters, "the messages of account " + name + " from another node"));
        if (inbox.isEmpty()) {
            filled.add(inbox);
        }
        queuedTasks++;
        inbox.addSteps(() -> runStep(step));
    }

    private boolean runStep(BooleanSupplier step) {
        try {
            if (step.getAsBoolean()) {
                return true;
            }
        } catch (RuntimeException e) {
            onFailure.accept(e);
        }
        queuedTasks--;
        return false;
    }

    /** Runs a task after the present tasks of all accounts. */
    void addToAll(Runnable task) {
        List<ResumableTaskQueue> busy =
                byAccount.values().stream().filter(inbox -> !inbox.isEmpty()).toList();
        AtomicInteger left = new AtomicInteger(busy.size() + 1);
        Runnable countDown = () -> {
            if (left.decrementAndGet() == 0) {
                task.run();
            }
        };
        busy.forEach(inbox -> inbox.add(countDown));
        countDown.run();
    }

    /** To be called after each frame. */
    void run() {
        filled.forEach(ResumableTaskQueue::run);
        filled.clear();
    }
}

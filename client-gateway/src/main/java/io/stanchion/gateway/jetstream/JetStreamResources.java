package io.stanchion.gateway.jetstream;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.thread.Threads;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** What the JetStream services of all accounts on a node share: threads for JSON, memory for open requests, and slots in the log. Thread-safe. */
public final class JetStreamResources implements AutoCloseable {
    /** An account has one thread at a time. So its tasks need no locks, and a long one leaves the other thread to the other accounts. */
    static final ConcurrencyLimits THREADS = new ConcurrencyLimits(2, 1, 1);

    private final MemoryPlan plan;
    private final PublishBatchLimits batchLimits;
    private final FairExecutor worker;
    private final ClientMemoryQuota memory;
    private final ApiCommandLimiter commands;
    private final Map<String, PublisherIds> publishers = new ConcurrentHashMap<>();
    private final MessageCounters traffic = new MessageCounters();
    private final AtomicInteger delayedAckBatches = new AtomicInteger();

    public JetStreamResources(MemoryPlan plan, PublishBatchLimits batchLimits) {
        this(
                new FairExecutor(Threads.numberedDaemons("jetstream-api"), THREADS),
                plan,
                plan.bytes(MemoryPool.JETSTREAM_REQUESTS),
                batchLimits);
    }

    JetStreamResources(FairExecutor worker, MemoryPlan plan, long memoryBytes, PublishBatchLimits batchLimits) {
        this.batchLimits = batchLimits;
        this.plan = plan;
        this.worker = worker;
        this.memory = ClientMemoryQuota.forQueuedItems(memoryBytes).reportingAs(Limit.JETSTREAM_MEMORY, plan);
        this.commands = new ApiCommandLimiter(plan.limitCounters());
    }

    /** The tasks of a user run in order. The queue has no limit of its own, because each task holds a {@link #newCharge charge}. */
    void execute(String account, Object user, Runnable task) {
        worker.execute(account, user, task);
    }

    ApiBacklog backlogOf(ClientMemoryQuota.Owner user) {
        return new ApiBacklog(worker, user);
    }

    PublishBatchLimits batchLimits() {
        return batchLimits;
    }

    MemoryPlan plan() {
        return plan;
    }

    MemoryCharge newCharge(ClientMemoryQuota.Owner owner) {
        return new MemoryCharge(memory, owner);
    }

    /** The memory of the open requests and their replies. */
    public long takenBytes() {
        return memory.takenBytes();
    }

    public MessageCounters traffic() {
        return traffic;
    }

    void countDelayedAckBatches(int change) {
        delayedAckBatches.addAndGet(change);
    }

    /** Whether an event loop still collects acks that it has read in an earlier iteration. */
    public boolean hasDelayedAcks() {
        return delayedAckBatches.get() > 0;
    }

    /** Only for tasks of {@link #execute}. */
    ApiCommandLimiter commands() {
        return commands;
    }

    /** Each account has its own, because the log keeps no order between accounts. */
    PublisherIds publishers(String account) {
        return publishers.computeIfAbsent(account, first -> new PublisherIds(account, plan.limitCounters()));
    }

    @Override
    public void close() {
        worker.close();
    }
}

package io.stanchion.gateway.jetstream;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.stanchion.gateway.core.memory.Charge;
import io.stanchion.gateway.core.memory.ClientMemory;
import io.stanchion.gateway.jetstream.publish.Publishers;
import io.stanchion.gateway.service.MessageCounters;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the JetStream services of all accounts on a node share: a thread for JSON, memory for open requests, and slots in the log. Thread-safe. */
public final class JetStreamResources implements AutoCloseable {
    /** The divisor of the heap size. */
    public static final int HEAP_PART = 32;

    private static final Logger log = LoggerFactory.getLogger(JetStreamResources.class);

    private final Executor worker;
    private final ClientMemory memory;
    private final CommandQueue commands = new CommandQueue();
    private final Publishers publishers = new Publishers();
    private final MessageCounters traffic = new MessageCounters();

    public JetStreamResources() {
        this(
                Executors.newSingleThreadExecutor(new DefaultThreadFactory("jetstream-api", true)),
                Runtime.getRuntime().maxMemory() / HEAP_PART);
    }

    /** @param worker runs one task at a time, in order */
    JetStreamResources(Executor worker, long memoryBytes) {
        this.worker = worker;
        this.memory = new ClientMemory(memoryBytes, () -> 0);
    }

    /** The queue has no limit of its own, because each task holds a {@link #newCharge charge}. */
    void execute(Runnable task) {
        try {
            worker.execute(task);
        } catch (RejectedExecutionException e) {
            log.debug("a JetStream request is dropped, because the node is stopping");
        }
    }

    Charge newCharge(ClientMemory.Owner owner) {
        return new Charge(memory, owner);
    }

    /** The memory of the open requests and their replies. */
    public long takenBytes() {
        return memory.takenBytes();
    }

    public MessageCounters traffic() {
        return traffic;
    }

    /** Only for tasks of {@link #execute}. */
    CommandQueue commands() {
        return commands;
    }

    Publishers publishers() {
        return publishers;
    }

    @Override
    public void close() {
        if (worker instanceof ExecutorService service) {
            service.shutdown();
        }
    }
}

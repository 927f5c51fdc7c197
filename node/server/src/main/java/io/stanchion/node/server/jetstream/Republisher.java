package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.gateway.jetstream.JetStreamService;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import io.stanchion.thread.Threads;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Republishes the messages that are stored in the {@link OwnTerm}. Apply never waits for them. Each stream has a {@link StreamRepublisher}, and the
 * accounts share the thread {@code jetstream-republish} in time slices. Thread-safe.
 */
final class Republisher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Republisher.class);

    /** A stream remembers the queues that it has filled, so it is not forgotten between two messages. */
    private static final long IDLE_SECONDS = 2;

    private final JetStreamParts parts;
    private final StreamCatalog catalog;
    private final RepublishQueue.Memory memory;
    private final StreamRepublisher.Context context;
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, Threads.numberedDaemons("jetstream-republish"), new ThreadPoolExecutor.DiscardPolicy());

    /** By account. Owned by the apply thread. */
    private final Map<String, TimeSliceScheduler> shares = new HashMap<>();

    /** By stream ID. Changed with the lock of this object. */
    private final Map<Long, StreamRepublisher> streams = new ConcurrentHashMap<>();

    /** The same streams by full name. Changed with the lock of this object. */
    private final Map<String, StreamRepublisher> named = new ConcurrentHashMap<>();

    private volatile boolean isLeading;

    Republisher(JetStreamParts parts, StreamCatalog catalog, MemoryPlan plan) {
        this.parts = parts;
        this.catalog = catalog;
        this.memory = new RepublishQueue.Memory(plan);
        this.context = new StreamRepublisher.Context(
                parts, thread, new LargeMessageMemory(plan, MemoryPool.LARGE_TO_REPUBLISH), () -> isLeading);
    }

    void setLeading(boolean leads) {
        isLeading = leads;
    }

    long waitingBytes() {
        return streams.values().stream()
                .mapToLong(stream -> stream.queue().bytes())
                .sum();
    }

    int pauseMicros(long streamId) {
        StreamRepublisher stream = streams.get(streamId);
        return stream == null
                ? 0
                : (int) TimeUnit.NANOSECONDS.toMicros(pauseNanos(stream, new HashSet<>(), System.nanoTime()));
    }

    /** Copies are never paused, or two streams could wait for each other. So the publishers also wait for the streams that their copies reach. */
    private long pauseNanos(StreamRepublisher stream, Set<StreamRepublisher> seen, long now) {
        long nanos = stream.pauseNanos(now);
        for (String name : stream.targets()) {
            StreamRepublisher target = named.get(name);
            if (target != null && seen.add(target)) {
                nanos = Math.max(nanos, pauseNanos(target, seen, now));
            }
        }
        return nanos;
    }

    /** Called on the apply thread, while the store still has the data of the large messages. */
    synchronized void onStored(MessagesToRepublish stored) {
        JetStreamService service = catalog.services().get(stored.account());
        if (service != null) {
            StreamRepublisher stream = streams.computeIfAbsent(stored.streamId(), id -> start(stored, service));
            stream.queue().add(stored, this::tryReadData, System.nanoTime());
            thread.execute(stream::run);
        }
    }

    private StreamRepublisher start(MessagesToRepublish stored, JetStreamService service) {
        Owner owner = Owner.of(stored.account(), stored.config().getName(), 0);
        forgetLater(stored.streamId());
        StreamRepublisher stream = new StreamRepublisher(
                context,
                owner,
                new RepublishQueue(memory, parts.spools(), owner),
                service.newRepublishSender(),
                shares.computeIfAbsent(stored.account(), first -> new TimeSliceScheduler(thread, System::nanoTime)));
        named.put(stream.fullName(), stream);
        return stream;
    }

    private void forgetLater(long streamId) {
        var unused = thread.schedule(() -> forgetIfIdle(streamId), IDLE_SECONDS, TimeUnit.SECONDS);
    }

    private synchronized void forgetIfIdle(long streamId) {
        StreamRepublisher stream = Objects.requireNonNull(streams.get(streamId));
        if (stream.isIdle()) {
            streams.remove(streamId);
            named.remove(stream.fullName(), stream);
        } else {
            stream.targets().clear();
            forgetLater(streamId);
        }
    }

    /** The chunks were just stored, so they are usually in the cache, and are not copied. */
    private @Nullable ByteString tryReadData(LargeMessageReference large) {
        try {
            return StreamRepublisher.dataOf(large, parts.machine().messages());
        } catch (RuntimeException e) {
            // Apply must neither wait for object storage nor fail. The later read waits, or reports the fault.
            log.debug("the data of a large message is read later", e);
            return null;
        }
    }

    @Override
    public void close() {
        isLeading = false;
        long waiting = streams.values().stream()
                .mapToLong(stream -> stream.queue().messages())
                .sum();
        if (waiting > 0) {
            log.warn("stored messages are not republished, because the node stops count={}", waiting);
        }
        thread.shutdownNow();
    }
}

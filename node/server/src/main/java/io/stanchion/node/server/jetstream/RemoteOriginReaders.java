package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.jetstream.OriginReader;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.SourceNames;
import io.stanchion.proto.jetstream.SourceInfo;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.raftsm.model.CopyStep;
import io.stanchion.raftsm.model.RemoteOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The leader's readers of remote origins, by stream. Owned by the thread {@code jetstream-copy}; any thread may call {@link #describe}, {@link #has} and {@link #requestPolls}. */
final class RemoteOriginReaders {
    private final Accounts accounts;
    private final String domain;
    private final ClientMemoryQuota memory;
    private final BiConsumer<String, List<Long>> onDue;
    private final Map<Long, OfStream> byId = new ConcurrentHashMap<>();
    private final Map<List<String>, OfStream> byName = new ConcurrentHashMap<>();

    /** An origin with messages to copy. */
    record Ready(RemoteOrigin origin, OriginReader reader) {}

    /** @param consumer the API, the stream and the name of its consumer */
    private record Entry(StreamSource source, List<String> consumer, OriginReader reader) {}

    /** @param entries in the order of the configuration */
    private record OfStream(String account, StreamConfig config, List<Entry> entries) {
        List<String> name() {
            return List.of(account, config.getName());
        }
    }

    /** @param onDue asks for a {@link #poll} of these streams of an account */
    RemoteOriginReaders(Accounts accounts, String domain, MemoryPlan plan, BiConsumer<String, List<Long>> onDue) {
        this.accounts = accounts;
        this.domain = domain;
        this.onDue = onDue;
        memory = ClientMemoryQuota.forQueuedItems(plan.bytes(MemoryPool.REMOTE_ORIGINS))
                .reportingAs(Limit.REMOTE_ORIGIN_MEMORY, plan);
    }

    boolean has(long id) {
        return byId.containsKey(id);
    }

    /** The readers have no timers, so that all their work counts for the turns of their account. Returns whether there are any. */
    boolean requestPolls() {
        byId.forEach((id, stream) -> onDue.accept(stream.account, List.of(id)));
        return !byId.isEmpty();
    }

    /** Follows the applied state of a stream. Returns the origin whose turn it is; null if none has messages. */
    @Nullable
    Ready poll(long id, List<RemoteOrigin> origins) {
        OfStream known = byId.get(id);
        List<Entry> entries = known != null
                        && !origins.isEmpty()
                        && known.config.equals(origins.get(0).step().config())
                ? known.entries
                : configure(id, origins);
        Ready next = null;
        for (int i = 0; i < origins.size(); i++) {
            RemoteOrigin origin = origins.get(i);
            OriginReader reader = entries.get(i).reader;
            if (reader.poll(origin.position(), System.nanoTime())
                    && (next == null
                            || origin.step().rank() < next.origin.step().rank())) {
                next = new Ready(origin, reader);
            }
        }
        return next;
    }

    /** Of the first reader of a stream; {@code Long.MAX_VALUE} if none waits. */
    long nanosUntilRetry(long id) {
        OfStream stream = byId.get(id);
        return stream == null
                ? Long.MAX_VALUE
                : stream.entries.stream()
                        .mapToLong(entry -> entry.reader.nanosUntilRetry(System.nanoTime()))
                        .min()
                        .orElseThrow();
    }

    private List<Entry> configure(long id, List<RemoteOrigin> origins) {
        OfStream known = byId.get(id);
        Map<List<?>, Entry> former = new HashMap<>();
        if (known != null) {
            known.entries.forEach(
                    entry -> former.put(List.of(entry.source, entry.consumer, known.config.hasMirror()), entry));
            forget(id);
        }
        List<Entry> entries = new ArrayList<>();
        Set<List<String>> consumers = new HashSet<>();
        for (RemoteOrigin origin : origins) {
            CopyStep step = origin.step();
            String name = SourceNames.ofConsumer(step.account(), domain, step.config(), step.source());
            List<String> consumer =
                    List.of(step.source().getExternal().getApi(), step.source().getName(), name);
            Entry kept =
                    former.remove(List.of(step.source(), consumer, step.config().hasMirror()));
            entries.add(kept != null ? kept : new Entry(step.source(), consumer, newReader(id, origin, name)));
            consumers.add(consumer);
        }
        for (Entry removed : former.values()) {
            removed.reader.close();
            if (!consumers.contains(removed.consumer)) {
                removed.reader.deleteConsumer();
            }
        }
        if (!origins.isEmpty()) {
            OfStream stream = new OfStream(
                    origins.get(0).step().account(), origins.get(0).step().config(), entries);
            byId.put(id, stream);
            byName.put(stream.name(), stream);
        }
        return entries;
    }

    private OriginReader newReader(long id, RemoteOrigin origin, String consumer) {
        String account = origin.step().account();
        var owner = ClientMemoryQuota.Owner.of(
                account, origin.owner().user(), origin.owner().source());
        var context = new OriginReader.Context(
                accounts.named(account),
                origin.step().config().hasMirror(),
                () -> new MemoryCharge(memory, owner),
                () -> onDue.accept(account, List.of(id)));
        return new OriginReader(context, origin.step().source(), consumer, System.nanoTime());
    }

    private void forget(long id) {
        OfStream stream = byId.remove(id);
        if (stream != null) {
            byName.remove(stream.name(), stream);
        }
    }

    /** Leaves the consumers to the next leader. */
    void closeAll() {
        byId.values().forEach(stream -> stream.entries.forEach(entry -> entry.reader.close()));
        byId.clear();
        byName.clear();
    }

    /** Adds the lag, the last contact and the error of each remote origin. */
    StreamInfo describe(String account, StreamInfo applied) {
        OfStream stream = byName.get(List.of(account, applied.getConfig().getName()));
        if (stream == null) {
            return applied;
        }
        Map<StreamSource, OriginReader> readers = new HashMap<>();
        stream.entries.forEach(entry -> readers.put(entry.source, entry.reader));
        long clockOffsetNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - System.nanoTime();
        StreamInfo.Builder info = applied.toBuilder();
        for (SourceInfo.Builder source :
                info.hasMirror() ? List.of(info.getMirrorBuilder()) : info.getSourcesBuilderList()) {
            OriginReader reader = readers.get(source.getSource());
            if (reader != null) {
                reader.describe(source, clockOffsetNanos);
            }
        }
        return info.build();
    }
}

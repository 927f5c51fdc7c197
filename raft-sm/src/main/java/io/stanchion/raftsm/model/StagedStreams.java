package io.stanchion.raftsm.model;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.raftsm.effect.Effect;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The streams that a restore or an import is loading. They take their name, memory and storage, but clients, consumers, copies and limits do not
 * see them. Owned by the apply thread.
 */
public final class StagedStreams {
    /** A restore without a step for this time has lost its gateway, which would have discarded it earlier. */
    private static final long ABANDONED_NANOS = 120_000_000_000L;

    private final TreeMap<Long, Stream> byId = new TreeMap<>();

    /** By the name of their channel, which begins with the account. */
    private final TreeMap<String, Stream> byName = new TreeMap<>();

    StagedStreams() {}

    public @Nullable Stream get(String account, String name) {
        return byName.get(Streams.channelName(account, name));
    }

    @Nullable
    Stream byId(long id) {
        return byId.get(id);
    }

    Collection<Stream> all() {
        return byId.values();
    }

    /** The names of the imported streams of an account that sort after this name. */
    public List<String> importedAfter(String account, String name, int limit) {
        return byName.tailMap(Streams.channelName(account, name), false).values().stream()
                .filter(stream ->
                        stream.account().equals(account) && stream.load().getImported())
                .limit(limit)
                .map(stream -> stream.config().getName())
                .toList();
    }

    /** Returns null unless a staged stream has this name. */
    public @Nullable ApiError checkName(String account, String name) {
        Stream stream = get(account, name);
        if (stream == null) {
            return null;
        }
        return (stream.load().getImported()
                        ? JetStreamError.STREAM_BEING_IMPORTED
                        : JetStreamError.STREAM_BEING_RESTORED)
                .toProto();
    }

    void add(Stream stream) {
        byId.put(stream.channel().id(), stream);
        byName.put(stream.channel().name(), stream);
    }

    void remove(Stream stream) {
        byId.remove(stream.channel().id());
        byName.remove(stream.channel().name());
    }

    /** A tick discards the {@link #abandoned} restores. */
    void requestTicks(EffectCollector out) {
        if (all().stream().anyMatch(stream -> !stream.load().getImported())) {
            out.add(new Effect.MessagesExpire());
        }
    }

    List<Stream> abandoned(EffectCollector out) {
        return all().stream()
                .filter(stream -> !stream.load().getImported()
                        && out.activeNanos() - stream.load().getActiveNanos() > ABANDONED_NANOS)
                .toList();
    }
}

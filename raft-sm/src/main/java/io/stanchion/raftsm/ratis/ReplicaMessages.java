package io.stanchion.raftsm.ratis;

import io.stanchion.raftsm.store.MessageReader;
import java.util.function.Supplier;

/** Reads the messages of the database that is open at the time of each call. An installed checkpoint replaces the database. */
final class ReplicaMessages implements MessageReader {
    private final Supplier<MessageReader> current;

    ReplicaMessages(Supplier<MessageReader> current) {
        this.current = current;
    }

    @Override
    public void read(long channelId, long first, long last, Sink sink) {
        current.get().read(channelId, first, last, sink);
    }

    @Override
    public long lastInMemory(long channelId, long first, long last) {
        return current.get().lastInMemory(channelId, first, last);
    }

    @Override
    public void preload(long channelId, long first, long last) {
        current.get().preload(channelId, first, last);
    }
}

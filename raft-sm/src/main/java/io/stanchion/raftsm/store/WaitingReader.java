package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import java.util.function.Consumer;

/**
 * A reader for a thread that may wait for object storage. A read continues where it has stopped, so it may be larger than the cache. As
 * thread-safe as its policy.
 */
public final class WaitingReader implements MessageReader {
    private static final int OFFLINE_ATTEMPTS = 3;

    private final MessageReader reader;
    private final Policy policy;

    /** Decides how long a reader waits. */
    @FunctionalInterface
    public interface Policy {
        Policy NEVER = miss -> false;

        /** Returns true, after {@link NotFetchedException#await}, to read again. Returns false to pass the exception to the caller. */
        boolean tryAwait(NotFetchedException miss);
    }

    public WaitingReader(MessageReader reader, Policy policy) {
        this.reader = reader;
        this.policy = policy;
    }

    /** For a tool that has the store to itself. It waits until a download has failed several times. */
    public static MessageReader offline(MessageReader reader) {
        return new WaitingReader(reader, miss -> miss.await("", "") || miss.failures() < OFFLINE_ATTEMPTS);
    }

    @Override
    public void read(long channelId, long first, long last, Sink sink) {
        Sink references = sink instanceof ReferenceSink ? sink : withWholeMessages(sink);
        long next = first;
        while (true) {
            try {
                reader.read(channelId, next, last, references);
                return;
            } catch (NotFetchedException miss) {
                // With another ID, the sink has already given up on the chunks of a large message.
                if (miss.channelId() != channelId || !policy.tryAwait(miss)) {
                    throw miss;
                }
                next = miss.sequence();
            }
        }
    }

    private ReferenceSink withWholeMessages(Sink sink) {
        return new ReferenceSink() {
            @Override
            public void onMessage(long sequence, long timestampNanos, ByteString record) {
                sink.onMessage(sequence, timestampNanos, record);
            }

            @Override
            public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
                RunStore.readWhole(WaitingReader.this, sequence, timestampNanos, record, sink);
            }
        };
    }

    @Override
    public boolean readData(LargeMessageReference message, Consumer<ByteString> chunks) {
        return MessageReader.super.readData(message, chunks); // through the read above
    }

    @Override
    public void preload(long channelId, long first, long last) {
        try {
            reader.preload(channelId, first, last);
        } catch (NotFetchedException miss) {
            if (!policy.tryAwait(miss)) {
                throw miss;
            }
        }
    }

    @Override
    public long lastInMemory(long channelId, long first, long last) {
        return reader.lastInMemory(channelId, first, last);
    }

    @Override
    public void requireFetched(long channelId, long sequence) {
        reader.requireFetched(channelId, sequence);
    }

    @Override
    public long timestampOf(long channelId, long sequence) {
        return reader.timestampOf(channelId, sequence);
    }

    @Override
    public long fetchWaitMillis(long channelId, long first, long last) {
        return reader.fetchWaitMillis(channelId, first, last);
    }
}

package io.stanchion.chaos.workload.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueOptions;
import io.nats.client.Message;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.MessageInfo;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.MessageStamp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets, puts and compare-and-sets through one connection. No two writes have the same value, and no write is sent twice. Thread-safe; each call
 * blocks until its requests have ended.
 */
final class KeyValueClient {
    private static final int WRONG_LAST_SEQUENCE = 10071;
    private static final int GETS_PER_MULTI_LAST = 4;

    private final Connection connection;
    private final KeyValue bucket;
    private final JetStreamOptions options;
    private final AtomicLong gets = new AtomicLong();
    private final int writer;
    private final Recorder recorder;
    private final AtomicLong counter = new AtomicLong();

    /** The revisions that this client has read last. */
    private final Map<String, Long> revisions = new ConcurrentHashMap<>();

    /** @param writer different for all clients of a round */
    KeyValueClient(Connection connection, JetStreamOptions options, int writer, Recorder recorder) throws IOException {
        this.connection = connection;
        this.bucket = connection.keyValue(
                Streams.BUCKET, KeyValueOptions.builder(options).build());
        this.options = options;
        this.writer = writer;
        this.recorder = recorder;
    }

    boolean isConnected() {
        return connection.getStatus() == Connection.Status.CONNECTED;
    }

    /** Returns whether the server has answered. A key without a value has revision 0. */
    boolean get(String key) {
        Recorder.Request request = recorder.invoke(Action.KV_GET, event -> event.on(key, party()));
        try {
            KeyValueEntry entry =
                    gets.incrementAndGet() % GETS_PER_MULTI_LAST == 0 ? getByMultiLast(key) : bucket.get(key);
            long revision = entry == null ? 0 : entry.getRevision();
            request.append(
                    Phase.OK,
                    event -> (entry == null ? event : Recorder.withStampOf(entry.getValue(), event))
                            .atSequence(revision));
            revisions.put(key, revision);
            return true;
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            request.fail(e);
            return false;
        }
    }

    /** Reads only the first response. After a status, as for a missing key, the ordinary get decides. */
    private @Nullable KeyValueEntry getByMultiLast(String key) throws IOException, JetStreamApiException {
        String stream = "KV_" + Streams.BUCKET;
        byte[] body =
                ("{\"multi_last\":[\"$KV." + Streams.BUCKET + "." + key + "\"]}").getBytes(StandardCharsets.UTF_8);
        Message first = connection
                .requestWithTimeout(options.getPrefix() + "DIRECT.GET." + stream, body, options.getRequestTimeout())
                .exceptionally(unanswered -> null)
                .join();
        return first == null || first.isStatusMessage()
                ? bucket.get(key)
                : new KeyValueEntry(new MessageInfo(first, stream, true));
    }

    /** Returns the new revision, or 0 without one. */
    long put(String key) {
        return write(Action.KV_PUT, key, Event.NONE);
    }

    /** Expects the revision that this client has read last, however long ago. */
    void compareAndSet(String key) {
        write(Action.KV_UPDATE, key, revisions.getOrDefault(key, 0L));
    }

    void getAndCompareAndSet(String key) {
        if (get(key)) {
            compareAndSet(key);
        }
    }

    private long write(Action action, String key, long expected) {
        MessageStamp stamp = new MessageStamp(writer, counter.incrementAndGet(), key);
        Recorder.Request request = recorder.invoke(
                action,
                event -> event.on(key, party()).message(writer, stamp.counter()).stored(Event.NONE, expected, false));
        try {
            byte[] value = stamp.toPayload(0);
            long revision = action == Action.KV_PUT ? bucket.put(key, value) : bucket.update(key, value, expected);
            request.append(Phase.OK, event -> event.atSequence(revision));
            return revision;
        } catch (IOException | JetStreamApiException | RuntimeException e) {
            if (e instanceof JetStreamApiException refusal && refusal.getApiErrorCode() == WRONG_LAST_SEQUENCE) {
                long current = Long.parseLong(refusal.getErrorDescription().replace("wrong last sequence: ", ""));
                request.append(Phase.FAIL, event -> event.atSequence(current));
            } else {
                request.fail(e);
            }
            return 0;
        }
    }

    /** Records all revisions of all keys from now on, and reports each to the listener on a thread of the library. */
    void watch(String name, LongConsumer onRevision) throws IOException, JetStreamApiException, InterruptedException {
        KeyValueWatcher watcher = new KeyValueWatcher() {
            @Override
            public void watch(KeyValueEntry entry) {
                recorder.note(
                        Action.KV_WATCH,
                        event -> Recorder.withStampOf(entry.getValue(), event)
                                .on(entry.getKey(), name)
                                .atSequence(entry.getRevision()));
                onRevision.accept(entry.getRevision());
            }

            @Override
            public void endOfData() {}
        };
        bucket.watchAll(watcher, KeyValueWatchOption.INCLUDE_HISTORY);
    }

    private String party() {
        return "writer-" + writer;
    }
}

package io.stanchion.systemtests.jetstream;

import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueOperation;
import io.nats.client.api.KeyValueWatcher;
import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.RawNatsClient;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

/** What a watch of a Key-Value bucket reports, as {@code key=value}, {@code key DELETE} or {@link #END_OF_DATA}. Thread-safe. */
final class KeyValueChanges implements KeyValueWatcher {
    static final String END_OF_DATA = "end of data";

    private final BlockingQueue<String> changes = new LinkedBlockingQueue<>();

    static String describe(KeyValueEntry entry) {
        return entry.getKey()
                + (entry.getOperation() == KeyValueOperation.PUT
                        ? "=" + entry.getValueAsString()
                        : " " + entry.getOperation().name());
    }

    @Override
    public void watch(KeyValueEntry entry) {
        changes.add(describe(entry));
    }

    @Override
    public void endOfData() {
        changes.add(END_OF_DATA);
    }

    List<String> next(int count) {
        return Stream.generate(() -> RawNatsClient.take(changes, "a change of the bucket", JetStreamClient.WAIT))
                .limit(count)
                .toList();
    }
}

package io.stanchion.systemtests.jetstream;

import static io.stanchion.systemtests.fixture.JetStreamClient.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueManagement;
import io.nats.client.KeyValueOptions;
import io.nats.client.ObjectStore;
import io.nats.client.ObjectStoreOptions;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueStatus;
import io.nats.client.api.ObjectInfo;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.ObjectStoreWatcher;
import io.stanchion.systemtests.fixture.JetStreamClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** Key-Value and Object Store, which are conventions of the client libraries, through jnats. */
class JetStreamBucketsIT {
    private static final JetStreamOptions OPTIONS =
            JetStreamOptions.builder().requestTimeout(JetStreamClient.WAIT).build();

    private static KeyValueManagement buckets(Connection connection) throws IOException {
        return connection.keyValueManagement(KeyValueOptions.builder(OPTIONS).build());
    }

    static KeyValue newBucket(Connection connection, int history) throws IOException, JetStreamApiException {
        buckets(connection)
                .create(KeyValueConfiguration.builder()
                        .name("b")
                        .maxHistoryPerKey(history)
                        .build());
        return connection.keyValue("b", KeyValueOptions.builder(OPTIONS).build());
    }

    private static ObjectStore newObjectStore(Connection connection) throws IOException, JetStreamApiException {
        ObjectStoreOptions options = ObjectStoreOptions.builder(OPTIONS).build();
        connection
                .objectStoreManagement(options)
                .create(ObjectStoreConfiguration.builder("o").build());
        return connection.objectStore("o", options);
    }

    private static void assertRefused(int errorCode, Callable<?> call) {
        assertThatExceptionOfType(JetStreamApiException.class)
                .isThrownBy(call::call)
                .extracting(JetStreamApiException::getApiErrorCode)
                .isEqualTo(errorCode);
    }

    @JetStreamCheck
    void shouldCreateAKeyOnlyIfItIsAbsentOrDeleted(JetStreamClient js) throws Exception {
        KeyValue bucket = newBucket(js.library(), 1);
        assertThat(bucket.create("a", "1".getBytes(UTF_8))).isEqualTo(1);
        assertThat(bucket.put("a", "2")).isEqualTo(2);
        assertThat(bucket.get("a"))
                .extracting(KeyValueEntry::getValueAsString, KeyValueEntry::getRevision)
                .containsExactly("2", 2L);
        assertRefused(10071, () -> bucket.create("a", "3".getBytes(UTF_8)));
        bucket.delete("a");
        assertThat(bucket.get("a")).isNull();
        assertThat(bucket.create("a", "4".getBytes(UTF_8))).isEqualTo(4);
    }

    @JetStreamCheck
    void shouldUpdateOnlyTheCurrentRevision(JetStreamClient js) throws Exception {
        KeyValue bucket = newBucket(js.library(), 5);
        long first = bucket.put("a", "1");
        bucket.put("other", "x");
        assertThat(bucket.update("a", "2", first)).isEqualTo(3);
        assertRefused(10071, () -> bucket.update("a", "3", first));
    }

    @JetStreamCheck
    void shouldReportCurrentValuesAndThenChangesToAWatch(JetStreamClient js) throws Exception {
        KeyValue bucket = newBucket(js.library(), 5);
        KeyValueChanges ofEmptyBucket = new KeyValueChanges();
        bucket.watchAll(ofEmptyBucket);
        assertThat(ofEmptyBucket.next(1)).containsExactly(KeyValueChanges.END_OF_DATA);
        for (String key : List.of("a", "b", "c")) {
            bucket.put(key, "1");
        }
        bucket.put("a", "2");

        KeyValueChanges changes = new KeyValueChanges();
        bucket.watchAll(changes);
        assertThat(changes.next(4)).containsExactly("b=1", "c=1", "a=2", KeyValueChanges.END_OF_DATA);
        bucket.put("b", "2");
        bucket.delete("c");
        assertThat(changes.next(2)).containsExactly("b=2", "c DELETE");
        assertThat(ofEmptyBucket.next(6)).containsExactly("a=1", "b=1", "c=1", "a=2", "b=2", "c DELETE");
    }

    @JetStreamCheck
    void shouldKeepAHistoryUntilTheKeyIsPurged(JetStreamClient js) throws Exception {
        KeyValue bucket = newBucket(js.library(), 3);
        for (int i = 1; i <= 5; i++) {
            bucket.put("a", Integer.toString(i));
        }
        assertThat(bucket.history("a")).map(KeyValueChanges::describe).containsExactly("a=3", "a=4", "a=5");
        bucket.purge("a");
        assertThat(bucket.history("a")).map(KeyValueChanges::describe).containsExactly("a PURGE");
        bucket.put("b", "1");
        bucket.put("c", "1");
        bucket.delete("b");
        assertThat(bucket.keys()).containsExactly("c");
    }

    @JetStreamCheck
    void shouldListBucketsWithValuesAndSize(JetStreamClient js) throws Exception {
        js.createStream();
        Connection connection = js.library();
        KeyValue bucket = newBucket(connection, 1);
        bucket.put("a", "1");
        bucket.put("b", "2");
        js.api("STREAM.NAMES", "'subject':'$KV.*.>'").has("'streams':['KV_b']");
        assertThat(buckets(connection).getStatuses())
                .singleElement()
                .extracting(KeyValueStatus::getBucketName, KeyValueStatus::getEntryCount, KeyValueStatus::getByteCount)
                .containsExactly("b", 2L, 2L * (30 + "$KV.b.a".length() + 1));
    }

    @JetStreamCheck
    void shouldStoreReplaceAndDeleteALargeObject(JetStreamClient js) throws Exception {
        ObjectStore store = newObjectStore(js.library());
        byte[] content = new byte[10 << 20];
        new Random(1).nextBytes(content);
        store.put("large", content);
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        store.get("large", copy); // compares the digest
        assertThat(Arrays.mismatch(copy.toByteArray(), content)).isEqualTo(-1);

        store.put("large", new byte[100]);
        js.api("STREAM.INFO.OBJ_o").has("'state':{'messages':2}");
        store.put("other", new byte[100]);
        store.delete("large");
        assertThat(store.getInfo("large")).isNull();
        assertThat(store.getList()).extracting(ObjectInfo::getObjectName).containsExactly("other");
    }

    @JetStreamCheck
    void shouldLinkWatchAndSealObjects(JetStreamClient js) throws Exception {
        ObjectStore store = newObjectStore(js.library());
        ObjectInfo target = store.put("target", "content".getBytes(UTF_8));
        List<String> seen = new CopyOnWriteArrayList<>();
        store.watch(new ObjectStoreWatcher() {
            @Override
            public void watch(ObjectInfo object) {
                seen.add(object.getObjectName());
            }

            @Override
            public void endOfData() {
                seen.add("end of data");
            }
        });
        eventually(() -> assertThat(seen).containsExactly("target", "end of data"));
        store.addLink("link", target);
        eventually(() -> assertThat(seen).containsExactly("target", "end of data", "link"));
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        store.get("link", copy);
        assertThat(copy.toString(UTF_8)).isEqualTo("content");

        assertThat(store.seal().isSealed()).isTrue();
        assertRefused(10109, () -> store.put("late", new byte[1]));
    }
}

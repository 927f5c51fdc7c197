package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.cipher.Encryption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;

/** A stream that keeps one message for each subject, as a key-value bucket does, on a real store. */
abstract class BucketFixture {
    @TempDir
    Path directory;

    final Random random = new Random(1);

    StoredReplica openBucket(StoreSettings settings) throws IOException {
        StoredReplica replica = new StoredReplica(directory, settings, Encryption.off());
        replica.apply(StreamCommands.create(
                StreamCommands.config().setMaxMsgsPerSubject(1).setDiscard(StreamConfig.Discard.NEW)));
        return replica;
    }

    /** Cannot be compressed much. */
    String value(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes).substring(0, length);
    }

    void put(StoredReplica replica, IntStream keys, int valueBytes) {
        List<Message> run = keys.mapToObj(key -> Message.of("s.bucket.key" + key, value(valueBytes)))
                .toList();
        assertThat(replica.apply(StreamCommands.publish(run)).getStream().getExceptionsList())
                .isEmpty();
    }
}

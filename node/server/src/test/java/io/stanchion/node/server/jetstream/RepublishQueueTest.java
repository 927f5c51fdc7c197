package io.stanchion.node.server.jetstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.server.jetstream.RepublishQueue.Entry;
import io.stanchion.node.server.jetstream.RepublishQueue.Kept;
import io.stanchion.node.server.jetstream.RepublishQueue.Spooled;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish.Message;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each message has 1 MB, so the memory holds 52 messages of one account. */
class RepublishQueueTest {
    private static final long SECOND = 1_000_000_000L;
    private static final StreamConfig FIRST =
            StreamConfig.newBuilder().setDescription("first").build();
    private static final StreamConfig UPDATED =
            StreamConfig.newBuilder().setDescription("updated").build();
    private static final ByteString RUN = RunRecordCursor.of(StreamRecordCursor.of(
            ByteString.copyFromUtf8("s"), ByteString.EMPTY, ByteString.copyFromUtf8("plain".repeat(200_000))));

    private final MemoryPlan plan = new MemoryPlan(MemoryPlan.FULL_SIZE_BYTES);
    private final RepublishQueue.Memory memory = new RepublishQueue.Memory(plan);
    private long diskBytes = Long.MAX_VALUE;
    private SpoolDirectory spools;
    private RepublishQueue queue;

    @TempDir
    private Path directory;

    @BeforeEach
    void open() throws IOException {
        openWith(Encryption.off());
    }

    private void openWith(Encryption encryption) throws IOException {
        spools = SpoolDirectory.open(directory.resolve("spool"), encryption, () -> diskBytes - usedBytes());
        queue = new RepublishQueue(memory, spools, Owner.of("A", "S", 0));
    }

    private List<File> files() {
        File[] files = directory.resolve("spool").toFile().listFiles();
        return files == null ? List.of() : List.of(files);
    }

    private long usedBytes() {
        return files().stream().mapToLong(File::length).sum();
    }

    private long dropped() {
        return plan.limitCounters().count(Limit.REPUBLISH_BACKLOG);
    }

    private static Message message(long sequence) {
        return new Message(sequence, 1_000 * sequence, sequence / 2, RUN);
    }

    /** As one command, at the time {@code first}. */
    private static void store(RepublishQueue to, StreamConfig config, long first, long last) {
        List<Message> messages = LongStream.rangeClosed(first, last)
                .mapToObj(RepublishQueueTest::message)
                .toList();
        to.add(new MessagesToRepublish("A", 1, config, messages), large -> null, first);
    }

    private void assertTakes(StreamConfig config, long first, long last) throws IOException {
        for (long sequence = first; sequence <= last; sequence++) {
            Entry next = Objects.requireNonNull(queue.peek());
            assertThat(next.message()).isEqualTo(message(sequence));
            assertThat(next.config()).isEqualTo(config);
            queue.remove(next);
            queue.release(next);
        }
    }

    private void assertEmpty() throws IOException {
        assertThat(queue.peek()).isNull();
        assertThat(List.of(queue.messages(), queue.bytes(), memory.takenBytes()))
                .containsOnly(0L);
        assertThat(files()).isEmpty();
    }

    @Test
    void shouldPauseThePublishersForTheAgeOfALargeBacklog() throws IOException {
        store(queue, FIRST, 1, 2);
        assertThat(queue.pauseNanos(1_000, false)).isZero();

        store(queue, FIRST, 3, 52);
        store(queue, FIRST, 53, 60);
        assertThat(queue.pauseNanos(1_000, false)).isEqualTo(1_000 - 1);

        assertTakes(FIRST, 1, 54);
        assertThat(queue.pauseNanos(1_000, false)).isEqualTo(1_000 - 53);
    }

    @Test
    void shouldNotLetASlowPathStopThePublishersWhileTheDiskHasRoom() {
        store(queue, FIRST, 1, 60);
        assertThat(queue.pauseNanos(SECOND / 2, true)).isPositive();
        assertThat(queue.pauseNanos(2 * SECOND, false)).isEqualTo(SECOND);
        assertThat(queue.pauseNanos(2 * SECOND, true)).isZero();

        diskBytes = 200_000_000;
        store(queue, FIRST, 61, 61);
        assertThat(queue.pauseNanos(4 * SECOND, true)).isEqualTo(SECOND);
    }

    @Test
    void shouldGiveThePublishersHalfOfTheSpeedAfterASlowPathHasRecovered() throws IOException {
        store(queue, FIRST, 1, 30);
        assertThat(queue.pauseNanos(2 * SECOND, true)).isZero();

        assertTakes(FIRST, 1, 10);
        store(queue, FIRST, 31, 35);
        assertThat(queue.pauseNanos(3 * SECOND, false)).isZero();
        store(queue, FIRST, 36, 36);
        assertThat(queue.pauseNanos(3 * SECOND + 1_000, false)).isEqualTo(1_000);

        assertTakes(FIRST, 11, 36);
        store(queue, FIRST, 37, 40);
        assertThat(queue.pauseNanos(4 * SECOND, false)).isEqualTo(SECOND);
    }

    @Test
    void shouldKeepABurstWithinThePlanAndLeaveRoomForAnotherAccount() throws IOException {
        RepublishQueue other = new RepublishQueue(memory, spools, Owner.of("B", "S", 0));

        store(queue, FIRST, 1, 70);
        store(other, FIRST, 1, 1);

        assertThat(memory.takenBytes()).isBetween(50_000_000L, 56L << 20);
        assertThat(other.pauseNanos(1_000, false)).isZero();
        assertThat(other.peek()).isInstanceOf(Kept.class);
    }

    @Test
    void shouldKeepOrderAndConfigurationsBeyondTheMemory() throws IOException {
        store(queue, FIRST, 1, 64);
        assertTakes(FIRST, 1, 10);
        store(queue, UPDATED, 71, 72);
        store(queue, UPDATED, 73, 73);
        store(queue, FIRST, 74, 74);

        assertTakes(FIRST, 11, 64);
        assertThat(usedBytes()).as("without the first segment").isBetween(4_000_000L, 4_100_000L);
        assertTakes(UPDATED, 71, 73);
        assertTakes(FIRST, 74, 74);
        assertEmpty();
        assertThat(dropped()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSpoolTheDataOfALargeMessageWithTheEncryptionOfTheNode(boolean isEncrypted) throws IOException {
        openWith(isEncrypted ? Encryption.with(DataKey.derive("secret", "cluster", Aead.AES, 1)) : Encryption.off());
        ByteString data = RUN.concat(RUN);
        ByteString run =
                new LargeMessageReference(LargeMessageReference.DATA_ID_MIN, data.size(), ByteString.EMPTY).toRun();
        store(queue, FIRST, 1, 52);
        queue.add(
                new MessagesToRepublish("A", 1, FIRST, List.of(new Message(53, 0, 0, run), message(54))),
                large -> data,
                0);

        assertThat(Files.readString(files().get(0).toPath(), StandardCharsets.ISO_8859_1)
                        .contains("plainplain"))
                .isEqualTo(!isEncrypted);
        assertTakes(FIRST, 1, 52);
        Spooled large = (Spooled) Objects.requireNonNull(queue.peek());
        assertThat(queue.readData(large).equals(data)).isTrue();
        queue.remove(large);
        assertTakes(FIRST, 54, 54);
        assertEmpty();
    }

    @Test
    void shouldCountWhatExceedsTheShareOfTheDiskAndLeaveRoomForAnotherAccount() throws IOException {
        diskBytes = 40_000_000;
        for (int sequence = 1; sequence <= 62; sequence++) {
            store(queue, FIRST, sequence, sequence);
        }

        assertThat(dropped()).isEqualTo(3);
        assertThat(spools.hasRoom(Owner.of("B", "S", 0), 2_000_000)).isTrue();
        assertTakes(FIRST, 1, 59);
        assertEmpty();
        assertThat(spools.hasRoom(Owner.of("A", "S", 0), 7_000_000)).isTrue();
    }

    @Test
    void shouldCountTheMessagesOfACorruptFileAndContinue() throws IOException {
        store(queue, FIRST, 1, 55);
        try (RandomAccessFile file = new RandomAccessFile(files().get(0), "rw")) {
            file.seek(1_500_000);
            file.write('?');
        }

        assertTakes(FIRST, 1, 53);
        IOException failure = catchIOException(queue::peek);
        assertThat(failure).hasMessageContaining("is corrupt");
        queue.dropSpooled(failure);
        assertEmpty();
        assertThat(dropped()).isEqualTo(2);
        store(queue, FIRST, 56, 110);
        assertTakes(FIRST, 56, 110);
    }

    @Test
    void shouldDeleteTheFilesOfAnEarlierProcess() throws IOException {
        store(queue, FIRST, 1, 53);
        assertThat(files()).hasSize(1);

        open();

        assertThat(files()).isEmpty();
    }
}

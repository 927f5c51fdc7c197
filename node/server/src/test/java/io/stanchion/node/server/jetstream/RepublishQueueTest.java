package io.stanchion.node.server.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.server.jetstream.RepublishQueue.Entry;
import io.stanchion.node.server.jetstream.RepublishQueue.Kept;
import io.stanchion.node.server.jetstream.RepublishQueue.Range;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish;
import io.stanchion.raftsm.model.ReplicaEvent.MessagesToRepublish.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each message has 1 MB. */
class RepublishQueueTest {
    private static final StreamConfig UNLIMITED = StreamConfig.getDefaultInstance();
    private static final StreamConfig BUCKET =
            StreamConfig.newBuilder().setMaxMsgsPerSubject(1).build();
    private static final ByteString RUN = RunRecordCursor.of(StreamRecordCursor.of(
            ByteString.copyFromUtf8("s"), ByteString.EMPTY, ByteString.copyFrom(new byte[1_000_000])));

    private final RepublishQueue.Memory memory = new RepublishQueue.Memory(new MemoryPlan(1L << 30));
    private final RepublishQueue queue = new RepublishQueue(memory, Owner.of("A", "S", 0));

    private static Message message(long sequence) {
        return new Message(sequence, 0, 0, RUN);
    }

    private static void store(RepublishQueue to, StreamConfig config, long first, long last) {
        for (long sequence = first; sequence <= last; sequence++) {
            to.add(new MessagesToRepublish("A", 1, config, List.of(message(sequence))), large -> null, 0);
        }
    }

    /** Removes all entries, and returns the ranges among them. */
    private List<String> drain() {
        List<String> ranges = new ArrayList<>();
        for (Entry next = queue.peek(); next != null; next = queue.peek()) {
            if (next instanceof Range range) {
                ranges.add(range.first() + ".." + range.last());
                for (long sequence = range.first(); sequence <= range.last(); sequence++) {
                    assertThat(queue.removeThrough(sequence, message(sequence))).isZero();
                }
            } else if (next instanceof Kept kept) {
                queue.remove(kept);
                queue.release(kept);
            }
        }
        assertThat(queue.messages()).isZero();
        assertThat(memory.takenBytes()).isZero();
        return ranges;
    }

    @Test
    void shouldPauseThePublishersOfAStreamThatDeletesNothing() {
        store(queue, UNLIMITED, 1, 2);
        assertThat(queue.pauseNanos(1_000)).isZero();

        store(queue, UNLIMITED, 3, 3);
        assertThat(queue.pauseNanos(1_000)).isEqualTo(1_000);
    }

    @Test
    void shouldKeepABurstForABucketWithinThePlanAndLeaveRoomForAnotherAccount() {
        RepublishQueue other = new RepublishQueue(memory, Owner.of("B", "S", 0));

        store(queue, BUCKET, 1, 200);
        store(other, BUCKET, 1, 1);

        assertThat(memory.takenBytes()).isBetween(50_000_000L, 56L << 20);
        assertThat(queue.pauseNanos(1_000)).isEqualTo(1_000);
        assertThat(other.pauseNanos(1_000)).isZero();
        assertThat(other.peek()).isInstanceOf(Kept.class);
    }

    @Test
    void shouldLeaveOutTheMessagesThatAnotherLeaderHasRepublished() {
        store(queue, BUCKET, 1, 60);
        store(queue, BUCKET, 71, 80);

        assertThat(drain()).containsExactly("53..60", "71..80");
    }

    @Test
    void shouldCountTheMessagesThatWereDeletedBeforeTheirTurn() {
        store(queue, BUCKET, 1, 64);
        while (queue.peek() instanceof Kept kept) {
            queue.remove(kept);
        }

        assertThat(queue.removeThrough(55, message(55))).isZero();
        assertThat(queue.removeThrough(64, null)).isEqualTo(11);
        assertThat(queue.messages()).isZero();
    }
}

package io.stanchion.raftsm.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefetchBufferTest {
    private final List<String> received = new ArrayList<>();
    private boolean isThere = true;
    private final PrefetchBuffer<String> prefetch =
            new PrefetchBuffer<>(2, message -> isThere && received.add(message));

    private void fill(long first, long last) {
        for (long sequence = first; sequence <= last; sequence++) {
            prefetch.add(sequence, "m" + sequence);
        }
    }

    @Test
    void shouldDeliverTheNextMessageForEachAck() {
        fill(5, 9);
        prefetch.deliverUntil(6);

        assertThat(prefetch.acknowledge(6)).isTrue();
        assertThat(prefetch.acknowledge(6)).as("the same ack again").isFalse();
        assertThat(prefetch.acknowledge(4)).as("given by another way").isFalse();
        assertThat(prefetch.acknowledge(7)).isTrue();
        assertThat(received).containsExactly("m5", "m6", "m7", "m8");
        assertThat(prefetch.lastDelivered()).isEqualTo(8);
        assertThat(prefetch.size()).isEqualTo(1);
    }

    @Test
    void shouldDeliverNothingTwiceWhetherLeaderOrNodeDecidesFirst() {
        fill(1, 3);
        prefetch.deliverUntil(1);
        prefetch.acknowledge(1);
        prefetch.deliverUntil(2); // the leader has received the ack, and decides the same
        fill(1, 5);
        prefetch.deliverUntil(4);

        assertThat(received).containsExactly("m1", "m2", "m3", "m4");
    }

    @Test
    void shouldKeepTheNextMessageIfNobodyIsThereWhenAnAckComes() {
        fill(1, 3);
        prefetch.deliverUntil(1);
        isThere = false;
        assertThat(prefetch.acknowledge(1)).isFalse();
        assertThat(prefetch.lastDelivered()).isEqualTo(1);

        isThere = true;
        prefetch.deliverUntil(2);
        assertThat(received).containsExactly("m1", "m2");
    }

    /**
     * The leader redelivers the message, flagged, when it finds out. Here it must not come once more without a flag.
     */
    @Test
    void shouldLoseWhatTheLeaderDeliversWhileTheInboxHasNoListener() {
        fill(1, 3);
        isThere = false;
        prefetch.deliverUntil(1);
        assertThat(prefetch.lastDelivered()).isZero();
        isThere = true;
        prefetch.deliverUntil(2);

        assertThat(received).containsExactly("m2");
    }

    /** The leader may have settled a message without an ack: it became a dead letter, or it is not stored any more. */
    @Test
    void shouldNotExceedTheWindowWhenTheLeaderHasFreedCredit() {
        fill(1, 9);
        prefetch.deliverUntil(2);
        prefetch.deliverUntil(3);
        assertThat(prefetch.acknowledge(1)).as("a late ack").isFalse();
        assertThat(prefetch.acknowledge(2)).isTrue();
        assertThat(received).containsExactly("m1", "m2", "m3", "m4");
    }

    @Test
    void shouldNotDeliverWhatIsNotStoredAnyMore() {
        fill(1, 5);
        prefetch.deliverUntil(1);
        prefetch.dropBelow(4);
        prefetch.acknowledge(1);

        assertThat(received).containsExactly("m1", "m4");
    }
}

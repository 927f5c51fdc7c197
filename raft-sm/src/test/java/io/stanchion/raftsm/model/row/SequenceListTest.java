package io.stanchion.raftsm.model.row;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SequenceListTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void shouldHaveTheSameBytesWhateverChangesHaveLedToItsSequences(long seed) {
        Random random = new Random(seed);
        SequenceList list = new SequenceList();
        List<Long> expected = new ArrayList<>();
        for (int step = 0; step < 1_000; step++) {
            int choice = random.nextInt(20);
            if (choice < 11 || expected.isEmpty()) {
                long sequence = list.last() + 1 + random.nextLong(1L << random.nextInt(40));
                list.add(sequence);
                expected.add(sequence);
            } else if (choice < 18) {
                list.remove(expected.remove(random.nextInt(expected.size())));
            } else if (choice == 18) {
                List<Long> first = expected.subList(0, expected.size() / 2);
                assertHas(list.removeFirst(first.size()), first);
                first.clear();
            } else {
                list = new SequenceList(new IndexRowReader(bytesOf(list)));
            }
            assertHas(list, expected);
        }
    }

    @Test
    void shouldFailToRemoveASequenceThatItLacks() {
        SequenceList list = new SequenceList();
        list.add(5);

        assertThatIllegalStateException().isThrownBy(() -> list.remove(4));
        assertThatIllegalStateException().isThrownBy(() -> list.remove(6));
    }

    private static void assertHas(SequenceList list, List<Long> expected) {
        IndexRowWriter stored = new IndexRowWriter().number(expected.size());
        long previous = 0;
        for (long sequence : expected) {
            assertThat(list.ceiling(previous + 1)).isEqualTo(sequence);
            assertThat(list.ceiling(sequence)).isEqualTo(sequence);
            stored.number(sequence - previous);
            previous = sequence;
        }
        assertThat(list.last()).isEqualTo(previous);
        assertThat(list.ceiling(previous + 1)).isZero();
        assertThat(bytesOf(list)).isEqualTo(stored.finish());
    }

    private static ByteString bytesOf(SequenceList list) {
        IndexRowWriter writer = new IndexRowWriter();
        list.encode(writer);
        return writer.finish();
    }
}

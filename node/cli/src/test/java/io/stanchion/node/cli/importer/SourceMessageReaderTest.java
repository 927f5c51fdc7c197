package io.stanchion.node.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.oldstore.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SourceMessageReaderTest {
    private final TreeSet<Long> stored = new TreeSet<>(List.of(1L, 2L, 3L, 4L, 5L, 6L));

    /** Each of these deliveries is lost once. */
    private final Set<Long> dropped = new TreeSet<>();

    private final List<Long> pageSizes = new ArrayList<>();
    private byte[] payload = {1};

    private final SourceMessageReader.Pages server = new SourceMessageReader.Pages() {
        @Override
        public List<StoredMessage> read(long first, long last) {
            pageSizes.add(last - first + 1);
            List<StoredMessage> page = new ArrayList<>();
            for (long sequence : stored.tailSet(first)) {
                if (!page.isEmpty()
                        && (sequence > last || page.get(page.size() - 1).sequence() != sequence - 1)) {
                    break;
                } else if (!dropped.remove(sequence)) {
                    page.add(StoredMessage.lost(sequence, sequence).with(payload));
                }
            }
            return page;
        }

        @Override
        public long firstSequence() {
            return stored.isEmpty() ? 7 : stored.first();
        }
    };

    /** Placeholders are negative. */
    private List<Long> read(long last) throws Exception {
        SourceMessageReader messages =
                new SourceMessageReader(new SourceChannel("orders", 1, last, 1, List.of()), 1, server);
        List<Long> sequences = new ArrayList<>();
        for (StoredMessage next = messages.next(); next != null; next = messages.next()) {
            sequences.add(messages.isPlaceholder() ? -next.sequence() : next.sequence());
        }
        return sequences;
    }

    @Test
    void shouldAskAgainForDeliveriesThatNatsHasDropped() throws Exception {
        dropped.addAll(List.of(1L, 4L));

        assertThat(read(6)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void shouldFillAGapInTheStoreWithEmptyMessages() throws Exception {
        stored.removeAll(List.of(3L, 4L));

        assertThat(read(6)).containsExactly(1L, 2L, -3L, -4L, 5L, 6L);
    }

    @Test
    void shouldSkipMessagesThatHaveExpiredSinceTheChannelWasListed() throws Exception {
        stored.headSet(5L).clear();
        assertThat(read(6)).containsExactly(5L, 6L);

        stored.clear();
        assertThat(read(6)).isEmpty();
    }

    @Test
    void shouldFailIfTheServerWithholdsAMessageThatItLists() {
        assertThatThrownBy(() -> read(7)).hasMessageContaining("does not deliver message 7");
    }

    @Test
    void shouldAskForFewMessagesIfTheyAreLarge() throws Exception {
        payload = new byte[1 << 20];
        for (long sequence = 1; sequence <= 80; sequence++) {
            stored.add(sequence);
        }

        assertThat(read(80)).hasSize(80);
        assertThat(pageSizes).containsExactly(64L, 8L, 8L);
    }
}

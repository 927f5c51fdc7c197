package io.stanchion.raftsm.model;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest.Selection;
import io.stanchion.raftsm.delivery.jetstream.ScanResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Counts the rows that a request reads with empty caches, in a stream and in one of twice the size. Each order has four events, 1 024 messages apart. */
class StreamCostTest {
    private static final List<String> TYPES = List.of("created", "paid", "packed", "sent");
    private static final int SMALL = 10 * Zone.SEQUENCES;

    /** A few rows for each further zone. Its runs would be 256 rows, and its subjects 8 192. */
    private static final int ZONE_ROWS = 8 * SMALL / Zone.SEQUENCES;

    private static final List<Orders> STREAMS = new ArrayList<>();

    private static final class Orders {
        private final MemoryStore store = new MemoryStore();
        private final int size;
        private final long entries;
        private MachineState state = store.restore();
        private long index;

        Orders(int size, int runMessages, String subjectFormat) {
            this.size = size;
            apply(StreamCommands.create(StreamCommands.config()));
            for (int from = 0; from < size; from += runMessages) {
                apply(StreamCommands.publish(IntStream.range(from, from + runMessages)
                        .mapToObj(i -> subjectFormat
                                .replace("ID", Integer.toString(i / 4_096 * 1_024 + i % 1_024))
                                .replace("TYPE", TYPES.get(i / 1_024 % 4)))
                        .map(subject -> Message.of(subject, ""))
                        .toList()));
            }
            store.write(state.drainChanges());
            entries = index;
        }

        /** The store does not get the changes of the request. */
        int rowsReadBy(Consumer<Orders> request) {
            state = store.restore();
            index = entries;
            int before = store.rowsRead();
            request.accept(this);
            return store.rowsRead() - before;
        }

        StreamReply apply(CommandProto command) {
            return StreamCommands.replyOf(
                            BatchApplier.apply(1, ++index, StreamCommands.entry(index, index, command), state))
                    .getStream();
        }

        StreamContent content() {
            return requireNonNull(state.streams().get(ACCOUNT, NAME)).content();
        }

        ScanResult scan(String filter, long from, Selection selection) {
            ScanRequest request = new ScanRequest(
                    0,
                    SubjectFilter.of(filter),
                    from,
                    selection,
                    selection == Selection.ALL ? 0 : size,
                    true,
                    64,
                    List.of());
            return ConsumerScan.run(request, content().readView(store), WorkBudget.unlimited());
        }

        void read(String order) {
            ScanResult result = scan(order, 1, Selection.ALL);
            assertThat(result.matches().size()).isEqualTo(4);
            assertThat(result.scannedUntil()).isEqualTo(size);
        }

        long purgeInOneStep(PurgeProto.Builder purge) {
            StreamReply reply = apply(StreamCommands.purge(purge));
            assertThat(reply.hasResume()).isFalse();
            return reply.getPurged();
        }
    }

    @BeforeAll
    static void fill() {
        STREAMS.addAll(twoSizes(SMALL, 4_096, "s.ID.TYPE"));
    }

    @AfterAll
    static void release() {
        STREAMS.clear();
    }

    private static List<Orders> twoSizes(int small, int runMessages, String subjectFormat) {
        return List.of(
                new Orders(small, runMessages, subjectFormat), new Orders(2 * small, runMessages, subjectFormat));
    }

    private static void assertRows(List<Orders> streams, int rowsMax, int growthMax, Consumer<Orders> request) {
        int small = streams.get(0).rowsReadBy(request);
        assertThat(small).isLessThanOrEqualTo(rowsMax);
        assertThat(streams.get(1).rowsReadBy(request)).isLessThanOrEqualTo(small + growthMax);
    }

    @Test
    void shouldReadOneOrderFromItsPostings() {
        assertRows(STREAMS, 30, 0, orders -> orders.read("s.9000.>"));
    }

    @Test
    void shouldReadOneOrderThatWasPublishedOneMessageAtATime() {
        assertRows(twoSizes(4_096, 1, "s.ID.TYPE"), 30, 0, orders -> orders.read("s.17.>"));
    }

    @Test
    void shouldFindAnIdBehindAWildcardWithFewTokens() {
        assertRows(twoSizes(4_096, 4_096, "s.TYPE.ID"), 50, 0, orders -> orders.read("s.*.900"));
    }

    @Test
    void shouldFindTheNextAndTheLastEventOfAnOrderWithinOneStepOfAReader() {
        SubjectFilter order = SubjectFilter.of("s.9000.*");
        assertRows(STREAMS, 30, 0, orders -> {
            FilterMatches found = orders.content().matches(order, 1, orders.size, 100, WorkBudget.step());
            assertThat(found.scannedUntil()).isEqualTo(orders.size);
            assertThat(orders.content().lastOf(order, WorkBudget.step()))
                    .isEqualTo(found.ranges().last(3));
        });
    }

    @Test
    void shouldReadNothingForAFilterThatCoversTheStream() {
        assertRows(STREAMS, 0, 0, orders -> {
            assertThat(orders.scan("s.>", 1, Selection.ALL).count()).isEqualTo(orders.size);
            assertThat(orders.scan("*.*.*", 2, Selection.ALL).count()).isEqualTo(orders.size - 1);
        });
    }

    @Test
    void shouldCountOneTypeOfEventByZonesFromAnySequence() {
        assertRows(STREAMS, 2_000, 2 * ZONE_ROWS, orders -> {
            assertThat(orders.scan("s.*.paid", 1, Selection.ALL).count()).isEqualTo(orders.size / 4);
            assertThat(orders.scan("s.*.paid", orders.size / 2 + 4_097, Selection.ALL)
                            .count())
                    .isEqualTo(orders.size / 8 - 1_024);
        });
    }

    @Test
    void shouldSkipTheZonesWithoutARareEvent() {
        assertRows(STREAMS, 600, ZONE_ROWS, orders -> {
            orders.apply(StreamCommands.publish(List.of(Message.of("s.7.refunded", ""))));
            FilterMatches found = orders.content()
                    .matches(SubjectFilter.of("s.*.refunded"), 1, Long.MAX_VALUE, 1, WorkBudget.unlimited());
            assertThat(found.ranges().first(0)).isEqualTo(orders.size + 1);
        });
    }

    @Test
    void shouldBeginToListTheKeysWithoutReadingAll() {
        assertRows(
                STREAMS,
                3_500,
                ZONE_ROWS,
                orders -> assertThat(orders.scan("s.>", 1, Selection.LAST_PER_SUBJECT)
                                .count())
                        .isEqualTo(orders.size));
    }

    @Test
    void shouldPurgeOneOrderByItsPostings() {
        assertRows(STREAMS, 50, 0, orders -> {
            assertThat(orders.purgeInOneStep(PurgeProto.newBuilder().setFilter("s.9000.>")))
                    .isEqualTo(4);
            assertThat(orders.purgeInOneStep(
                            PurgeProto.newBuilder().setFilter("s.9001.>").setKeep(1)))
                    .isEqualTo(3);
        });
    }

    @Test
    void shouldPurgeTheOlderHalfByZones() {
        assertRows(STREAMS, 100, ZONE_ROWS, orders -> {
            assertThat(orders.purgeInOneStep(PurgeProto.newBuilder().setSequence(orders.size / 2 + 11)))
                    .isEqualTo(orders.size / 2 + 10);
            assertThat(orders.content().subjects).isEqualTo(orders.size / 2 - 10);
        });
    }

    @Test
    void shouldKeepTheNewerHalfByZones() {
        assertRows(STREAMS, 600, 2 * ZONE_ROWS, orders -> {
            PurgeProto.Builder purge = PurgeProto.newBuilder().setKeep(orders.size / 2);
            for (StreamReply reply = orders.apply(StreamCommands.purge(purge)); reply.hasResume(); ) {
                reply = orders.apply(StreamCommands.purge(purge.setResume(reply.getResume())));
            }
            assertThat(orders.content().first()).isEqualTo(orders.size / 2 + 1);
        });
    }

    @Test
    void shouldReadOnlyOnePageOfSubjects() {
        assertRows(STREAMS, 300, 0, orders -> {
            List<String> page = new ArrayList<>();
            orders.content()
                    .forEachSubject(
                            SubjectFilter.of("s.>"),
                            StreamCommands.utf8("s.9000.packed"),
                            WorkBudget.unlimited(),
                            (subject, messages) -> page.add(subject.toStringUtf8()) && page.size() < 3);
            assertThat(page).containsExactly("s.9000.paid", "s.9000.sent", "s.9001.created");
        });
    }
}

package io.stanchion.raftsm.store;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest.Selection;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * As {@link StreamPropertyTest}, with streams of many zones and subjects, so that searches choose between their plans. Ticks are rare, so most commands
 * and queries meet the rows of purged runs. One replica is in memory, and the other is encrypted, which gives its subjects another order.
 */
@InSuite(Suite.SIMULATION)
class LargeStreamPropertyTest {
    private static final Encryption ENCRYPTION = Encryption.with(DataKey.derive("a passphrase", "orders", Aead.AES, 1));
    private static final List<String> TYPES = List.of("created", "paid", "packed", "sent.late", "sent");
    private static final int STEPS = 60;

    @Test
    void shouldAnswerLikeAListOfMessagesWithEveryPlan(@TempDir Path directory) {
        Seeds.of(5).forEach(seed -> {
            try (StoredReplica replica =
                    new StoredReplica(directory.resolve("seed-" + seed), StoreSettings.defaults(), ENCRYPTION)) {
                new Round(seed, replica).play();
            } catch (IOException | RuntimeException | AssertionError e) {
                throw Seeds.failure(getClass(), seed, e);
            }
        });
    }

    private static final class Round {
        private final SplittableRandom random;
        private final StoredReplica replica;
        private final MemoryStore memory = new MemoryStore();
        private final TreeMap<Long, String> messages = new TreeMap<>();
        private final Map<String, TreeSet<Long>> bySubject = new HashMap<>();
        private final int entities;
        private final int history;
        private final boolean discardsNew;
        private MachineState state = memory.restore();
        private long index;
        private long last;
        private boolean isTickDue;

        Round(long seed, StoredReplica replica) {
            this.replica = replica;
            random = new SplittableRandom(seed);
            entities = List.of(8, 700, 30_000).get(Math.floorMod(seed, 3));
            history = seed % 2 == 0 ? Integer.MAX_VALUE : 1 + 1_500 / entities;
            discardsNew = Math.floorMod(seed, 4) == 1;
        }

        void play() {
            apply(StreamCommands.create(StreamCommands.config()
                    .setMaxMsgsPerSubject(history)
                    .setDiscard(discardsNew ? StreamConfig.Discard.NEW : StreamConfig.Discard.OLD)
                    .setDiscardNewPerSubject(discardsNew)));
            for (int step = 0; step < STEPS; step++) {
                switch (step < 10 ? -1 : random.nextInt(12)) {
                    case 0, 6 -> purge(random.nextBoolean() ? ">" : "s.>");
                    case 1, 2 -> purge(pattern());
                    case 3 -> apply(StreamCommands.TICK);
                    case 4 -> deleteSome();
                    case 5 -> rollUp(subject());
                    default -> publish();
                }
                checkState();
                checkQueries(random.nextInt(4) == 0 ? List.of(pattern(), pattern()) : List.of(pattern()));
            }
            // Not one purge of everything, which would drop the rows without looking at them.
            purge(PurgeProto.newBuilder().setFilter(">").setKeep(1));
            List.copyOf(messages.keySet()).forEach(this::delete);
            do {
                apply(StreamCommands.TICK);
            } while (isTickDue);
            assertThat(memory.indexRows()).isZero();
        }

        private String type() {
            return TYPES.get(random.nextInt(TYPES.size()));
        }

        private String subject() {
            int entity = random.nextInt(entities);
            return switch (random.nextInt(10_000)) {
                case 0 -> "s.orders." + entity + ".refunded";
                case 1 -> "s.deep" + ".a".repeat(8 + random.nextInt(6)) + "." + entity;
                case 2 -> "s.events." + "x".repeat(100);
                default ->
                    random.nextBoolean() ? "s.orders." + entity + "." + type() : "s.events." + type() + "." + entity;
            };
        }

        private String pattern() {
            int entity = random.nextInt(entities);
            List<String> patterns = List.of(
                    "s.>",
                    "s.orders.>",
                    "s.orders.*." + type(),
                    "s.orders." + entity + ".>",
                    "*.*." + entity + ".*",
                    "s.events.*." + entity,
                    "s.events." + type() + ".*",
                    "s.*.*.refunded",
                    "s.*.a.>",
                    "s.*.*.*",
                    "s.none.>",
                    subject());
            return patterns.get(random.nextInt(patterns.size()));
        }

        private long sequence() {
            return random.nextLong(messages.isEmpty() ? 1 : messages.firstKey(), last + 2);
        }

        private void publish() {
            List<Message> run = new ArrayList<>();
            for (int i = random.nextInt(4_000); i >= 0; i--) {
                String subject = subject();
                run.add(Message.of(subject, ""));
                TreeSet<Long> same = bySubject.computeIfAbsent(subject, absent -> new TreeSet<>());
                if (same.size() < history || !discardsNew) {
                    messages.put(++last, subject);
                    same.add(last);
                }
                if (same.size() > history) {
                    forget(same.first());
                }
            }
            apply(StreamCommands.publish(run));
        }

        private void rollUp(String subject) {
            List.copyOf(bySubject.getOrDefault(subject, new TreeSet<>())).forEach(this::forget);
            messages.put(++last, subject);
            bySubject.put(subject, new TreeSet<>(Set.of(last)));
            apply(StreamCommands.publish(List.of(Message.of(subject, "")
                    .with(PublishConditions.newBuilder().setRollup(PublishConditions.Rollup.SUBJECT)))));
        }

        private void forget(long sequence) {
            String subject = requireNonNull(messages.remove(sequence));
            TreeSet<Long> same = requireNonNull(bySubject.get(subject));
            same.remove(sequence);
            bySubject.remove(subject, Set.of());
        }

        private void deleteSome() {
            messages.tailMap(sequence()).keySet().stream().limit(40).toList().forEach(this::delete);
        }

        private void delete(long sequence) {
            assertThat(apply(StreamCommands.deleteMessage(sequence)).hasError()).isFalse();
            forget(sequence);
        }

        private void purge(String pattern) {
            PurgeProto.Builder purge = PurgeProto.newBuilder().setFilter(pattern);
            purge(
                    random.nextBoolean()
                            ? purge.setSequence(sequence())
                            : purge.setKeep(random.nextInt(
                                    2 + matching(List.of(pattern)).size())));
        }

        private void purge(PurgeProto.Builder purge) {
            List<Long> matching = List.copyOf(matching(List.of(purge.getFilter()))
                    .headMap(purge.getSequence() > 0 ? purge.getSequence() : last + 1)
                    .keySet());
            List<Long> expected = matching.subList(0, (int) Math.max(0, matching.size() - purge.getKeep()));
            expected.forEach(this::forget);
            StreamReply reply = apply(StreamCommands.purge(purge));
            long purged = reply.getPurged();
            while (reply.hasResume()) {
                reply = apply(StreamCommands.purge(purge.setResume(reply.getResume())));
                purged += reply.getPurged();
            }
            assertThat(purged).as("%s", purge).isEqualTo(expected.size());
        }

        private NavigableMap<Long, String> matching(List<String> patterns) {
            SubjectFilter filter = SubjectFilter.of(patterns);
            TreeMap<Long, String> matching = new TreeMap<>(messages);
            matching.values().removeIf(subject -> !filter.matches(StreamCommands.utf8(subject)));
            return matching;
        }

        private StreamReply apply(CommandProto command) {
            Batch entry = StreamCommands.entry(++index, index, command);
            BatchApplier.Result result = BatchApplier.apply(1, index, entry, state);
            memory.write(state.drainChanges());
            if (random.nextInt(3) == 0) {
                state = memory.restore();
            }
            assertThat(replica.apply(entry)).isEqualTo(result);
            assertThat(replica.state().comparison().digest()).isEqualTo(state.digest());
            isTickDue = result.effects().contains(new Effect.TrimUnfinished());
            return StreamCommands.replyOf(result).getStream();
        }

        private void checkState() {
            StreamState actual =
                    requireNonNull(replica.reader().info(ACCOUNT, NAME)).getState();
            assertThat(actual.getMessages()).isEqualTo(messages.size());
            assertThat(actual.getBytes())
                    .isEqualTo(messages.values().stream()
                            .mapToLong(subject -> 30L + subject.length())
                            .sum());
            assertThat(actual.getFirstSeq()).isEqualTo(messages.isEmpty() ? last + 1 : messages.firstKey());
            assertThat(actual.getNumSubjects()).isEqualTo(bySubject.size());
        }

        private void checkQueries(List<String> patterns) {
            SubjectFilter filter = SubjectFilter.of(patterns);
            NavigableMap<Long, String> matching = matching(patterns);
            long from = random.nextBoolean() ? 1 : sequence();
            long end = sequence() - 1;
            Function<StreamContent, Boolean> check = content -> {
                WorkBudget work = WorkBudget.unlimited();
                long[] expected = matching.tailMap(from).keySet().stream()
                        .mapToLong(Long::longValue)
                        .toArray();
                assertThat(StoredReplica.consume(content, filter, from, Selection.ALL, 0))
                        .as("%s from %d", filter, from)
                        .isEqualTo(expected);
                assertThat(StoredReplica.consume(content, filter, from, Selection.LAST_PER_SUBJECT, end))
                        .as("the last of %s in %d..%d", filter, from, end)
                        .isEqualTo(LongStream.of(expected)
                                .filter(sequence -> sequence > end
                                        || requireNonNull(bySubject.get(messages.get(sequence)))
                                                        .last()
                                                == sequence)
                                .toArray());
                assertThat(content.lastOf(filter, work)).isEqualTo(matching.isEmpty() ? 0 : matching.lastKey());
                assertThat(content.lastUpTo(filter, end, work))
                        .isEqualTo(Objects.requireNonNullElse(matching.floorKey(end), 0L));
                Map<String, Long> counts = new HashMap<>();
                content.forEachSubject(
                        filter,
                        ByteString.EMPTY,
                        work,
                        (subject, count) -> counts.merge(subject.toStringUtf8(), count, Long::sum) > 0);
                assertThat(counts)
                        .as("%s", filter)
                        .isEqualTo(matching.values().stream()
                                .collect(Collectors.groupingBy(subject -> subject, Collectors.counting())));
                return true;
            };
            boolean isEncrypted = random.nextInt(10) == 0; // which is slow
            assertThat(
                            isEncrypted
                                    ? replica.reader().readSnapshot(replica.id(), check)
                                    : check.apply(requireNonNull(state.streams().get(ACCOUNT, NAME))
                                            .content()))
                    .isTrue();
        }
    }
}

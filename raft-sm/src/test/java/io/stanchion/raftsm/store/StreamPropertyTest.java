package io.stanchion.raftsm.store;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.proto.jetstream.SubjectCount;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.UnstoredRecords;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.cipher.DataKey;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.cipher.Plaintext;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.raftsm.store.StreamModel.Stored;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies random commands to a simple model and to three replicas: one in memory that is restored from its rows all the time, and two on real
 * stores that crash, one of them encrypted. Replies, digests and all reads must agree.
 */
@InSuite(Suite.SIMULATION)
class StreamPropertyTest {
    private static final Encryption ENCRYPTION = Encryption.with(DataKey.derive("a passphrase", "orders", Aead.AES, 1));

    /** No run stays in memory once it is written, and the index is written often. */
    private static final StoreSettings SMALL = new StoreSettings(0, 64 << 10, 64 << 10, 1 << 20, 1 << 20, 50);

    @Test
    void shouldBehaveLikeTheModelOnAllReplicas(@TempDir Path directory) {
        play(getClass(), directory, Seeds.of(3), 200);
    }

    static void play(Class<?> test, Path directory, LongStream seeds, int steps) {
        seeds.forEach(seed -> {
            Path base = directory.resolve("seed-" + seed);
            try (StoredReplica plain = new StoredReplica(base.resolve("plain"), SMALL, Encryption.off());
                    StoredReplica encrypted = new StoredReplica(base.resolve("encrypted"), SMALL, ENCRYPTION)) {
                new Round(seed, List.of(plain, encrypted)).play(steps);
                encrypted.flush();
                encrypted.store().scrub(bytes -> {});
                assertThat(Plaintext.find(base.resolve("encrypted"), "secret")).isEmpty();
            } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
                throw Seeds.failure(test, seed, e);
            }
        });
    }

    private static final class Round {
        private final Random random;
        private final StreamWorkload workload;
        private final List<StoredReplica> stored;
        private final List<Batch> log = new ArrayList<>();
        private final MemoryStore memory = new MemoryStore();
        private MachineState state = memory.restore();
        private StreamModel model;
        private long nowNanos = 1;
        private boolean isTickDue;

        Round(long seed, List<StoredReplica> stored) {
            this.stored = stored;
            random = new Random(seed);
            workload = new StreamWorkload(random, seed);
            model = new StreamModel(workload.newConfig().build());
        }

        void play(int steps) throws IOException {
            apply(StreamCommands.create(model.config.toBuilder()));
            for (int step = 0; step < steps; step++) {
                nowNanos += random.nextInt(3) * StreamWorkload.SECOND;
                step();
                while (isTickDue) {
                    apply(StreamCommands.TICK);
                }
                StoredReplica replica = stored.get(random.nextInt(stored.size()));
                if (workload.oneIn(70)) {
                    replica.crashAndRestart(log);
                } else if (workload.oneIn(40)) {
                    replica.flush();
                }
                checkState(replica);
                if (workload.oneIn(3)) {
                    checkQueries(replica);
                    checkMessages(replica);
                }
            }
            apply(StreamCommands.delete());
            assertThat(memory.indexRows()).isZero();
            assertThat(state.budget().bytes()).isZero();
        }

        private void step() {
            int choice = random.nextInt(200);
            if (choice < 150) {
                publish(workload.run(model));
            } else if (choice < 180) {
                long sequence = workload.sequence(model);
                assertThat(apply(StreamCommands.deleteMessage(sequence)).hasError())
                        .isEqualTo(model.messages.remove(sequence) == null);
            } else if (choice < 186) {
                purge(workload.purge(model));
            } else if (choice < 192) {
                model.update(workload.withLimits(model.config.toBuilder()).build(), nowNanos);
                assertThat(apply(StreamCommands.update(model.config.toBuilder()))
                                .hasError())
                        .isFalse();
            } else if (choice < 199) {
                model.expire(nowNanos);
                apply(StreamCommands.TICK);
            } else {
                apply(StreamCommands.delete());
                model = new StreamModel(workload.newConfig().build());
                apply(StreamCommands.create(model.config.toBuilder()));
            }
        }

        private void publish(List<Message> run) {
            StreamReply reply = apply(StreamCommands.publish(run));
            List<String> results = new ArrayList<>();
            long next = reply.getFirstSequence();
            for (UnstoredRecords exception : reply.getExceptionsList()) {
                while (results.size() < exception.getIndex()) {
                    results.add("sequence " + next++);
                }
                results.addAll(Collections.nCopies(
                        exception.getCount(),
                        exception.hasError()
                                ? JetStreamError.describe(exception.getError())
                                : "duplicate of " + exception.getDuplicateOf()));
            }
            while (results.size() < run.size()) {
                results.add("sequence " + next++);
            }
            model.expire(nowNanos);
            assertThat(results)
                    .isEqualTo(run.stream()
                            .map(message -> model.publish(message, nowNanos))
                            .toList());
        }

        private void purge(PurgeProto.Builder purge) {
            StreamReply reply = apply(StreamCommands.purge(purge));
            long purged = reply.getPurged();
            while (reply.hasResume()) {
                reply = apply(StreamCommands.purge(purge.setResume(reply.getResume())));
                purged += reply.getPurged();
            }
            assertThat(purged).as("%s", purge).isEqualTo(model.purge(purge));
        }

        private StreamReply apply(CommandProto command) {
            Batch entry = StreamCommands.entry(log.size() + 1L, nowNanos, command);
            assertThat(BatchApplier.check(entry)).isEmpty();
            log.add(entry);
            BatchApplier.Result result = BatchApplier.apply(1, log.size(), entry, state);
            memory.write(state.drainChanges());
            if (workload.oneIn(3)) {
                state = memory.restore();
            }
            for (StoredReplica replica : stored) {
                assertThat(replica.apply(entry)).isEqualTo(result);
                assertThat(replica.state().comparison().digest()).isEqualTo(state.digest());
            }
            isTickDue = result.effects().contains(new Effect.TrimUnfinished());
            return StreamCommands.replyOf(result).getStream();
        }

        private void checkState(StoredReplica replica) {
            StreamState actual =
                    Objects.requireNonNull(replica.reader().info(ACCOUNT, NAME)).getState();
            Stored first = model.messages.isEmpty()
                    ? null
                    : model.messages.firstEntry().getValue();
            assertThat(actual.getMessages()).isEqualTo(model.messages.size());
            assertThat(actual.getBytes()).isEqualTo(model.bytes());
            assertThat(actual.getLastSeq()).isEqualTo(model.last);
            assertThat(actual.getFirstSeq())
                    .isEqualTo(first != null ? first.sequence() : model.last == 0 ? 0 : model.last + 1);
            assertThat(actual.getFirstTimeNanos()).isEqualTo(first == null ? 0 : first.timeNanos());
            assertThat(actual.getNumSubjects())
                    .isEqualTo(model.messages.values().stream()
                            .map(Stored::subject)
                            .distinct()
                            .count());
            AccountUsage usage = replica.reader().usage(ACCOUNT);
            assertThat(usage.getMemory() + usage.getStorage())
                    .isEqualTo(model.bytes())
                    .isEqualTo(Store.storedBytes(replica.state()));
        }

        private void checkQueries(StoredReplica replica) {
            List<String> patterns =
                    workload.oneIn(2) ? List.of(workload.pattern()) : List.of(workload.pattern(), workload.pattern());
            SubjectFilter filter = SubjectFilter.of(patterns);
            long from = workload.oneIn(3) ? 1 : workload.sequence(model);
            List<Stored> matching = model.matching(patterns);
            List<Long> expected = matching.stream()
                    .map(Stored::sequence)
                    .filter(sequence -> sequence >= from)
                    .toList();
            StreamReader reader = replica.reader();
            long id = replica.id();

            assertThat(walk(replica, filter, from))
                    .as("%s from %d", filter, from)
                    .isEqualTo(expected);
            assertThat(reader.<Long>readSnapshot(id, content -> content.count(filter, from, WorkBudget.unlimited())))
                    .isEqualTo(expected.size());
            assertSame(reader.next(id, filter, from), expected.isEmpty() ? null : model.messages.get(expected.get(0)));
            assertSame(reader.last(id, filter), matching.isEmpty() ? null : matching.get(matching.size() - 1));
            assertThat(reader.<long[]>readSnapshot(id, content -> StoredReplica.lastPerSubject(content, filter)))
                    .containsExactly(
                            matching.stream()
                                    .collect(Collectors.toMap(Stored::subject, Stored::sequence, Math::max))
                                    .values()
                                    .stream()
                                    .mapToLong(Long::longValue)
                                    .sorted()
                                    .toArray());
            long time = nowNanos - random.nextInt(60) * StreamWorkload.SECOND;
            assertThat(reader.firstSince(id, time))
                    .isEqualTo(model.messages.values().stream()
                            .filter(message -> message.timeNanos() >= time)
                            .mapToLong(Stored::sequence)
                            .min()
                            .orElse(model.last + 1));
            checkDetails(reader, patterns.get(0));
        }

        private List<Long> walk(StoredReplica replica, SubjectFilter filter, long from) {
            List<Long> found = new ArrayList<>();
            long next = from;
            while (next <= model.last) {
                long start = next;
                FilterMatches page = Objects.requireNonNull(replica.reader()
                        .read(
                                replica.id(),
                                content -> content.matches(
                                        filter, start, Long.MAX_VALUE, 1 + random.nextInt(100), WorkBudget.step())));
                for (int i = 0; i < page.ranges().ranges(); i++) {
                    LongStream.rangeClosed(page.ranges().first(i), page.ranges().last(i))
                            .forEach(found::add);
                }
                next = page.scannedUntil() + 1;
            }
            return found;
        }

        private void checkDetails(StreamReader reader, String pattern) {
            StreamState details = Objects.requireNonNull(reader.details(ACCOUNT, NAME, true, pattern, 0))
                    .info()
                    .getState();
            assertThat(details.getSubjectsList().stream()
                            .collect(Collectors.toMap(SubjectCount::getSubject, SubjectCount::getMessages)))
                    .isEqualTo(model.matching(List.of(pattern)).stream()
                            .collect(Collectors.groupingBy(Stored::subject, Collectors.counting())));
            long first = model.messages.isEmpty() ? model.last + 1 : model.messages.firstKey();
            assertThat(details.getDeletedList())
                    .isEqualTo(LongStream.rangeClosed(first, model.last)
                            .filter(sequence -> !model.messages.containsKey(sequence))
                            .boxed()
                            .toList());
        }

        /** The store may still have removed messages, but must have all others. */
        private void checkMessages(StoredReplica replica) {
            long id = replica.id();
            long from = workload.sequence(model);
            assertSame(replica.reader().message(id, from), model.messages.get(from));
            MessageReader runs = replica.store().runs();
            runs.preload(id, from, from);
            assertThat(runs.lastInMemory(id, from, from))
                    .as("a preload makes progress in a hole, too")
                    .isEqualTo(from);
            runs.preload(id, from, from + random.nextInt(100));
            Map<Long, String> read = new TreeMap<>();
            runs.read(
                    id,
                    1,
                    model.last,
                    (sequence, timestampNanos, record) -> read.put(
                            sequence, StreamRecordCursor.parse(record).data().toStringUtf8()));
            read.keySet().retainAll(model.messages.keySet());
            assertThat(read)
                    .isEqualTo(model.messages.values().stream()
                            .collect(Collectors.toMap(
                                    Stored::sequence,
                                    message -> message.message().data())));
        }

        private static void assertSame(@Nullable StoredMessage actual, @Nullable Stored expected) {
            assertThat(actual)
                    .isEqualTo(
                            expected == null
                                    ? null
                                    : StoredMessage.newBuilder()
                                            .setSequence(expected.sequence())
                                            .setTimeNanos(expected.timeNanos())
                                            .setSubject(StreamCommands.utf8(expected.subject()))
                                            .setHeaders(StreamCommands.utf8(
                                                    expected.message().headers()))
                                            .setData(StreamCommands.utf8(
                                                    expected.message().data()))
                                            .build());
        }
    }
}

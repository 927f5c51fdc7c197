package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.ScheduleStep;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random TTLs, markers and schedules, on a simple model and on two replicas: one is restored from its rows all the time, and one has a real store
 * that crashes. The steps of the leader arrive late, and more than once.
 */
@InSuite(Suite.SIMULATION)
class MessageTimersSimulationTest {
    private static final long SECOND = StreamWorkload.SECOND;
    private static final long MARKER_SECONDS = 3;
    private static final long ZONE_SEQUENCES = 8_192;
    private static final StoreSettings SMALL = new StoreSettings(0, 64 << 10, 64 << 10, 1 << 20, 1 << 20, 50);

    @Test
    void shouldTakeEffectExactlyOnceOnAllReplicas(@TempDir Path directory) {
        Seeds.of(3).forEach(seed -> {
            try (StoredReplica replica =
                    new StoredReplica(directory.resolve("seed-" + seed), SMALL, Encryption.off())) {
                new Round(seed, replica).play();
            } catch (IOException | RuntimeException | AssertionError e) {
                throw Seeds.failure(getClass(), seed, e);
            }
        });
    }

    private record Stored(long sequence, String subject, long timeNanos, long ttlSeconds, boolean isMarker) {}

    /** What a leader has decided for one schedule. */
    private record Decision(String subject, ScheduleAdvance advance) {
        Message message() {
            String headers = advance.getNextNanos() == 0
                    ? "Nats-Scheduler: " + subject + "\r\nNats-Schedule-Next: purge"
                    : "K: v";
            return messageWith("s.out", headers);
        }
    }

    private static Message messageWith(String subject, String headers) {
        return new Message(subject, "NATS/1.0\r\n" + headers + "\r\n\r\n", "x", PublishConditions.getDefaultInstance());
    }

    private static final class Round {
        private final Random random;
        private final StoredReplica replica;
        private final List<Batch> log = new ArrayList<>();
        private final MemoryStore memory = new MemoryStore();
        private final List<List<Decision>> proposed = new ArrayList<>();
        private final StreamConfig.Builder config = StreamCommands.config()
                .setAllowMsgTtl(true)
                .setAllowMsgSchedules(true)
                .setSubjectDeleteMarkerTtlNanos(MARKER_SECONDS * SECOND);
        private MachineState state = memory.restore();
        private long nowNanos = 1;

        // The model
        private final TreeMap<Long, Stored> messages = new TreeMap<>();
        private final Map<Long, Long> dueBySequence = new TreeMap<>();
        private long last;

        Round(long seed, StoredReplica replica) {
            this.replica = replica;
            random = new Random(seed);
        }

        void play() throws IOException {
            last = ZONE_SEQUENCES - 100;
            apply(StreamCommands.create(config.setFirstSeq(last + 1)));
            for (int step = 0; step < 500; step++) {
                nowNanos += random.nextLong(SECOND);
                if (last > ZONE_SEQUENCES + 10 && last < ZONE_SEQUENCES + 60) {
                    workBesidePurgedTimers();
                    continue;
                }
                switch (random.nextInt(12)) {
                    case 0 -> changeMaxAge();
                    case 1, 2 -> delete(last - random.nextInt(20));
                    case 3 -> plan();
                    case 4, 5 -> commitAnyStep();
                    case 6 -> {
                        expire();
                        apply(StreamCommands.TICK);
                    }
                    default -> publish();
                }
                if (step == 200) {
                    replica.flush();
                } else if (step == 300) {
                    replica.crashAndRestart(log);
                }
                compare();
            }
            List.copyOf(messages.keySet()).forEach(this::delete);
            assertThat(memory.indexRows()).isZero();
        }

        /** The first purge drops a zone. Its timers stay in the index, because no tick follows. */
        private void workBesidePurgedTimers() {
            apply(StreamCommands.purge(PurgeProto.newBuilder().setSequence(ZONE_SEQUENCES + 8)));
            messages.headMap(ZONE_SEQUENCES + 8).clear();
            compare();
            plan();
            commitAnyStep();
            publish();
            compare();
        }

        private void changeMaxAge() {
            apply(StreamCommands.update(config.setMaxAgeNanos(random.nextInt(4) * 5L * SECOND)));
            expire();
        }

        private void delete(long sequence) {
            apply(StreamCommands.deleteMessage(sequence));
            messages.remove(sequence);
        }

        private void publish() {
            expire();
            List<Message> run = new ArrayList<>();
            for (int i = random.nextInt(3); i >= 0; i--) {
                String subject = "s." + random.nextInt(25);
                long ttl = random.nextInt(-1, 12);
                String header = ttl == 0 ? "K: v" : "Nats-TTL: " + (ttl < 0 ? "never" : ttl + "s");
                on(subject).forEach(dueBySequence::remove);
                if (random.nextInt(3) == 0) {
                    on(subject).forEach(messages::remove);
                    dueBySequence.put(last + 1, nowNanos);
                    run.add(messageWith(subject, header + "\r\nNats-Schedule: @hourly")
                            .with(PublishConditions.newBuilder().setRollup(PublishConditions.Rollup.SUBJECT)));
                } else {
                    run.add(messageWith(subject, header));
                }
                add(new Stored(++last, subject, nowNanos, ttl > 0 ? Math.max(ttl, MARKER_SECONDS) : ttl, false));
            }
            apply(StreamCommands.publish(run));
        }

        private void add(Stored message) {
            messages.put(message.sequence, message);
        }

        private List<Long> on(String subject) {
            return messages.values().stream()
                    .filter(message -> message.subject.equals(subject))
                    .map(Stored::sequence)
                    .toList();
        }

        private long deadlineOf(Stored message) {
            return Math.min(
                    ageDeadlineOf(message),
                    message.ttlSeconds > 0 ? message.timeNanos + message.ttlSeconds * SECOND : Long.MAX_VALUE);
        }

        private long ageDeadlineOf(Stored message) {
            return message.ttlSeconds < 0 || config.getMaxAgeNanos() == 0
                    ? Long.MAX_VALUE
                    : message.timeNanos + config.getMaxAgeNanos();
        }

        private void expire() {
            List<Stored> expired = messages.values().stream()
                    .filter(message -> deadlineOf(message) <= nowNanos)
                    .sorted(Comparator.comparingLong(this::deadlineOf))
                    .toList();
            for (Stored message : expired) {
                messages.remove(message.sequence);
                if (!message.isMarker && on(message.subject).isEmpty()) {
                    add(new Stored(++last, message.subject, nowNanos, MARKER_SECONDS, true));
                }
            }
        }

        private void plan() {
            ScheduleStep step = replica.reader().nextSchedules(replica.id());
            List<ScheduleStep.Due> due = step == null ? List.of() : step.schedules();
            assertThat(due.stream().map(ScheduleStep.Due::sequence))
                    .containsExactlyInAnyOrderElementsOf(dueBySequence.keySet().stream()
                            .filter(sequence -> dueBySequence.get(sequence) <= state.clockNanos())
                            .toList());
            proposed.add(due.stream()
                    .map(schedule -> new Decision(
                            messages.get(schedule.sequence()).subject,
                            ScheduleAdvance.newBuilder()
                                    .setSequence(schedule.sequence())
                                    .setDueNanos(schedule.dueNanos())
                                    .setFires(random.nextInt(4) > 0)
                                    .setNextNanos(random.nextInt(3) == 0 ? 0 : nowNanos + SECOND)
                                    .build()))
                    .toList());
        }

        private void commitAnyStep() {
            if (proposed.isEmpty()) {
                return;
            }
            List<Decision> step = proposed.get(Math.max(0, proposed.size() - 1 - random.nextInt(2)));
            apply(StreamCommands.advance(
                    replica.id(),
                    step.stream().map(Decision::advance).toList(),
                    step.stream()
                            .filter(decision -> decision.advance.getFires())
                            .map(Decision::message)
                            .toList()));
            for (Decision decision : step) {
                ScheduleAdvance advance = decision.advance;
                if (!dueBySequence.remove(advance.getSequence(), advance.getDueNanos())) {
                    continue;
                }
                if (advance.getFires()) {
                    add(new Stored(++last, "s.out", nowNanos, 0, false));
                }
                if (advance.getNextNanos() != 0) {
                    dueBySequence.put(advance.getSequence(), advance.getNextNanos());
                } else if (advance.getFires()) {
                    messages.remove(advance.getSequence());
                }
            }
        }

        private void compare() {
            dueBySequence.keySet().retainAll(messages.keySet());
            assertThat(replica.reader().sequences(replica.id(), 1, Integer.MAX_VALUE))
                    .isEqualTo(List.copyOf(messages.keySet()));
            for (Stored expected : messages.tailMap(last - 5).values()) {
                var actual = Objects.requireNonNull(replica.reader().message(replica.id(), expected.sequence));
                assertThat(actual.getSubject().toStringUtf8()).isEqualTo(expected.subject);
                assertThat(TimerHeaders.isMarker(HeaderBlock.of(actual.getHeaders())))
                        .isEqualTo(expected.isMarker);
            }
        }

        private void apply(CommandProto command) {
            Batch entry = StreamCommands.entry(log.size() + 1L, nowNanos, command);
            assertThat(BatchApplier.check(entry)).isEmpty();
            log.add(entry);
            BatchApplier.Result result = BatchApplier.apply(1, log.size(), entry, state);
            memory.write(state.drainChanges());
            state = memory.restore();
            assertThat(replica.apply(entry)).isEqualTo(result);
            assertThat(replica.state().comparison().digest()).isEqualTo(state.digest());
        }
    }
}

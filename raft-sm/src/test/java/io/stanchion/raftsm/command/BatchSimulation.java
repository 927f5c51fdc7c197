package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.RecordedLog;
import io.stanchion.raftsm.StreamLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The run of one seed with atomic batches, fast batches and deletions in a stream of counters, compared with a list of its messages. */
final class BatchSimulation {
    private static final int STEPS = 120;

    private final SplittableRandom random;
    private final StreamLog log;
    private final StreamConfig config;
    private final TreeMap<Long, Counted> stored = new TreeMap<>();
    private final Set<String> ids = new HashSet<>();
    private long last;

    // The present fast batch
    private long batch = 1;
    private long sent;
    private boolean isInterrupted;

    private record Counted(String subject, long value) {}

    private record Increment(String subject, int amount, String id, boolean isValid) {}

    BatchSimulation(long seed) {
        random = new SplittableRandom(seed);
        log = new StreamLog(random.split());
        config = StreamLog.streamConfig()
                .setAllowAtomic(true)
                .setAllowBatched(true)
                .setAllowMsgCounter(true)
                .setDuplicateWindowNanos(TimeUnit.DAYS.toNanos(1))
                .setMaxMsgs(random.nextBoolean() ? -1 : 5)
                .setMaxMsgsPerSubject(random.nextBoolean() ? -1 : random.nextInt(1, 3))
                .build();
    }

    RecordedLog run() {
        apply(StreamCommand.newBuilder().setCreate(config));
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> publishAtomic(newIncrements());
                case 3, 4, 5 -> publishFast(newIncrements());
                case 6, 7 -> beginFastBatch();
                case 8 -> delete();
                default -> log.restart();
            }
            assertThat(log.content().last()).isEqualTo(last);
            assertThat(log.content().messages()).isEqualTo(stored.size());
            assertThat(stored.keySet()).allMatch(log.content()::contains);
        }
        return log.recorded;
    }

    private void beginFastBatch() {
        log.nowNanos += TimeUnit.SECONDS.toNanos(random.nextInt(200));
        batch++;
        sent = 0;
        isInterrupted = false;
    }

    private void delete() {
        if (random.nextInt(5) == 0) {
            apply(StreamCommand.newBuilder().setPurge(PurgeProto.getDefaultInstance()));
            stored.clear();
        } else if (!stored.isEmpty()) {
            apply(StreamCommand.newBuilder()
                    .setDeleteMessage(stored.pollLastEntry().getKey()));
        }
    }

    private List<Increment> newIncrements() {
        return IntStream.range(0, random.nextInt(1, 8))
                .mapToObj(i -> new Increment(
                        "s." + random.nextInt(4),
                        random.nextInt(-9, 10),
                        "id" + random.nextInt(2_000),
                        random.nextInt(20) > 0))
                .toList();
    }

    private void publishAtomic(List<Increment> increments) {
        StreamReply reply =
                apply(StreamCommand.newBuilder().setPublish(runOf(increments).setAtomic(true)));
        Set<String> known = new HashSet<>(ids);
        assertThat(reply.hasError())
                .isEqualTo(increments.stream().anyMatch(each -> !each.isValid || !known.add(each.id)));
        if (!reply.hasError()) {
            Map<String, Long> values = new HashMap<>();
            increments.forEach(each -> values.put(each.subject, valueOf(each.subject)));
            increments.forEach(each -> store(each, values.merge(each.subject, (long) each.amount, Long::sum)));
            assertThat(reply.getCounterValuesList())
                    .containsExactly(Long.toString(stored.lastEntry().getValue().value));
        }
    }

    private void publishFast(List<Increment> increments) {
        PublishProto.Builder run = runOf(increments);
        for (PublishConditions.Builder conditions : run.getConditionsBuilderList()) {
            sent++;
            conditions
                    .getBatchPositionBuilder()
                    .setBatch(batch)
                    .setSequence(sent)
                    .setFollowsUnanswered(sent > 1);
        }
        if (random.nextInt(10) == 0) { // the run is refused before the log
            isInterrupted = true;
            return;
        }
        List<String> values = new ArrayList<>();
        for (Increment each : increments) {
            isInterrupted |= !each.isValid && !ids.contains(each.id);
            if (!isInterrupted && !ids.contains(each.id)) {
                store(each, valueOf(each.subject) + each.amount);
                values.add(Long.toString(valueOf(each.subject)));
            }
        }
        assertThat(apply(StreamCommand.newBuilder().setPublish(run)).getCounterValuesList())
                .containsExactlyElementsOf(values);
    }

    private long valueOf(String subject) {
        return stored.values().stream()
                .filter(each -> each.subject.equals(subject))
                .mapToLong(Counted::value)
                .reduce(0, (earlier, later) -> later);
    }

    private void store(Increment increment, long value) {
        ids.add(increment.id);
        stored.put(++last, new Counted(increment.subject, value));
        List<Long> ofSubject = stored.entrySet().stream()
                .filter(each -> each.getValue().subject.equals(increment.subject))
                .map(Map.Entry::getKey)
                .toList();
        if (config.getMaxMsgsPerSubject() > 0 && ofSubject.size() > config.getMaxMsgsPerSubject()) {
            stored.remove(ofSubject.get(0));
        }
        if (config.getMaxMsgs() > 0 && stored.size() > config.getMaxMsgs()) {
            stored.pollFirstEntry();
        }
    }

    private static PublishProto.Builder runOf(List<Increment> increments) {
        PublishProto.Builder run = PublishProto.newBuilder();
        for (Increment each : increments) {
            String headers = "NATS/1.0\r\nNats-Incr: " + each.amount + (each.isValid ? "" : "x") + "\r\n\r\n";
            run.setRecords(run.getRecords()
                    .concat(RunRecordCursor.of(StreamRecordCursor.of(
                            ByteString.copyFromUtf8(each.subject),
                            ByteString.copyFromUtf8(headers),
                            ByteString.EMPTY))));
            run.addConditions(PublishConditions.newBuilder()
                    .setIndex(run.getConditionsCount())
                    .setMessageId(ByteString.copyFromUtf8(each.id)));
        }
        return run;
    }

    private StreamReply apply(StreamCommand.Builder command) {
        return log.apply(StreamLog.command(command)).reply().getStream();
    }
}

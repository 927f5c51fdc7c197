package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishConditions.Rollup;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Draws configurations, messages and filters. The seed also chooses how many subjects there are, and how long runs are. */
public final class StreamWorkload {
    static final long SECOND = 1_000_000_000L;

    private final Random random;
    private final int keys;
    private final int runMax;

    StreamWorkload(Random random, long seed) {
        this.random = random;
        keys = List.of(2, 60, 8).get((int) (seed % 3));
        runMax = List.of(3, 120, 30).get((int) (seed % 3));
    }

    /** The short life of a stream, from its creation to its deletion. */
    public static List<CommandProto> history(long seed) {
        StreamWorkload workload = new StreamWorkload(new Random(seed), seed);
        StreamModel model = new StreamModel(workload.newConfig().build());
        List<CommandProto> commands = new ArrayList<>(List.of(StreamCommands.create(model.config.toBuilder())));
        for (int i = 0; i < 4; i++) {
            List<Message> run = workload.run(model);
            run.forEach(message -> model.publish(message, 1));
            commands.add(StreamCommands.publish(run));
        }
        commands.add(StreamCommands.deleteMessage(workload.sequence(model)));
        commands.add(StreamCommands.update(workload.withLimits(model.config.toBuilder())));
        commands.add(StreamCommands.purge(workload.purge(model)));
        commands.add(StreamCommands.TICK);
        commands.add(StreamCommands.delete());
        return commands;
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    StreamConfig.Builder newConfig() {
        return withLimits(StreamCommands.config()
                .setStorage(oneIn(3) ? StreamConfig.Storage.MEMORY : StreamConfig.Storage.FILE)
                .setDuplicateWindowNanos(oneIn(2) ? 5 * SECOND : 90 * SECOND)
                .setFirstSeq(oneIn(3) ? (1L << 40) - 10L * runMax : 0));
    }

    StreamConfig.Builder withLimits(StreamConfig.Builder config) {
        return config.setMaxMsgs(oneIn(3) ? 1 + random.nextInt(400) : -1)
                .setMaxBytes(oneIn(4) ? 100 + random.nextInt(40_000) : -1)
                .setMaxMsgsPerSubject(oneIn(2) ? 1 + random.nextInt(oneIn(2) ? 1 : 6) : -1)
                .setMaxAgeNanos(oneIn(4) ? 100 * SECOND : 0)
                .setMaxMsgSize(oneIn(5) ? 200 : -1)
                .setDiscard(oneIn(3) ? StreamConfig.Discard.NEW : StreamConfig.Discard.OLD)
                .setDiscardNewPerSubject(oneIn(4))
                .setAllowRollup(!oneIn(5))
                .setRetention(oneIn(12) ? StreamConfig.Retention.INTEREST : StreamConfig.Retention.LIMITS);
    }

    String subject() {
        int key = random.nextInt(keys);
        return key % 5 == 4 ? "s.secret.a.b.c.d.e.f." + key : "s.secret" + key % 3 + "." + key;
    }

    String pattern() {
        return switch (random.nextInt(8)) {
            case 0 -> ">";
            case 1 -> "s.secret" + random.nextInt(4) + ".*";
            case 2 -> "*.*." + random.nextInt(keys);
            case 3 -> "s.secret.a.b.c.d.e.>";
            case 4 -> "s.>";
            default -> subject();
        };
    }

    long sequence(StreamModel model) {
        long first = model.messages.isEmpty() ? model.last : model.messages.firstKey();
        return Math.max(1, first - 1 + random.nextInt((int) (model.last - first) + 3));
    }

    List<Message> run(StreamModel model) {
        List<Message> run = new ArrayList<>();
        boolean isBulk = oneIn(4);
        String subject = subject();
        for (int i = random.nextInt(runMax); i >= 0; i--) {
            subject = isBulk ? subject : subject();
            String data = Integer.toString(random.nextInt(1000)).repeat(random.nextInt(oneIn(4) ? 150 : 10));
            Message message = new Message(
                    subject, oneIn(5) ? "NATS/1.0\r\nK: v\r\n\r\n" : "", data, PublishConditions.getDefaultInstance());
            run.add(!isBulk && oneIn(3) ? message.with(conditions(model, subject, run.size())) : message);
        }
        return run;
    }

    private PublishConditions.Builder conditions(StreamModel model, String subject, int index) {
        PublishConditions.Builder conditions = PublishConditions.newBuilder();
        if (oneIn(2)) {
            conditions.setMessageId(id());
        }
        switch (random.nextInt(10)) {
            case 0 -> conditions.setExpectedLastSequence(model.last + index);
            case 1, 2 -> conditions.setExpectedLastSubjectSequence(model.lastOf(subject));
            case 3 -> {
                String pattern = pattern();
                conditions.setExpectedSubject(pattern).setExpectedLastSubjectSequence(model.lastOf(pattern));
            }
            case 4 -> conditions.setExpectedLastMessageId(id());
            case 5 -> conditions.setRollup(oneIn(100) ? Rollup.ALL : oneIn(4) ? Rollup.SUBJECT : Rollup.NONE);
            default -> {}
        }
        return conditions;
    }

    private ByteString id() {
        return StreamCommands.utf8("secret-id-" + random.nextInt(5 * runMax));
    }

    PurgeProto.Builder purge(StreamModel model) {
        PurgeProto.Builder purge = PurgeProto.newBuilder().setFilter(oneIn(4) ? "" : pattern());
        return switch (random.nextInt(4)) {
            case 0 -> purge;
            case 1 ->
                purge.setSequence(oneIn(3) ? model.last + 20 : sequence(model)).setMaySkip(true);
            default -> purge.setKeep(1L + random.nextInt(1 + model.messages.size() / (1 + random.nextInt(keys))));
        };
    }
}

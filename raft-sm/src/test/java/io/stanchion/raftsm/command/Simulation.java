package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.DeadLettersReply;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.Replica;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.model.ReplicaEvent.DigestTaken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * The run of one seed: batches of three gateways, with duplicates, gaps, restarts and merged entries, applied by three
 * replicas and checked by an oracle.
 */
final class Simulation {
    private static final int STEPS = 100;

    private final SplittableRandom random;
    private final CommandGenerator generator;
    private final Oracle oracle = new Oracle();
    private final Deliveries deliveries;
    private final List<Replica> replicas = new ArrayList<>();
    private final List<Gateway> gateways = List.of(new Gateway("a"), new Gateway("b"), new Gateway("c"));

    /** What leaders proposed that died before the log had it. */
    private final Queue<DeadLetter> late = new ArrayDeque<>();

    private long now = 1_000_000_000_000L;
    private long term = 1;
    private long ledTerm;
    private long index;
    private boolean hasPauses;

    private static final class Gateway {
        final String name;
        long incarnation = 1;
        long number;
        Batch last = Batch.getDefaultInstance();
        byte[] lastReply = {};

        Gateway(String name) {
            this.name = name;
        }
    }

    Simulation(long seed) {
        random = new SplittableRandom(seed);
        generator = new CommandGenerator(random.split());
        deliveries = new Deliveries(random.split(), oracle.state());
        for (int i = 0; i < 3; i++) {
            replicas.add(new Replica(random.split()));
        }
    }

    void runWithPauses() {
        hasPauses = true;
        run();
    }

    void run() {
        takeOver();
        for (int step = 0; step < STEPS; step++) {
            now += random.nextInt(5) == 0 ? random.nextLong(-1_000_000_000L, 4_000_000_000L) : random.nextLong(1000);
            now += random.nextInt(40) == 0 ? 20_000_000_000L : 0;
            if (random.nextInt(15) == 0) {
                change();
            } else if (ledTerm != term && random.nextInt(4) == 0) {
                takeOver();
            } else if (ledTerm == term) {
                arriveLate();
            }
            if (hasPauses && random.nextInt(5) == 0) {
                setPaused(random::nextBoolean);
            }
            switch (random.nextInt(20)) {
                case 0 -> repeat(gateway());
                case 1 -> skip(gateway());
                case 2 -> restartGateway(gateway());
                case 3, 4, 5, 6 -> {
                    report(random.nextInt(8) == 0);
                    deadLetter(random.nextInt(8));
                }
                case 7, 8, 9, 10, 11 -> deliveries.live(now());
                case 12 -> {
                    if (random.nextInt(3) == 0) {
                        hurry();
                    }
                }
                case 13, 14 -> submitMerged();
                default -> submit(draw());
            }
        }
        if (hasPauses) {
            setPaused(() -> false);
        }
        settleEverything();
    }

    private void setPaused(BooleanSupplier isPaused) {
        for (var consumer : List.copyOf(oracle.state().subscriptions().consumers())) {
            submit(List.of(new PauseDurable(
                    consumer.channel().name(), consumer.name(), consumer.id(), isPaused.getAsBoolean())));
        }
    }

    /** The log's clock, as a leader sees it. */
    private long now() {
        return Math.max(now, oracle.state().clockNanos());
    }

    private void change() {
        term += random.nextInt(1, 3);
        deliveries.lead(term);
    }

    /** The leader reports its progress, and may die before the report is in the log. */
    private void report(boolean isLost) {
        if (deliveries.hasChanges()) {
            Deliveries.Report report = deliveries.new Report();
            ReportProgress progress = new ReportProgress(term, report.proto.getConsumersList(), 0);
            if (isLost) {
                change();
                submit(List.of(progress));
            } else {
                submit(List.of(progress));
                report.onApplied();
            }
        }
    }

    /** @param luck 0: the leader dies before the command is in the log. 1: it dies before it has the answer */
    private void deadLetter(int luck) {
        Deliveries.DeadLetterProposal surrender = deliveries.new DeadLetterProposal();
        if (surrender.isEmpty()) {
            return;
        }
        DeadLetter command = surrender.command(term);
        if (random.nextInt(4) == 0) {
            deliveries.live(now());
        }
        if (luck == 0) {
            late.add(command);
            change();
            return;
        }
        Gateway gateway = submit(List.of(command));
        surrender.onApplied(deadLettered(gateway), luck > 1);
        if (luck == 1) {
            change();
        }
    }

    /** Many messages come, and their subscribers work through them quickly. */
    private void hurry() {
        submit(List.of(generator.burst()));
        for (int i = random.nextInt(100); i > 0; i--) {
            deliveries.live(now());
            if (random.nextInt(3) == 0) {
                report(random.nextInt(100) == 0);
            }
        }
    }

    /** A batch of a former leader arrives through its successor. */
    private void arriveLate() {
        DeadLetter command = late.poll();
        if (command != null) {
            assertThat(deadLettered(submit(List.of(command))).getLettersList()).isEmpty();
        }
    }

    private static DeadLettersReply deadLettered(Gateway gateway) {
        return parse(gateway.lastReply).getReplies(0).getDeadLetters();
    }

    private void takeOver() {
        ledTerm = term;
        submit(List.of(new BeginTerm(term)));
    }

    private Gateway gateway() {
        return gateways.get(random.nextInt(gateways.size()));
    }

    /** Each command suits the machine as it was before the batch, more or less the others in it too. */
    private List<Command> draw() {
        List<Command> commands = new ArrayList<>();
        for (int i = random.nextInt(3) == 0 ? random.nextInt(1, 8) : 1; i > 0; i--) {
            commands.add(generator.next(oracle.state()));
        }
        return commands;
    }

    private Gateway submit(List<Command> commands) {
        Gateway gateway = gateway();
        BatchApplier.Result result = replicate(nextBatch(gateway, commands));
        gateway.lastReply = result.reply().toByteArray();
        follow(result, judge(commands, gateway.lastReply));
        return gateway;
    }

    /** One entry has a batch of each gateway. Some of these batches were applied before. */
    private void submitMerged() {
        Batch.Builder entry = Batch.newBuilder().setTimeNanos(now);
        List<List<Command>> fresh = new ArrayList<>();
        for (Gateway gateway : gateways) {
            boolean isRepeated = gateway.last.getNumber() > 0 && random.nextInt(4) == 0;
            List<Command> commands = isRepeated ? List.of() : draw();
            fresh.add(commands);
            Batch batch = isRepeated ? gateway.last : nextBatch(gateway, commands);
            entry.addMerged(batch.toBuilder().clearTimeNanos());
        }
        BatchApplier.Result result = replicate(entry.build());
        BatchReply replies = parse(result.reply().toByteArray());
        List<Effect> effects = new ArrayList<>();
        passTime();
        for (int i = 0; i < gateways.size(); i++) {
            byte[] reply = replies.getMerged(i).toByteArray();
            if (fresh.get(i).isEmpty()) {
                assertThat(reply).isEqualTo(gateways.get(i).lastReply);
            } else {
                gateways.get(i).lastReply = reply;
                effects.addAll(judge(fresh.get(i), reply));
            }
        }
        follow(result, effects);
    }

    private Batch nextBatch(Gateway gateway, List<Command> commands) {
        Batch.Builder batch = Batch.newBuilder()
                .setGateway(gateway.name)
                .setIncarnation(gateway.incarnation)
                .setNumber(++gateway.number)
                .setTimeNanos(now);
        commands.forEach(command -> batch.addCommands(Commands.encode(command)));
        gateway.last = batch.build();
        assertThat(BatchApplier.check(gateway.last)).isEmpty();
        return gateway.last;
    }

    /** Compares the reply to a batch with that of the oracle, and returns the effects that the oracle expects. */
    private List<Effect> judge(List<Command> commands, byte[] reply) {
        List<Effect> effects = new ArrayList<>();
        List<ReplyProto> replies = new ArrayList<>();
        for (Command command : commands) {
            CommandResult outcome = oracle.apply(command, term, index, now);
            replies.add(outcome.reply());
            effects.addAll(outcome.effects());
        }
        assertThat(parse(reply).getRepliesList()).isEqualTo(replies);
        return effects;
    }

    private void follow(BatchApplier.Result result, List<Effect> expected) {
        assertThat(result.effects()).isEqualTo(expected);
        deliveries.follow(now(), expected);
    }

    private BatchApplier.Result replicate(Batch batch) {
        index++;
        List<BatchApplier.Result> results = new ArrayList<>();
        replicas.forEach(replica -> results.add(replica.apply(term, index, batch)));
        for (int i = 1; i < replicas.size(); i++) {
            assertThat(results.get(i)).isEqualTo(results.get(0));
            assertThat(replicas.get(i).digest())
                    .as("digest of replica %d", i)
                    .isEqualTo(replicas.get(0).digest());
        }
        compareObservations();
        return results.get(0);
    }

    /** The count of changes is each replica's own. */
    private void compareObservations() {
        List<List<ReplicaEvent>> observed = new ArrayList<>();
        replicas.forEach(replica -> observed.add(replica.observations().stream()
                .map(replicaEvent -> replicaEvent instanceof DigestTaken taken
                        ? new DigestTaken(taken.round(), taken.members(), taken.digest(), 0)
                        : replicaEvent)
                .toList()));
        assertThat(observed).containsOnly(observed.get(0));
    }

    private void repeat(Gateway gateway) {
        if (gateway.last.getNumber() > 0) {
            BatchApplier.Result result =
                    replicate(gateway.last.toBuilder().setTimeNanos(now).build());
            assertThat(result.reply().toByteArray()).isEqualTo(gateway.lastReply);
            assertThat(result.effects()).isEmpty();
            passTime();
        }
    }

    private void skip(Gateway gateway) {
        Batch early = Batch.newBuilder()
                .setGateway(gateway.name)
                .setIncarnation(gateway.incarnation)
                .setNumber(gateway.number + 2)
                .setTimeNanos(now)
                .addCommands(Commands.encode(generator.next(oracle.state())))
                .build();
        BatchReply reply = parse(replicate(early).reply().toByteArray());
        assertThat(reply.getExpectedNumber()).isEqualTo(gateway.number + 1);
        passTime();
    }

    private void restartGateway(Gateway gateway) {
        Batch before = gateway.last;
        gateway.incarnation++;
        gateway.number = 0;
        gateway.last = Batch.getDefaultInstance();
        if (before.getNumber() > 0) {
            Batch newborn = before.toBuilder()
                    .setIncarnation(gateway.incarnation)
                    .setNumber(++gateway.number)
                    .setTimeNanos(now)
                    .clearCommands()
                    .build();
            gateway.lastReply = replicate(newborn).reply().toByteArray();
            gateway.last = newborn;
            BatchReply late =
                    parse(replicate(before.toBuilder().setTimeNanos(now).build())
                            .reply()
                            .toByteArray());
            assertThat(late.getSuperseded()).isTrue();
            passTime();
        }
    }

    /** The replicas' clocks moved with an entry that the oracle does not see. */
    private void passTime() {
        oracle.passTime(term, now);
    }

    /** A leader that stays, and subscribers that acknowledge: in the end everyone online has everything, and nothing is pending. */
    private void settleEverything() {
        change();
        takeOver();
        int rounds = 0;
        while (deliveries.finish() || deliveries.hasChanges()) {
            now = Math.max(now, deliveries.now());
            deliveries.takeOverdue().forEach(subscription -> submit(List.of(new StartDelivery(subscription, ""))));
            report(false);
            deadLetter(2);
            assertThat(++rounds).as("rounds of acks").isLessThan(10_000);
        }
        deliveries.checkCompleteness();
    }

    private static BatchReply parse(byte[] bytes) {
        try {
            return BatchReply.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}

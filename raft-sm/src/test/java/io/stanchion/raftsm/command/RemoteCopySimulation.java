package io.stanchion.raftsm.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.stream.CopyProto;
import io.stanchion.raftsm.JetStreamLeader;
import io.stanchion.raftsm.JetStreamLeader.Sent;
import io.stanchion.raftsm.RecordedLog;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.delivery.jetstream.StatusMessage;
import io.stanchion.raftsm.model.RemoteOrigin;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The run of one seed with two clusters, of which one mirrors or sources the stream of the other. The link delays and loses frames, reports are
 * lost, leaders die on both sides, and steps reach the log late or twice. The simulation plays the gateway's reader, which has a seeded test of
 * its own. The origin must keep each message until the copy has it, and the copy must store it once.
 */
final class RemoteCopySimulation {
    private static final int STEPS = 400;
    private static final long SECOND = 1_000_000_000L;
    private static final String COPIED = "s.a";
    private static final Pattern LAST_CONSUMER = Pattern.compile("Nats-Last-Consumer: (\\d+)");
    private static final Pattern FLOW_TOKEN = Pattern.compile("\\$JS\\.FC\\.\\S+\\.(\\w+)");

    private final SplittableRandom random;
    private final StreamLog origin;
    private final StreamLog copy;
    private final Retention retention;
    private final StreamConfig.Builder config =
            StreamLog.streamConfig().clearSubjects().setDiscard(StreamConfig.Discard.NEW);
    private final Queue<Sent> frames = new ArrayDeque<>();
    private final Queue<Runnable> answers = new ArrayDeque<>();
    private final List<CommandProto> proposed = new ArrayList<>();
    private JetStreamLeader leader;

    // The present consumer, as the reader knows it
    private final TreeSet<Long> received = new TreeSet<>();
    private String consumer = "";
    private String inbox = "";
    private int connects;

    RemoteCopySimulation(long seed) {
        random = new SplittableRandom(seed);
        origin = new StreamLog(random.split());
        copy = new StreamLog(random.split());
        retention = List.of(Retention.LIMITS, Retention.INTEREST, Retention.WORKQUEUE)
                .get(random.nextInt(3));
        leader = new JetStreamLeader(origin, frames::add);
        leader.apply(StreamCommands.create(StreamLog.streamConfig().setRetention(retention)));
        (random.nextBoolean() ? config.getMirrorBuilder() : config.addSourcesBuilder())
                .setName(StreamLog.STREAM)
                .setFilterSubject(COPIED)
                .getExternalBuilder()
                .setApi("far");
        copy.apply(StreamCommands.create(config));
        connect();
    }

    RecordedLog run() {
        for (int step = 0; step < STEPS; step++) {
            origin.nowNanos += random.nextLong(SECOND / 8);
            switch (random.nextInt(16)) {
                case 0 ->
                    leader.follow(origin.publish(random.ints(random.nextInt(1, 9), 0, 3)
                            .mapToObj(i -> i == 0 ? "s.b" : COPIED)
                            .toList()));
                case 1 -> disturb();
                case 2, 3 -> leader.beginReport().accept(random.nextInt(8) > 0);
                case 4, 5, 6 -> receive(random.nextInt(20));
                case 7, 8, 9 -> store(random.nextInt(1, 9), random.nextInt(3));
                case 10, 11 -> answer();
                case 12 -> leader.takeEntry();
                case 13 -> leader.takeTurn();
                default -> leader.runUntilIdle();
            }
            check();
        }
        finish();
        return copy.recorded;
    }

    private void disturb() {
        switch (random.nextInt(6)) {
            case 0 -> frames.poll();
            case 1 -> answers.clear();
            case 2 -> {
                Set<String> absent = leader.absent;
                origin.term++;
                origin.restart();
                leader = new JetStreamLeader(origin, frames::add);
                leader.absent.addAll(absent);
            }
            case 3 -> {
                copy.term++;
                copy.restart();
                connect();
            }
            case 4 ->
                copy.apply(StreamCommands.update(
                        config.clone().setMaxMsgs(copy.content().messages() + 2)));
            default -> {
                copy.apply(StreamCommands.update(config.clone().clearSources()));
                copy.apply(StreamCommands.update(config));
            }
        }
    }

    private RemoteOrigin remote() {
        return requireNonNull(copy.state().streams().get(StreamLog.ACCOUNT, StreamLog.STREAM))
                .origins()
                .remote()
                .get(0);
    }

    private long position() {
        return remote().position().getLast();
    }

    private void connect() {
        String former = inbox;
        leader.absent.add(former);
        inbox = "to." + ++connects;
        received.clear();
        ConsumerConfig.Builder wanted = ConsumerConfig.newBuilder()
                .setName("C")
                .setDirect(true)
                .setSourcing(true)
                .setAckPolicy(ConsumerConfig.AckPolicy.ACK_NONE)
                .setMaxDeliver(1)
                .setFlowControl(true)
                .setIdleHeartbeatNanos(SECOND)
                .setInactiveThresholdNanos(10 * SECOND)
                .setFilterSubject(COPIED)
                .setDeliverSubject(inbox)
                .setDeliverPolicy(ConsumerConfig.DeliverPolicy.DELIVER_BY_START_SEQUENCE)
                .setOptStartSeq(position() + 1);
        CommandProto.Builder put = StreamLog.put("C", wanted).toBuilder();
        put.getPutConsumerBuilder().setUnboundSubject(former);
        var reply = leader.apply(put.build()).getConsumer();
        assertThat(reply.getCreated()).as("%s", reply).isTrue();
        consumer = reply.getName();
    }

    private long lastReceived() {
        return received.isEmpty() ? 0 : received.last();
    }

    private void receive(int count) {
        for (int i = 0; i < count && !frames.isEmpty(); i++) {
            Sent sent = frames.remove();
            if (!sent.inbox().equals(inbox)) {
                continue;
            }
            StatusMessage status = sent.status();
            if (status != null) {
                onStatus(status);
            } else if (sent.consumerSequence() == received.size() + 1L && sent.sequence() > lastReceived()) {
                received.add(sent.sequence());
            } else {
                connect();
            }
        }
    }

    private void onStatus(StatusMessage status) {
        Matcher delivered = LAST_CONSUMER.matcher(status.headers());
        Matcher token = FLOW_TOKEN.matcher(status.headers() + status.reply());
        if (token.find() && lastReceived() <= position()) {
            String name = consumer;
            ConsumerRequest.Builder answer =
                    ConsumerRequest.newBuilder().setFlowControl(token.group(1)).setFlowControlAcked(lastReceived());
            answers.add(() -> leader.request(name, answer, reply -> {}));
        }
        if (delivered.find() && Long.parseLong(delivered.group(1)) != received.size()) {
            connect();
        }
    }

    private void answer() {
        while (!answers.isEmpty()) {
            answers.remove().run();
        }
    }

    /** Proposes a step, and applies the step that is {@code age} proposals older. */
    private void store(int count, int age) {
        List<Long> next =
                received.tailSet(position(), false).stream().limit(count).toList();
        if (next.isEmpty()) {
            return;
        }
        CopyProto.Builder step = remote().step().command().toBuilder().setOriginIdentity("id");
        next.forEach(sequence -> step.addSequences(sequence)
                .setLast(sequence)
                .addTimesNanos(origin.published.get(sequence).timestampNanos()));
        CommandProto.Builder command =
                StreamCommands.publish(Collections.nCopies(next.size(), StreamCommands.Message.of(COPIED, "x")))
                        .toBuilder();
        command.getStreamBuilder().getPublishBuilder().setCopy(step);
        proposed.add(command.build());
        copy.apply(proposed.get(Math.max(0, proposed.size() - 1 - age)));
    }

    private List<Long> matching() {
        return origin.published.entrySet().stream()
                .filter(entry -> entry.getValue().subject().equals(COPIED))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void check() {
        long position = position();
        assertThat(copy.content().messages())
                .as("the copies up to %d", position)
                .isEqualTo(matching().stream()
                        .filter(sequence -> sequence <= position)
                        .count());
        assertThat(matching())
                .as("the origin keeps the messages after %d", position)
                .allMatch(sequence -> sequence <= position || origin.content().contains(sequence));
    }

    /** Without faults, the copy catches up, and retention removes only the copied messages from a work queue. */
    private void finish() {
        copy.apply(StreamCommands.update(config));
        for (int round = 0; round < 12; round++) {
            origin.nowNanos += SECOND;
            leader.runUntilIdle();
            receive(Integer.MAX_VALUE);
            store(Integer.MAX_VALUE, 0);
            answer();
            leader.beginReport().accept(true);
        }
        assertThat(copy.content().messages()).isEqualTo(matching().size());
        assertThat(matching())
                .allMatch(sequence -> !config.hasMirror() || copy.content().contains(sequence));
        origin.published.forEach(
                (sequence, message) -> assertThat(origin.content().contains(sequence))
                        .as("an origin with %s has %d on %s", retention, sequence, message.subject())
                        .isEqualTo(retention == Retention.LIMITS
                                || (retention == Retention.WORKQUEUE
                                        && !message.subject().equals(COPIED))));
    }
}

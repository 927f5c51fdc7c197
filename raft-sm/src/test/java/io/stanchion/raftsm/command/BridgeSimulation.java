package io.stanchion.raftsm.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stream.ConvertChannelProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.JetStreamLeader;
import io.stanchion.raftsm.JetStreamLeader.Sent;
import io.stanchion.raftsm.RecordedLog;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The run of one seed with publishers and workers of both protocols on one channel, which has a durable and a durable queue group. For some
 * seeds the channel is a view, and for some it becomes an ordinary stream.
 * The leader lags behind the log, reports are lost, leaders die and machines restart.
 */
final class BridgeSimulation {
    private static final int STEPS = 300;
    private static final long SECOND = 1_000_000_000L;
    private static final List<String> CLIENTS = List.of("alone", "w1", "w2", "w3");

    private final SplittableRandom random;
    private final StreamLog log;
    private final Script script = new Script();
    private final boolean isView;
    private final String channel;
    private final String limits;
    private final int deliveriesMax;
    private final Durable plain = new Durable("alone:d");
    private final Durable group = new Durable("q:d:g");

    /** The ack inbox of each client that is subscribed. */
    private final Map<String, String> online = new TreeMap<>();

    private final List<Received> unanswered = new ArrayList<>();

    /** Acks that no report in the log has yet. Their gateway sends them to the next leader. */
    private final List<Received> uncommitted = new ArrayList<>();

    private SimulatedSubscribers subscribers;
    private JetStreamLeader leader;
    private @Nullable Consumer<Boolean> report;
    private boolean isExposed;
    private boolean isConverted;
    private int subscribes;

    private static final class Durable {
        final String name;

        /** The log has their acks, or has them as dead letters. */
        final Set<Long> confirmed = new HashSet<>();

        /** The present leader has their acks. */
        final Set<Long> acknowledged = new HashSet<>();

        /** How often each message was delivered. */
        final Map<Long, Integer> deliveries = new HashMap<>();

        Durable(String name) {
            this.name = name;
        }
    }

    /** @param ackInbox empty for a pull */
    private record Received(Durable durable, String ackInbox, long sequence) {
        boolean isPulled() {
            return ackInbox.isEmpty();
        }

        SequenceRanges range() {
            return SequenceRanges.of(sequence, sequence);
        }
    }

    BridgeSimulation(long seed) {
        random = new SplittableRandom(seed);
        log = new StreamLog(random.split());
        isView = random.nextInt(4) == 0;
        channel = isView ? "s.a" : StreamLog.STREAM;
        limits = "configure max-messages=" + pick(List.of(0, 0, 60));
        deliveriesMax = pick(List.of(0, 0, 1, 3));
        subscribers = new SimulatedSubscribers(log, deliveriesMax, this::receive);
        leader = new JetStreamLeader(log, this::receive, subscribers.dispatchers);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private ReplyProto apply(String line) {
        return apply(script.read(line));
    }

    private ReplyProto apply(Command command) {
        ReplyProto reply = leader.apply(Commands.encode(command));
        assertThat(reply.hasRefusal() || reply.hasAppend())
                .as("%s is refused: %s", command, reply)
                .isFalse();
        return reply;
    }

    RecordedLog run() {
        apply(limits);
        if (isView) {
            leader.apply(StreamLog.command(StreamCommand.newBuilder().setCreate(StreamLog.streamConfig())));
            expose();
        }
        CLIENTS.forEach(client -> apply("connect " + client));
        subscribe("alone");
        subscribe("w1");
        int exposedAt = random.nextInt(STEPS / 4);
        int convertedAt = isView ? -1 : random.nextInt(STEPS / 4, 2 * STEPS);
        for (int step = 0; step < STEPS; step++) {
            log.nowNanos += random.nextInt(25) == 0 ? random.nextLong(3 * SECOND) : random.nextLong(1_000_000);
            if (step == exposedAt) {
                expose();
            } else if (step == convertedAt) {
                convert();
            }
            step();
        }
        finish();
        return log.recorded;
    }

    private void expose() {
        apply(limits + " expose=" + channel);
        isExposed = true;
    }

    /** The leader has acks that the log lacks, and a report may be in flight. */
    private void convert() {
        List.copyOf(online.keySet()).forEach(this::close);
        List<Long> before = log.published.keySet().stream().filter(this::isOwed).toList();
        leader.apply(StreamLog.command(
                StreamCommand.newBuilder().setConvertChannel(ConvertChannelProto.getDefaultInstance())));
        isConverted = true;
        assertThat(log.state().channel(channel)).isNull();
        assertThat(log.published.keySet().stream().filter(this::isOwed)).isEqualTo(before);
        assertThat(log.content().messages()).isEqualTo(before.size());
        leader.takeEffects();
        if (report != null) {
            report();
        }
        beginReport().accept(true);
    }

    private void step() {
        switch (random.nextInt(28)) {
            case 0, 1, 2 -> publish();
            case 3, 4 -> joinOrLeave(pick(CLIENTS));
            case 5 -> deleteMessages();
            case 6, 7, 8 -> pull(pick(List.of(plain, group, group)));
            case 9, 10, 11, 12, 13 -> answer();
            case 14, 15, 16, 17 -> report();
            case 18 -> failOverSometimes();
            default -> work();
        }
    }

    private void work() {
        for (int i = random.nextInt(1, 8); i > 0; i--) {
            switch (random.nextInt(6)) {
                case 0 -> leader.takeEntry();
                case 1 -> leader.runOtherThread();
                case 2 -> leader.fireTimers();
                case 3 -> subscribers.runOtherThread();
                case 4 -> subscribers.fireTimers();
                default -> leader.takeTurn();
            }
        }
    }

    // Publishers

    /** The channel that has the messages. */
    private Channel stored() {
        return isConverted
                ? log.state().streams().ownChannels().get(0)
                : requireNonNull(log.state().channel(channel)).source();
    }

    private void publish() {
        int count = random.nextInt(25) == 0 ? 200 : random.nextInt(1, 6);
        long before = stored().last();
        if (isConverted || (isExposed && random.nextBoolean())) {
            leader.follow(log.publish(IntStream.range(0, count)
                    .mapToObj(i -> isView ? pick(List.of(channel, "s.b", "s.b")) : channel)
                    .toList()));
        } else {
            apply("publish w1*" + count + " " + channel + " data=old");
            ByteString record = MsgProto.newBuilder()
                    .setData(ByteString.copyFromUtf8("old"))
                    .build()
                    .toByteString();
            for (int i = 1; i <= count; i++) {
                log.published.put(before + i, new StreamLog.Stored(channel, log.nowNanos, record));
            }
        }
        assertThat(log.published.lastKey())
                .as("both protocols count the same sequences")
                .isEqualTo(before + count)
                .isEqualTo(stored().last());
    }

    private void deleteMessages() {
        if (isExposed && !log.published.isEmpty()) {
            long sequence = Math.max(1, stored().last() - random.nextInt(30));
            leader.apply(StreamLog.command(
                    random.nextInt(8) > 0
                            ? StreamCommand.newBuilder().setDeleteMessage(sequence)
                            : StreamCommand.newBuilder()
                                    .setPurge(PurgeProto.newBuilder().setSequence(sequence))));
        }
    }

    // Workers

    private Durable durableOf(String client) {
        return client.equals("alone") ? plain : group;
    }

    private void joinOrLeave(String client) {
        if (online.containsKey(client)) {
            close(client);
        } else if (!isConverted) {
            subscribe(client);
        }
    }

    /** The inbox names the client and its ack inbox. */
    private void subscribe(String client) {
        String inbox = client + "." + ++subscribes;
        ReplyProto reply =
                apply("subscribe %s %s durable=d start=first%s inbox=%s ack-inbox=%s max-in-flight=%d ack-wait=%ds"
                        .formatted(
                                client,
                                channel,
                                durableOf(client) == group ? " group=g" : "",
                                inbox,
                                inbox,
                                pick(List.of(1, 4, 100)),
                                random.nextInt(1, 3)));
        online.put(client, inbox);
        apply(new StartDelivery(reply.getSubscribe().getSubscription(), ""));
    }

    private void close(String client) {
        String inbox = requireNonNull(online.remove(client));
        unanswered.removeIf(message -> message.ackInbox.equals(inbox));
        uncommitted.stream()
                .filter(ack -> ack.ackInbox.equals(inbox))
                .forEach(ack -> apply(new Ack(inbox, ack.range())));
        apply("close " + client + " " + channel + " " + inbox);
    }

    private void pull(Durable durable) {
        if (isExposed && !isView) {
            PullRequest.Builder pull = PullRequest.newBuilder()
                    .setInbox(ByteString.copyFromUtf8("inbox"))
                    .setBatch(pick(List.of(1, 5, 500)))
                    .setNoWait(random.nextInt(4) == 0)
                    .setExpiresNanos(random.nextLong(1, SECOND));
            leader.request(
                    durable.name,
                    ConsumerRequest.newBuilder().setPull(pull),
                    reply -> assertThat(reply.getNoResponders()).isFalse());
        }
    }

    private void answer() {
        for (int i = random.nextInt(1, 12); i > 0 && !unanswered.isEmpty(); i--) {
            Received message = unanswered.remove(random.nextInt(unanswered.size()));
            if (random.nextInt(6) > 0) {
                acknowledge(message);
            } else if (message.isPulled()) {
                ConsumerAck.Builder ack = ConsumerAck.newBuilder()
                        .setKind(pick(List.of(ConsumerAck.Kind.NAK, ConsumerAck.Kind.PROGRESS)))
                        .setStreamSeq(message.sequence);
                leader.request(
                        message.durable.name, ConsumerRequest.newBuilder().addAcks(ack), reply -> {});
            }
        }
    }

    private void acknowledge(Received message) {
        leader.takeEffects();
        uncommitted.add(message);
        send(message);
    }

    private void send(Received ack) {
        if (ack.isPulled()) { // a deferred durable delivers when it is restored, which is before the leader has the ack
            leader.request(ack.durable.name, ConsumerRequest.newBuilder(), reply -> {});
        }
        ack.durable.acknowledged.add(ack.sequence);
        if (ack.isPulled()) {
            leader.request(
                    ack.durable.name,
                    ConsumerRequest.newBuilder().addAllAcked(ack.range().toPairs()),
                    reply -> assertThat(reply.getDeliveredUntil())
                            .as("the ack of a delivered message counts")
                            .isGreaterThanOrEqualTo(ack.sequence));
        } else {
            subscribers.dispatchers.acknowledge(ack.ackInbox, ack.range());
        }
    }

    private void receive(Delivery delivery) {
        String client = delivery.inbox().substring(0, delivery.inbox().indexOf('.'));
        Received message = new Received(durableOf(client), delivery.inbox(), delivery.first());
        check(message, delivery.redeliveryCount() > 0);
        if (delivery.inbox().equals(online.get(client))) {
            unanswered.add(message);
        }
    }

    private void receive(Sent sent) {
        if (sent.status() != null) {
            return;
        }
        Received message = new Received(sent.consumer().equals(plain.name) ? plain : group, "", sent.sequence());
        assertThat(sent.subject()).isEqualTo(channel);
        assertThat(message.durable == plain && leader.isUpToDate() && online.containsKey("alone"))
                .as("%s is pulled from a durable that has a subscriber", sent)
                .isFalse();
        check(message, sent.deliveries() > 1);
        unanswered.add(message);
    }

    private void check(Received message, boolean isFlagged) {
        Durable durable = message.durable;
        String what =
                message.sequence + " of " + durable.name + " for " + (message.isPulled() ? "a pull" : message.ackInbox);
        assertThat(log.published.get(message.sequence).subject())
                .as("the subject of %s", what)
                .isEqualTo(channel);
        assertThat(durable.confirmed.contains(message.sequence) || durable.acknowledged.contains(message.sequence))
                .as("%s was acknowledged", what)
                .isFalse();
        assertThat(durable.deliveries.merge(message.sequence, 1, Integer::sum) == 1 || isFlagged)
                .as("%s shows that it is repeated", what)
                .isTrue();
    }

    // The leader

    private void report() {
        Consumer<Boolean> inFlight = report;
        report = inFlight == null ? beginReport() : null;
        if (inFlight != null) {
            inFlight.accept(random.nextInt(8) > 0);
        }
    }

    private Consumer<Boolean> beginReport() {
        List<Received> covered = List.copyOf(uncommitted);
        Consumer<Boolean> written = leader.beginReport();
        return isApplied -> {
            leader.takeEffects();
            written.accept(isApplied);
            if (isApplied) {
                covered.forEach(ack -> ack.durable.confirmed.add(ack.sequence));
                uncommitted.removeAll(new HashSet<>(covered));
                if (random.nextInt(4) > 0) { // otherwise the leader may die with exhausted messages
                    subscribers.dispatchers.dirtyConsumers().exhausted(50).forEach(this::deadLetter);
                }
            }
        };
    }

    private void deadLetter(ExhaustedMessage message) {
        Durable durable = message.queueGroup().isEmpty() ? plain : group;
        assertThat(log.published.get(message.sequence()).subject())
                .as("the subject of %s", message)
                .isEqualTo(channel);
        assertThat(durable.deliveries.getOrDefault(message.sequence(), 0) >= deliveriesMax
                        || !isOwed(message.sequence()))
                .as("%s was delivered often enough", message)
                .isTrue();
        apply(new DeadLetter(log.term, List.of(Script.letter(message.consumer(), message.sequence(), "dead"))));
        durable.confirmed.add(message.sequence());
        subscribers.dispatchers.onDeadLetterSettled(message);
    }

    private void failOverSometimes() {
        if (random.nextInt(2) == 0) {
            failOver();
        }
    }

    /** The acks of subscribers come before the term begins, and those of pulls right after. */
    private void failOver() {
        report = null;
        log.term++;
        if (random.nextBoolean()) {
            log.restart();
        }
        plain.acknowledged.clear();
        group.acknowledged.clear();
        subscribers = new SimulatedSubscribers(log, deliveriesMax, this::receive);
        uncommitted.stream().filter(ack -> !ack.isPulled()).forEach(this::send);
        subscribers.delaysTurns = random.nextBoolean();
        leader = new JetStreamLeader(log, this::receive, subscribers.dispatchers);
        subscribers.delaysTurns = false;
        uncommitted.stream().filter(Received::isPulled).forEach(this::send);
    }

    // The end

    private boolean isOwed(long sequence) {
        return log.published.get(sequence).subject().equals(channel)
                && (isExposed ? log.content().contains(sequence) : sequence >= stored().first());
    }

    private List<Long> missing(Durable durable) {
        return log.published.keySet().stream()
                .filter(sequence -> !durable.confirmed.contains(sequence) && isOwed(sequence))
                .toList();
    }

    /** Either protocol alone, or both, must get all the rest. Afterwards nothing comes again, also from the next leader. */
    private void finish() {
        if (report != null) {
            report.accept(true);
        }
        boolean hasSubscribers = isView || (!isConverted && random.nextInt(3) > 0);
        boolean hasPulls = !hasSubscribers || random.nextBoolean();
        CLIENTS.stream()
                .filter(client -> online.containsKey(client) != hasSubscribers)
                .forEach(this::joinOrLeave);
        for (int rounds = 0; !missing(plain).isEmpty() || !missing(group).isEmpty(); rounds++) {
            if (rounds == 3_000) {
                throw new AssertionError(
                        "skipped by the durable: " + missing(plain) + ", by the group: " + missing(group));
            }
            round(hasPulls);
        }
        failOver();
        for (int i = 0; i < 12; i++) {
            round(true);
        }
        for (Durable durable : isView ? List.<Durable>of() : List.of(plain, group)) {
            ConsumerInfo info = leader.info(durable.name);
            assertThat(List.of(info.getNumPending(), info.getNumAckPending()))
                    .as("what is left of %s", durable.name)
                    .containsOnly(0L);
        }
    }

    private void round(boolean hasPulls) {
        log.nowNanos += SECOND / 4;
        if (hasPulls) {
            pull(plain);
            pull(group);
        }
        subscribers.fireTimers();
        for (int i = 0; i < 20; i++) {
            leader.runUntilIdle();
            subscribers.runOtherThread();
            List<Received> all = List.copyOf(unanswered);
            unanswered.clear();
            all.forEach(this::acknowledge);
        }
        beginReport().accept(true);
    }
}

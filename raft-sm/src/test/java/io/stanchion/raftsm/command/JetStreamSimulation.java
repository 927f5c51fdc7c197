package io.stanchion.raftsm.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerConfig.AckPolicy;
import io.stanchion.proto.jetstream.ConsumerConfig.DeliverPolicy;
import io.stanchion.proto.jetstream.ConsumerConfig.PriorityPolicy;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.raftsm.JetStreamLeader;
import io.stanchion.raftsm.JetStreamLeader.Sent;
import io.stanchion.raftsm.RecordedLog;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamImage;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.model.ExportedConsumers;
import io.stanchion.raftsm.model.JetStreamMembers;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.WorkBudget;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The run of one seed with JetStream consumers: the leader lags behind the log, scans see other versions than the leader, reports are lost,
 * filters change, and leaders die. Every delivery is checked.
 */
final class JetStreamSimulation {
    private static final int STEPS = 250;
    private static final long ACK_WAIT_NANOS = 1_000_000_000L;
    private static final List<String> SUBJECTS = List.of("s.a", "s.a", "s.b", "s.c.x", "s.c.y", "s.rare");
    private static final List<List<String>> FILTERS = List.of(
            List.of(),
            List.of("s.a"),
            List.of("s.b", "s.rare"),
            List.of("s.c.*"),
            List.of("s.c.*", "s.*.x"),
            wildcards());

    private final SplittableRandom random;
    private final StreamLog log;
    private final Retention retention;
    private final Map<String, Client> clients = new TreeMap<>();

    /** Deleted by a command, not by retention. */
    private final Set<Long> deleted = new HashSet<>();

    private final Set<Long> receivedByAny = new HashSet<>();

    /** Acks whose commit is not confirmed. Their gateway sends them to the next leader. */
    private final List<Acks> uncommitted = new ArrayList<>();

    /** Whether the node of the clients survives the leaders. Then it tells them what it has passed on. */
    private final boolean isOnFollower;

    private final List<Sent> forwarded = new ArrayList<>();

    private JetStreamLeader leader;
    private @Nullable Consumer<Boolean> report;
    private int consumersCreated;

    /** Distinct from other acks of the same messages. */
    private static final class Acks {
        final Client client;
        final long sequence;

        Acks(Client client, long sequence) {
            this.client = client;
            this.sequence = sequence;
        }
    }

    private static final class Client {
        final String name;
        ConsumerConfig config;
        SubjectFilter filter;

        /** The start policy selects all messages from here on. */
        final long start;

        /** All messages from here on that match the present filter must arrive. */
        long owedFrom;

        /** Deliveries that no report has yet, with their terms. */
        final Map<Long, Long> unreported = new TreeMap<>();

        /** Deliveries that are in the log. They are repeated until their ack, whatever the filter is. */
        final Set<Long> reported = new HashSet<>();

        /** Whether the filter has changed during an unreported delivery. The next leader knows nothing of that one. */
        boolean hasUnknownDeliveries;

        /** Acks may be stale. They can settle a delivered message, and the next leader ignores those beyond its position. */
        boolean isReset;

        /** The deleted stream had a consumer with this name, so the next leader ignores acks beyond its position, and delivers again. */
        boolean isRestored;

        /** Until when each message must not come again. */
        final Map<Long, Long> leases = new TreeMap<>();

        final Set<Long> received = new HashSet<>();
        final Set<Long> confirmed = new HashSet<>();
        final List<Long> unacknowledged = new ArrayList<>();
        long consumerSequence;
        long lastNew;
        long pausedUntilNanos;
        long term;

        Client(String name, ConsumerConfig config, long start) {
            this.name = name;
            this.config = config;
            this.start = start;
            owedFrom = start;
            filter = SubjectFilter.of(config.getFilterSubjectsList());
        }

        boolean matches(StreamLog.Stored message) {
            return filter.matches(ByteString.copyFromUtf8(message.subject()));
        }

        boolean hasAcks() {
            return config.getAckPolicy() != AckPolicy.ACK_NONE;
        }
    }

    JetStreamSimulation(long seed) {
        random = new SplittableRandom(seed);
        isOnFollower = seed % 2 == 0;
        log = new StreamLog(random.split());
        retention = pick(List.of(Retention.LIMITS, Retention.LIMITS, Retention.INTEREST, Retention.WORKQUEUE));
        leader = new JetStreamLeader(log, this::receive);
        StreamConfig.Builder config = StreamLog.streamConfig().setRetention(retention);
        if (retention == Retention.LIMITS) {
            config.setMaxMsgs(pick(List.of(-1, -1, 40))).setMaxMsgsPerSubject(pick(List.of(-1, -1, 1, 5)));
        }
        leader.apply(StreamLog.command(StreamCommand.newBuilder().setCreate(config)));
    }

    /** So many that the leader needs time to match them. */
    private static List<String> wildcards() {
        return IntStream.range(0, 10)
                .mapToObj(i -> i == 0 ? "*.b" : "s.c." + (char) ('p' + i) + (i < 8 ? ".*" : ""))
                .toList();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    RecordedLog run() {
        for (int step = 0; step < STEPS; step++) {
            log.nowNanos += random.nextInt(20) == 0 ? random.nextLong(2 * ACK_WAIT_NANOS) : random.nextLong(1_000_000);
            switch (random.nextInt(24)) {
                case 0, 1 -> publish();
                case 2 -> changeConsumers();
                case 3 -> deleteMessages();
                case 4, 5, 6 -> withClient(this::pull);
                case 7, 8, 9 -> withClient(this::answer);
                case 10, 11, 12, 13 -> report();
                case 14 -> failOverSometimes();
                case 23 -> restoreSometimes();
                case 15 -> withClient(this::changeFilterSometimes);
                case 16 -> withClient(this::pauseOrResetSometimes);
                default -> work();
            }
        }
        finish();
        return log.recorded;
    }

    private void work() {
        int store = random.nextInt(8);
        leader.isCold = store == 0;
        leader.fetchedSequences = store == 1 || store == 2 ? store - 1 : Integer.MAX_VALUE;
        leader.hasTimeToMatch = random.nextBoolean();
        for (int i = random.nextInt(1, 6); i > 0; i--) {
            switch (random.nextInt(4)) {
                case 0 -> leader.takeEntry();
                case 1 -> leader.runOtherThread();
                case 2 -> leader.fireTimers();
                default -> leader.takeTurn();
            }
        }
    }

    private void publish() {
        int count = random.nextInt(30) == 0 ? 300 : random.nextInt(1, 8);
        leader.follow(log.publish(
                IntStream.range(0, count).mapToObj(i -> pick(SUBJECTS)).toList()));
    }

    private void deleteMessages() {
        if (log.published.isEmpty()) {
            return;
        }
        long sequence = random.nextLong(1, log.published.lastKey() + 1);
        if (random.nextInt(6) > 0) {
            deleted.add(sequence);
            leader.apply(StreamLog.command(StreamCommand.newBuilder().setDeleteMessage(sequence)));
        } else {
            String filter = pick(List.of("", "s.a"));
            long below = random.nextBoolean() ? sequence : 0;
            log.published.forEach((each, message) -> {
                if ((below == 0 || each < below) && (filter.isEmpty() || filter.equals(message.subject()))) {
                    deleted.add(each);
                }
            });
            leader.apply(StreamLog.command(StreamCommand.newBuilder()
                    .setPurge(PurgeProto.newBuilder().setFilter(filter).setSequence(below))));
        }
    }

    private void changeConsumers() {
        if (clients.size() > 2 && random.nextBoolean()) {
            Client gone = pick(List.copyOf(clients.values()));
            leader.apply(StreamLog.delete(gone.name));
            leader.takeEffects();
            clients.remove(gone.name);
            return;
        }
        String name = "c" + ++consumersCreated;
        ConsumerConfig.Builder config = ConsumerConfig.newBuilder()
                .setDurableName(name)
                .addAllFilterSubjects(pick(FILTERS))
                .setAckPolicy(
                        retention == Retention.WORKQUEUE
                                ? AckPolicy.ACK_EXPLICIT
                                : pick(List.of(AckPolicy.ACK_EXPLICIT, AckPolicy.ACK_ALL, AckPolicy.ACK_NONE)))
                .setAckWaitNanos(ACK_WAIT_NANOS)
                .setMaxAckPending(pick(List.of(-1, 3, 100)))
                .setDeliverSubject(random.nextInt(3) == 0 ? "push." + name : "");
        if (retention == Retention.LIMITS) {
            config.setDeliverPolicy(pick(List.of(
                    DeliverPolicy.DELIVER_ALL,
                    DeliverPolicy.DELIVER_NEW,
                    DeliverPolicy.DELIVER_LAST,
                    DeliverPolicy.DELIVER_LAST_PER_SUBJECT)));
        }
        if (config.getDeliverSubject().isEmpty() && random.nextBoolean()) {
            config.addPriorityGroups("g")
                    .setPriorityPolicyValue(random.nextInt(1, 4))
                    .setPriorityTimeoutNanos(ACK_WAIT_NANOS / 8);
        }
        StreamContent content = log.content();
        long start = config.getDeliverPolicy() == DeliverPolicy.DELIVER_ALL ? 1 : content.last() + 1;
        Client client = new Client(name, config.build(), start);
        if (leader.apply(StreamLog.put(name, config)).getConsumer().getCreated()) {
            clients.put(name, client);
            // Retention has removed these for other consumers.
            log.published.keySet().stream()
                    .filter(sequence -> !content.contains(sequence))
                    .forEach(client.confirmed::add);
        }
    }

    private void changeFilterSometimes(Client client) {
        if (random.nextBoolean() && report == null) {
            pull(client);
            leader.runUntilIdle();
            beginReport().accept(true);
        }
        ConsumerConfig.Builder config =
                client.config.toBuilder().clearFilterSubjects().addAllFilterSubjects(pick(FILTERS));
        if (random.nextInt(3) == 0
                && !leader.apply(StreamLog.put(client.name, config))
                        .getConsumer()
                        .hasError()) {
            leader.takeEffects();
            client.config = config.build();
            client.filter = SubjectFilter.of(config.getFilterSubjectsList());
            client.owedFrom = log.content().last() + 1;
            client.hasUnknownDeliveries |= !client.unreported.isEmpty();
        }
    }

    private void pauseOrResetSometimes(Client client) {
        int choice = random.nextInt(4);
        if (choice == 0) {
            client.pausedUntilNanos = random.nextBoolean() ? 0 : log.nowNanos + random.nextLong(ACK_WAIT_NANOS);
            leader.apply(StreamLog.pause(client.name, client.pausedUntilNanos));
            leader.takeEffects();
        } else if (choice == 1
                && retention == Retention.LIMITS
                && client.config.getDeliverPolicy() == DeliverPolicy.DELIVER_ALL) {
            // The uncommitted acks of the former client are still sent to the next leader.
            Client successor = new Client(
                    client.name, client.config, random.nextLong(1, log.content().last() + 2));
            successor.pausedUntilNanos = client.pausedUntilNanos;
            successor.isReset = true;
            client.isReset = true;
            leader.apply(StreamLog.reset(client.name, successor.start));
            leader.takeEffects();
            clients.put(client.name, successor);
        }
    }

    private void withClient(Consumer<Client> action) {
        if (!clients.isEmpty()) {
            action.accept(pick(List.copyOf(clients.values())));
        }
    }

    private void pull(Client client) {
        PullRequest.Builder pull = PullRequest.newBuilder()
                .setInbox(ByteString.copyFromUtf8("inbox." + random.nextInt(3)))
                .setBatch(pick(List.of(1, 5, 500)))
                .setMaxBytes(pick(List.of(0, 0, 0, 200)))
                .setNoWait(random.nextInt(4) == 0)
                .setGroup("g")
                .setPriority(random.nextInt(3))
                .setExpiresNanos(random.nextLong(ACK_WAIT_NANOS));
        if (client.config.getPriorityPolicy() == PriorityPolicy.PRIORITY_OVERFLOW) {
            pull.setMinPending(pick(List.of(0, 0, 4))).setMinAckPending(pick(List.of(0, 0, 2)));
        }
        leader.request(
                client.name,
                ConsumerRequest.newBuilder().setPull(pull),
                reply -> assertThat(reply.getNoResponders()).isFalse());
    }

    private void answer(Client client) {
        for (int i = random.nextInt(1, 10); i > 0 && !client.unacknowledged.isEmpty(); i--) {
            long sequence = client.unacknowledged.remove(random.nextInt(client.unacknowledged.size()));
            if (random.nextInt(5) > 0) {
                acknowledge(client, sequence);
            } else {
                client.leases.remove(sequence);
                ConsumerAck.Builder ack = ConsumerAck.newBuilder()
                        .setKind(pick(List.of(ConsumerAck.Kind.NAK, ConsumerAck.Kind.PROGRESS)))
                        .setStreamSeq(sequence)
                        .setDelayNanos(pick(List.of(0L, ACK_WAIT_NANOS)));
                leader.request(client.name, ConsumerRequest.newBuilder().addAcks(ack), reply -> {});
            }
        }
    }

    private void acknowledge(Client client, long sequence) {
        Acks acks = new Acks(client, sequence);
        uncommitted.add(acks);
        send(acks);
    }

    private void send(Acks acks) {
        leader.request(
                acks.client.name,
                ConsumerRequest.newBuilder().addAcked(acks.sequence).addAcked(0),
                reply -> {
                    uncommitted.remove(acks);
                    boolean isUnknown =
                            (acks.client.hasUnknownDeliveries || acks.client.isReset || acks.client.isRestored)
                                    && reply.getDeliveredUntil() < acks.sequence;
                    if (!reply.getNoResponders() && !isUnknown) {
                        assertThat(reply.getDeliveredUntil())
                                .as("the ack of a delivered message counts")
                                .isGreaterThanOrEqualTo(acks.sequence);
                        boolean isCumulative = acks.client.config.getAckPolicy() == AckPolicy.ACK_ALL;
                        LongStream.rangeClosed(isCumulative ? 1 : acks.sequence, acks.sequence)
                                .forEach(acks.client.confirmed::add);
                    }
                });
    }

    private void report() {
        Consumer<Boolean> inFlight = report;
        report = inFlight == null ? beginReport() : null;
        if (inFlight != null) {
            inFlight.accept(random.nextInt(8) > 0);
        }
    }

    private Consumer<Boolean> beginReport() {
        List<Runnable> covered = new ArrayList<>();
        for (Client client : clients.values()) {
            client.unreported.forEach((sequence, term) -> {
                if (term == log.term) {
                    covered.add(() -> {
                        client.unreported.remove(sequence);
                        client.reported.add(sequence);
                    });
                }
            });
        }
        return leader.beginReport().andThen(isApplied -> {
            if (isApplied) {
                covered.forEach(Runnable::run);
            }
        });
    }

    /** Replaces the stream with its backup, while leaders change. Only if the backup has the exact position of every consumer. */
    private void restoreSometimes() {
        if (report != null || random.nextInt(4) > 0) {
            work();
            return;
        }
        leader.runUntilIdle();
        beginReport().accept(true);
        var stream = requireNonNull(log.state().streams().get(StreamLog.ACCOUNT, StreamLog.STREAM));
        JetStreamMembers members = JetStreamMembers.of(log.state(), stream);
        boolean isExact = ExportedConsumers.page(stream, "").stream()
                .allMatch(consumer -> consumer.getDelivered()
                                == members.get(consumer.getName()).consumer().lastSent()
                        && consumer.getDelivered() + 1 >= clients.get(consumer.getName()).start
                        && clients.get(consumer.getName()).unreported.isEmpty());
        if (!isExact || !uncommitted.isEmpty()) {
            return;
        }
        StreamImage image = StreamImage.of(log);
        clients.values().forEach(client -> client.isRestored = true);
        leader.apply(StreamCommands.delete());
        long id = leader.apply(image.begin(0)).getStream().getStreamId();
        int election = random.nextInt(image.steps().size());
        for (LoadProto.Builder step : image.steps()) {
            if (election-- == 0) {
                log.term++;
                leader = new JetStreamLeader(log, this::receive);
            }
            assertThat(leader.apply(StreamImage.command(step.setStreamId(id)))
                            .getStream()
                            .hasError())
                    .isFalse();
        }
        leader.takeEffects();
    }

    private void failOverSometimes() {
        if (random.nextInt(3) == 0) {
            report = null;
            log.term++;
            if (random.nextInt(4) == 0) { // the new term sets the clock back
                clients.values().forEach(client -> client.leases.clear());
                long stepNanos = random.nextLong(log.nowNanos / 2);
                boolean isAnyPaused = clients.values().stream().anyMatch(client -> client.pausedUntilNanos != 0);
                log.nowNanos -= isAnyPaused ? 0 : stepNanos; // a pause would outlast the simulation
            }
            leader = new JetStreamLeader(
                    log, this::receive, Map.of("b", JetStreamLeader.reportOf(forwarded, Long.MAX_VALUE)));
            leader.route = isOnFollower ? List.of("b") : List.of();
            if (random.nextBoolean()) { // the stream changes while all consumers are deferred
                publish();
                deleteMessages();
            }
            List.copyOf(uncommitted).forEach(this::send);
            withClient(client -> client.unacknowledged.clear()); // it has died with the leader
        }
    }

    private void receive(Sent sent) {
        Client client = sent.status() == null ? clients.get(sent.consumer()) : null;
        if (client == null) {
            return;
        }
        assertThat(log.nowNanos).as("the time of %s", sent).isGreaterThanOrEqualTo(client.pausedUntilNanos);
        long sequence = sent.sequence();
        StreamLog.Stored message = log.published.get(sequence);
        assertThat(sent.subject()).isEqualTo(message.subject());
        if (!client.received.contains(sequence)) {
            checkIsSelected(client, sent, message);
        }
        if (isOnFollower) {
            forwarded.add(sent);
            checkLease(client, sent);
        }
        receivedByAny.add(sequence);
        client.unreported.put(sequence, log.term);
        assertThat(client.confirmed.contains(sequence))
                .as("%s was acknowledged and answered", sent)
                .isFalse();
        assertThat(sent.consumerSequence()).as("consumer sequence").isGreaterThan(client.consumerSequence);
        boolean isNext = sent.consumerSequence() == client.consumerSequence + 1;
        assertThat(isNext || client.term != log.term)
                .as("%s follows without a gap", sent)
                .isTrue();
        boolean isRepeated = !client.received.add(sequence);
        if (isRepeated && !client.hasUnknownDeliveries) {
            assertThat(client.hasAcks() ? sent.deliveries() > 1 : !isNext || sequence > client.lastNew)
                    .as("%s shows that it is repeated", sent)
                    .isTrue();
        }
        if (sent.deliveries() == 1) {
            assertThat(sequence > client.lastNew || client.term != log.term)
                    .as("%s is in order", sent)
                    .isTrue();
            client.lastNew = sequence;
        }
        if (leader.isUpToDate()) {
            checkAgainstStream(client, sent);
        }
        client.lastNew = client.term == log.term || sent.deliveries() == 1 ? client.lastNew : 0;
        client.consumerSequence = sent.consumerSequence();
        client.term = log.term;
        if (client.hasAcks()) {
            client.unacknowledged.add(sequence);
        }
    }

    private void checkLease(Client client, Sent sent) {
        Long until = client.leases.put(sent.sequence(), log.nowNanos + ACK_WAIT_NANOS);
        if (until != null && client.hasAcks() && !client.isReset && !client.isRestored) {
            assertThat(log.nowNanos).as("%s follows the ack wait", sent).isGreaterThanOrEqualTo(until);
        }
    }

    private void checkIsSelected(Client client, Sent sent, StreamLog.Stored message) {
        // An inferred message may be selected by the filter of that moment.
        assertThat(client.matches(message) || (client.hasUnknownDeliveries && sent.deliveries() > 1))
                .as("%s matches the filter", sent)
                .isTrue();
        if (sent.sequence() < client.start) {
            assertThat(log.published
                            .subMap(sent.sequence(), false, client.start, false)
                            .entrySet())
                    .as("the messages after %s", sent)
                    .noneMatch(later -> later.getValue().subject().equals(message.subject())
                            && log.content().contains(later.getKey()));
        }
    }

    private void checkAgainstStream(Client client, Sent sent) {
        StreamContent content = log.content();
        assertThat(content.contains(sent.sequence())).as("%s is stored", sent).isTrue();
        if (sent.deliveries() == 1 && sent.sequence() + 1 >= client.start) {
            long following = sent.sequence() < content.last()
                    ? content.count(client.filter, sent.sequence() + 1, WorkBudget.unlimited())
                    : 0;
            assertThat(sent.pending()).as("the messages after %s", sent).isEqualTo(following);
        }
    }

    /** A leader that stays, and new clients that acknowledge: in the end everybody has everything, and retention has removed it. */
    private void finish() {
        failOverSometimes();
        clients.values().forEach(client -> client.unacknowledged.clear());
        leader.hasTimeToMatch = true;
        if (report != null) {
            report.accept(true);
        }
        for (int rounds = 0;
                clients.values().stream()
                        .map(client -> leader.info(client.name))
                        .anyMatch(info -> info.getNumPending() + info.getNumAckPending() > 0);
                rounds++) {
            assertThat(rounds).as("rounds of acks").isLessThan(2_000);
            log.nowNanos += ACK_WAIT_NANOS / 4;
            for (Client client : clients.values()) {
                pull(client);
                leader.runUntilIdle();
                List<Long> all = List.copyOf(client.unacknowledged);
                client.unacknowledged.clear();
                all.forEach(sequence -> acknowledge(client, sequence));
            }
            leader.beginReport().accept(true);
        }
        leader.beginReport().accept(true);
        leader.runUntilIdle();
        log.published.forEach(this::checkOutcome);
    }

    private void checkOutcome(long sequence, StreamLog.Stored message) {
        boolean isStored = log.content().contains(sequence);
        boolean isOwed = retention == Retention.LIMITS ? isStored : !deleted.contains(sequence);
        boolean isWanted = false;
        for (Client client : clients.values()) {
            if (isStored && client.hasAcks() && !client.isReset && client.reported.contains(sequence)) {
                assertThat(client.confirmed).as("the acks of %s", client.name).contains(sequence);
            }
            if (client.matches(message) && sequence >= client.owedFrom) {
                isWanted = true;
                boolean isDone = client.received.contains(sequence)
                        || client.confirmed.contains(sequence)
                        || (retention == Retention.WORKQUEUE && receivedByAny.contains(sequence));
                assertThat(isDone || !isOwed)
                        .as("%s has received %d", client.name, sequence)
                        .isTrue();
            }
        }
        if (retention == Retention.WORKQUEUE && isOwed && !isStored) {
            assertThat(receivedByAny)
                    .as("the messages that were taken from the queue")
                    .contains(sequence);
        }
        if (retention == Retention.INTEREST || (retention == Retention.WORKQUEUE && isWanted)) {
            assertThat(isStored).as("%d is still stored", sequence).isFalse();
        }
    }
}

package io.stanchion.raftsm.delivery.jetstream;

import static java.util.Objects.requireNonNull;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.ForwardedReport;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.ConsumerIsolation;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.LetterReferences;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.StreamChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The JetStream members of all consumers, for one term. It finds them by name for the requests of clients, and passes on what the log has
 * applied. It may be used when the {@link Dispatchers} have begun. Owned by the leader's thread.
 */
public final class JetStreamConsumers {
    private static final ConsumerReply NO_RESPONDERS =
            ConsumerReply.newBuilder().setNoResponders(true).build();

    /** A page of a list ends after this many bytes of configurations. */
    private static final int PAGE_BYTES_MAX = 512 * 1024;

    /** A page also ends when it has restored this many pending ranges of deferred consumers. */
    private static final int PAGE_RANGES_MAX = 32_768;

    private final Dispatchers dispatchers;
    private final ConsumerIsolation isolation;
    private final long term;
    private final LongSupplier logNanos;
    private final JetStreamSink sink;
    private final Map<Long, JetStreamConsumer> byId = new HashMap<>();
    /** The members that have left {@link #byId} after an exception. They keep their names. */
    private final Map<Long, Suspended> suspended = new HashMap<>();

    /** The IDs of each stream's members by name, deferred ones too. Both maps have the same values, and none is empty. */
    private final Map<StreamName, NavigableMap<String, Long>> byStream = new HashMap<>();

    private final Map<Long, NavigableMap<String, Long>> byChannel = new HashMap<>();

    /** With the keys of {@link #byChannel}. */
    private final Map<Long, StreamChangeFanOut> followers = new HashMap<>();

    /** The IDs of the direct consumers, which no list shows. */
    private final Set<Long> unlisted = new HashSet<>();

    private final MatchListCache lists;
    private final DeferredConsumers deferred;
    /** By node ID. */
    private Map<String, ForwardedReport> forwarded = Map.of();

    private long doubtSinceNanos;
    private long begunNanos;

    private record Suspended(long channelId, JetStreamMemberState state) {}

    private record StreamName(String account, String name) {}

    /** @param logNanos the log's clock */
    public JetStreamConsumers(
            Dispatchers dispatchers, long term, LongSupplier logNanos, JetStreamSink sink, ScanMemory memory) {
        this.lists = new MatchListCache(memory);
        this.dispatchers = dispatchers;
        this.isolation = dispatchers.isolation();
        this.term = term;
        this.logNanos = logNanos;
        this.sink = sink;
        deferred = new DeferredConsumers(
                dispatchers,
                sink,
                (consumer, state) -> join(consumer, state, () -> start(newConsumer(consumer, state, false))));
    }

    // Effects of applied entries

    /**
     * @param earlierLeaderNanos when an earlier leader was last known to be active
     * @param ofNodes the deliveries of earlier leaders that the nodes have passed on
     */
    public void begin(long earlierLeaderNanos, Map<String, ForwardedReport> ofNodes) {
        doubtSinceNanos = earlierLeaderNanos - PendingMessages.IN_FLIGHT_NANOS;
        begunNanos = logNanos.getAsLong();
        forwarded = Map.copyOf(ofNodes);
    }

    /** @param isCreated whether the consumer is new, and not only new to this leader. If its name is in use, it results from a reset or a conversion */
    public void onMember(ConsumerState consumer, JetStreamMemberState state, boolean isCreated) {
        Long named = of(state.account(), state.stream()).get(state.record().getName());
        boolean isSuccessor = named != null && named != state.id();
        if (find(named) == null && isSuccessor) {
            onMemberLeft(
                    requireNonNull(named),
                    true); // a successor begins with the state of the log, so it ends a suspension
        }
        join(consumer, state, () -> put(consumer, state, isCreated));
        JetStreamConsumer orphan = isSuccessor ? byId.remove(named) : null;
        if (orphan != null) { // its successor has failed before replacing it
            isolation.leave(orphan.member().id(), orphan::close);
        }
    }

    private void join(ConsumerState consumer, JetStreamMemberState state, Runnable work) {
        if (!isolation.join(consumer, List.of(state.id()), work)) {
            register(consumer.channelId(), state);
            suspended.put(state.id(), new Suspended(consumer.channelId(), state.withoutPending()));
        }
    }

    /** See {@link ConsumerIsolation.Listener#release}. */
    public void release(long member) {
        JetStreamConsumer demand = byId.remove(member);
        try {
            if (demand != null) {
                suspended.putIfAbsent(member, new Suspended(demand.member().channelId(), demand.state()));
                demand.onSuspended();
            }
        } finally {
            sink.cancel(member);
        }
    }

    /** The reply to acks after the report that should have had them. The report lacks a consumer that was suspended meanwhile. */
    public ConsumerReply confirm(String account, ConsumerRequest acks, ConsumerReply reply) {
        Long member = of(account, acks.getStream()).get(acks.getConsumer());
        return member != null && isolation.isSuspended(member) ? NO_RESPONDERS : reply;
    }

    private void put(ConsumerState consumer, JetStreamMemberState state, boolean isCreated) {
        JetStreamConsumer known = find(state.id());
        if (known != null) {
            known.configure(state);
            return;
        }
        JetStreamConsumer former =
                find(of(state.account(), state.stream()).get(state.record().getName()));
        if (former != null && former.member().isShared()) {
            replace(former, consumer, state);
            return;
        }
        register(consumer.channelId(), state);
        if (!isCreated && deferred.tryAdd(consumer, state)) {
            return;
        }
        JetStreamConsumer added = newConsumer(consumer, state, isCreated);
        if (former != null) {
            // Acks that the former consumer has deferred find no consumer, because the new one is not started.
            byId.remove(former.state().id());
            unlisted.remove(former.state().id());
            added.replace(former);
        }
        start(added);
    }

    /** A durable has become an ordinary consumer. The successor comes from the log, so it gets the acks that only this leader knows. */
    private void replace(JetStreamConsumer former, ConsumerState consumer, JetStreamMemberState state) {
        SequenceRanges settled = former.member().settled();
        onMemberLeft(former.member().id(), true);
        register(consumer.channelId(), state);
        JetStreamConsumer successor = newConsumer(consumer, state, false);
        byId.put(state.id(), successor);
        successor.start(Long.MAX_VALUE, begunNanos, Map.of()); // no delivery was lost
        if (settled.ranges() > 0) {
            successor.acknowledge(settled, List.of());
        }
        successor.member().markUrgent();
    }

    private void register(long channelId, JetStreamMemberState state) {
        NavigableMap<String, Long> ofStream = byChannel.computeIfAbsent(channelId, id -> new TreeMap<>());
        if (ofStream.isEmpty()) {
            followers.put(channelId, new StreamChangeFanOut(sink, isolation, state.streamVersion()));
            byStream.put(new StreamName(state.account(), state.stream()), ofStream);
        }
        ofStream.put(state.record().getName(), state.id());
        if (state.config().getDirect()) {
            unlisted.add(state.id());
        }
    }

    private void unregister(long channelId, JetStreamMemberState state) {
        NavigableMap<String, Long> ofStream = requireNonNull(byChannel.get(channelId));
        ofStream.remove(state.record().getName());
        unlisted.remove(state.id());
        if (ofStream.isEmpty()) {
            byChannel.remove(channelId);
            followers.remove(channelId);
            byStream.remove(new StreamName(state.account(), state.stream()));
        }
    }

    private JetStreamConsumer newConsumer(ConsumerState consumer, JetStreamMemberState state, boolean isCreated) {
        PullMember member = new PullMember(dispatchers, consumer, state);
        StreamChangeFanOut ofChannel = requireNonNull(followers.get(consumer.channelId()));
        StreamChangeFanOut.Bounds bounds = ofChannel.bounds(); // a deferred consumer may know older ones
        dispatchers.moveChannelBounds(consumer.channelId(), bounds.first(), bounds.last());
        return new JetStreamConsumer(member, state, isCreated, ofChannel, lists, term, logNanos, sink);
    }

    private void start(JetStreamConsumer demand) {
        byId.put(demand.state().id(), demand);
        demand.start(doubtSinceNanos, begunNanos, forwarded);
    }

    /** @param isMoved whether another member replaces it. Then its pulls end with a status after which clients pull again */
    public void onMemberLeft(long member, boolean isMoved) {
        isolation.leave(member, () -> remove(member, isMoved));
        Suspended gone = suspended.remove(member);
        if (gone != null) {
            unregister(gone.channelId, gone.state);
        }
    }

    private void remove(long member, boolean isMoved) {
        DeferredConsumers.Deferred waiting = deferred.remove(member);
        if (waiting != null) {
            unregister(waiting.consumer().channelId(), waiting.member());
            return;
        }
        JetStreamConsumer gone = byId.remove(member);
        if (gone == null) {
            return;
        }
        unregister(gone.member().channelId(), gone.state());
        if (isMoved) {
            gone.endRequests();
        }
        gone.close();
    }

    /** Does nothing for a durable of NATS Streaming, whose member has another ID. */
    public void onResent(long consumer, long index, List<Long> sequences, LetterReferences letters) {
        JetStreamConsumer demand = find(consumer);
        if (demand != null) {
            demand.onResent(index, sequences, letters);
        }
    }

    /** Subscribers of NATS Streaming learn of the change through an effect of their own. */
    public void onStreamChanged(StreamChange change) {
        StreamChangeFanOut ofChannel = followers.get(change.channelId());
        if (ofChannel == null) {
            return;
        }
        deferred.onStreamChanged(change.channelId());
        List<MatchCursor> concerned = ofChannel.onChange(change);
        dispatchers.moveChannelBounds(change.channelId(), change.first(), change.last());
        concerned.forEach(cursor -> isolation.run(cursor.member().id(), cursor.member()::dispatch));
    }

    /** Empty unless the member has started. */
    public String nameOf(long member) {
        JetStreamConsumer demand = byId.get(member);
        return demand == null ? "" : demand.state().record().getName();
    }

    /** Null if the member is gone. */
    public @Nullable BudgetOwner ownerOf(long member) {
        JetStreamConsumer demand = byId.get(member);
        return demand == null ? null : demand.member().owner();
    }

    /** The member must have started. */
    public long channelOf(long member) {
        return requireNonNull(byId.get(member)).member().channelId();
    }

    // Calls that the sink was asked for

    /** Lets a member send its next messages. */
    public void serve(long member) {
        withMember(member, JetStreamConsumer::serve);
    }

    /** @param deliveredUntil the last message that the closed buffer has delivered; 0 for none */
    public void onBufferEnded(long member, JetStreamSink.BufferHandle buffer, long deliveredUntil) {
        withMember(member, demand -> demand.onBufferEnded(buffer, deliveredUntil));
    }

    /**
     * A large message waits for its data, or has waited until now. This call sends nothing.
     *
     * @param hasStalled whether object storage has held the message up. The client may have given up its pull, so a timeout is no failure
     */
    public void restartAckWait(long member, long sequence, boolean hasStalled) {
        withMember(member, demand -> demand.restartAckWait(sequence, hasStalled));
    }

    public void onTimer(long member) {
        withMember(member, JetStreamConsumer::onTimer);
    }

    public void onSubscribersChanged(long member) {
        withMember(member, JetStreamConsumer::onSubscribersChanged);
    }

    private void withMember(long member, Consumer<JetStreamConsumer> work) {
        JetStreamConsumer demand = byId.get(member);
        if (demand != null) {
            isolation.run(member, () -> work.accept(demand));
        }
    }

    // Clients

    /**
     * Handles what the clients of a gateway have sent.
     *
     * @param onReply called once: at the end of a pull, after a recall that acks wait for, or at once. The reply to acks must wait until the next report is in the log
     */
    public void onRequest(String account, ConsumerRequest request, Consumer<ConsumerReply> onReply) {
        JetStreamConsumer demand = find(of(account, request.getStream()).get(request.getConsumer()));
        if (demand == null || !isolation.run(demand.member().id(), () -> answer(demand, account, request, onReply))) {
            onReply.accept(NO_RESPONDERS);
        }
    }

    private void answer(
            JetStreamConsumer demand, String account, ConsumerRequest request, Consumer<ConsumerReply> onReply) {
        boolean hasAcks = request.getAckedCount() > 0 || request.getAcksCount() > 0;
        if (hasAcks
                && !(demand.hasAcks()
                        && !demand.hasFlowControlAcks()
                        && demand.mayBeUsedBy(request.getRestrictedUser()))) {
            onReply.accept(NO_RESPONDERS);
            return;
        } else if (request.hasPull()) {
            demand.pull(
                    request.getPull(),
                    request.getRestrictedUser(),
                    () -> onReply.accept(ConsumerReply.getDefaultInstance()));
            return;
        }
        long until = 0;
        if (hasAcks && SequenceRanges.checkPairs(request.getAckedList()).isEmpty()) {
            SequenceRanges acked = SequenceRanges.fromPairs(request.getAckedList());
            demand.onBufferReport(request.getPrefetch(), request.getDeliveredUntil());
            long last = Acknowledgements.lastOf(acked, request.getAcksList());
            if (demand.tryDeferAcks(last, () -> onRequest(account, request, onReply))) {
                return;
            }
            until = demand.acknowledge(acked, request.getAcksList());
        }
        if (!request.getFlowControl().isEmpty()) {
            demand.onFlowControl(request.getFlowControl(), request.getFlowControlAcked());
        }
        onReply.accept(ConsumerReply.newBuilder().setDeliveredUntil(until).build());
    }

    /** Ends all waiting pulls, because this node stops and no other has taken over. */
    public void onShutdown() {
        byId.keySet().forEach(member -> withMember(member, JetStreamConsumer::onShutdown));
    }

    /** Answers a query for one consumer, or for a page of consumers. A stream that does not exist has no consumers. */
    public void query(String account, Query query, BooleanSupplier isAwaited, Consumer<QueryReply> onReply) {
        if (!query.hasConsumerInfo()) {
            list(account, query, isAwaited, onReply);
            return;
        }
        Long member = of(account, query.getStream()).get(query.getConsumerInfo().getName());
        JetStreamConsumer demand = find(member);
        if (demand == null || !isolation.run(demand.member().id(), () -> describe(demand, query, isAwaited, onReply))) {
            onReply.accept(
                    failure(member == null ? JetStreamError.CONSUMER_NOT_FOUND : JetStreamError.CONSUMER_SUSPENDED));
        }
    }

    private void describe(
            JetStreamConsumer demand, Query whole, BooleanSupplier isAwaited, Consumer<QueryReply> onReply) {
        ConsumerQuery query = whole.getConsumerInfo();
        if (!query.getUnpinGroup().isEmpty() && !demand.tryUnpin(query.getUnpinGroup())) {
            onReply.accept(failure(JetStreamError.UNKNOWN_PRIORITY_GROUP));
            return;
        }
        QueryReply.Builder reply =
                QueryReply.newBuilder().setSettled(query.getSequence() > 0 && demand.isSettled(query.getSequence()));
        demand.query(
                whole,
                isAwaited,
                info -> onReply.accept(reply.addConsumers(info).build()),
                () -> repeat(demand, whole, isAwaited, onReply));
    }

    /** The consumer has ended before its count was known. The query finds its successor, or fails. Not at once, because a successor starts later. */
    private void repeat(JetStreamConsumer ended, Query query, BooleanSupplier isAwaited, Consumer<QueryReply> onReply) {
        String account = ended.state().account();
        sink.afterScans(ended.member().owner(), () -> {
            if (isAwaited.getAsBoolean()) {
                query(account, query, isAwaited, onReply);
            }
        });
    }

    private static QueryReply failure(JetStreamError error) {
        return QueryReply.newBuilder().setError(error.toProto()).build();
    }

    private void list(String account, Query query, BooleanSupplier isAwaited, Consumer<QueryReply> onReply) {
        NavigableMap<String, Long> ofStream = of(account, query.getStream());
        ListQuery list = query.getConsumers();
        long hidden = unlisted.isEmpty()
                ? 0
                : ofStream.values().stream().filter(unlisted::contains).count();
        QueryReply.Builder reply = QueryReply.newBuilder().setTotal(ofStream.size() - hidden);
        List<JetStreamMemberState> page = new ArrayList<>();
        long bytes = 0;
        int ranges = 0;
        Iterator<Map.Entry<String, Long>> rest = ofStream.entrySet().stream()
                .filter(entry -> !unlisted.contains(entry.getValue()))
                .skip(Integer.toUnsignedLong(list.getOffset()))
                .iterator();
        for (int i = 0;
                rest.hasNext() && i < list.getLimit() && bytes < PAGE_BYTES_MAX && ranges < PAGE_RANGES_MAX;
                i++) {
            Map.Entry<String, Long> next = rest.next();
            if (list.getNamesOnly()) {
                reply.addNames(next.getKey());
            } else if (list.getPassive()) {
                bytes += observe(next.getValue(), reply);
            } else {
                ranges += deferred.restoreMember(next.getValue());
                JetStreamConsumer demand = byId.get(next.getValue());
                JetStreamMemberState state =
                        demand == null ? requireNonNull(suspended.get(next.getValue())).state : demand.state();
                page.add(state);
                bytes += state.config().getSerializedSize();
            }
        }
        if (page.isEmpty()) {
            onReply.accept(reply.build());
        } else {
            collect(page, query, isAwaited, reply, onReply);
        }
    }

    /** Returns the size of the configuration that it has added. */
    private int observe(long member, QueryReply.Builder reply) {
        JetStreamConsumer demand = byId.get(member);
        Suspended failed = suspended.get(member);
        if (failed != null) {
            reply.addConsumers(withoutProgress(failed.state));
            return failed.state.config().getSerializedSize();
        } else if (demand == null) {
            reply.setDeferred(reply.getDeferred() + 1);
            return 0;
        }
        isolation.run(member, () -> reply.addConsumers(demand.observe()));
        return demand.state().config().getSerializedSize();
    }

    private void collect(
            List<JetStreamMemberState> page,
            Query query,
            BooleanSupplier isAwaited,
            QueryReply.Builder reply,
            Consumer<QueryReply> onReply) {
        TreeMap<String, ConsumerInfo> infos = new TreeMap<>();
        Consumer<ConsumerInfo> onInfo = info -> {
            if (infos.put(info.getName(), info) == null && infos.size() == page.size()) {
                onReply.accept(reply.addAllConsumers(infos.values()).build());
            }
        };
        page.forEach(state -> describeListed(state, query, isAwaited, onInfo));
    }

    /** If the consumer is reset before its count is known, its successor answers. */
    private void describeListed(
            JetStreamMemberState state, Query query, BooleanSupplier isAwaited, Consumer<ConsumerInfo> onInfo) {
        JetStreamConsumer demand =
                find(of(state.account(), query.getStream()).get(state.record().getName()));
        if (demand == null) {
            onInfo.accept(withoutProgress(state));
            return;
        }
        Runnable onEnded =
                () -> sink.afterScans(demand.member().owner(), () -> describeListed(state, query, isAwaited, onInfo));
        if (!isolation.run(demand.member().id(), () -> demand.query(query, isAwaited, onInfo, onEnded))) {
            onInfo.accept(withoutProgress(state));
        }
    }

    /** A consumer that is suspended, or ends meanwhile, must not fail the list of the others. */
    private static ConsumerInfo withoutProgress(JetStreamMemberState state) {
        return ConsumerInfo.newBuilder()
                .setStream(state.stream())
                .setName(state.record().getName())
                .setCreatedNanos(state.record().getCreatedNanos())
                .setConfig(state.config())
                .build();
    }

    private NavigableMap<String, Long> of(String account, String stream) {
        return byStream.getOrDefault(new StreamName(account, stream), Collections.emptyNavigableMap());
    }

    /** Restores the member if it is deferred. Null if it is suspended. */
    private @Nullable JetStreamConsumer find(@Nullable Long member) {
        if (member == null) {
            return null;
        }
        deferred.restoreMember(member);
        return isolation.isSuspended(member) ? null : byId.get(member);
    }
}

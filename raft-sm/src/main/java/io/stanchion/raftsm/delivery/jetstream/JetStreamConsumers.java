package io.stanchion.raftsm.delivery.jetstream;

import static java.util.Objects.requireNonNull;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.raftsm.budget.BudgetOwner;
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
    private final long term;
    private final LongSupplier logNanos;
    private final JetStreamSink sink;
    private final Map<Long, JetStreamConsumer> byId = new HashMap<>();

    /** The IDs of each stream's members by name, deferred ones too. Both maps have the same values, and none is empty. */
    private final Map<StreamName, NavigableMap<String, Long>> byStream = new HashMap<>();

    private final Map<Long, NavigableMap<String, Long>> byChannel = new HashMap<>();

    /** With the keys of {@link #byChannel}. */
    private final Map<Long, StreamChangeFanOut> followers = new HashMap<>();

    /** The IDs of the direct consumers, which no list shows. */
    private final Set<Long> unlisted = new HashSet<>();

    private final MatchListCache lists = new MatchListCache();
    private final DeferredConsumers deferred;
    private long deliveredUntilNanos;

    private record StreamName(String account, String name) {}

    /** @param logNanos the log's clock */
    public JetStreamConsumers(Dispatchers dispatchers, long term, LongSupplier logNanos, JetStreamSink sink) {
        this.dispatchers = dispatchers;
        this.term = term;
        this.logNanos = logNanos;
        this.sink = sink;
        deferred = new DeferredConsumers(
                dispatchers, sink, (consumer, state) -> start(newConsumer(consumer, state, false)));
    }

    // Effects of applied entries

    /** @param earlierLeaderNanos when an earlier leader was last known to be active */
    public void begin(long earlierLeaderNanos) {
        deliveredUntilNanos = earlierLeaderNanos;
    }

    /** @param isCreated whether the consumer is new, and not only new to this leader. If its name is in use, it results from a reset or a conversion */
    public void onMember(ConsumerState consumer, JetStreamMemberState state, boolean isCreated) {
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
        } else if (isCreated) {
            added.announceCreation();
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
        new ConsumerAdvisories(sink, state).publish(Advisory.Kind.CONSUMER_CREATED);
        successor.start(logNanos.getAsLong() + PendingMessages.IN_FLIGHT_NANOS); // no delivery was lost
        if (settled.ranges() > 0) {
            successor.acknowledge(settled, List.of());
        }
        successor.member().markUrgent();
    }

    private void register(long channelId, JetStreamMemberState state) {
        NavigableMap<String, Long> ofStream = byChannel.computeIfAbsent(channelId, id -> new TreeMap<>());
        if (ofStream.isEmpty()) {
            followers.put(channelId, new StreamChangeFanOut(sink, state.streamVersion()));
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
        PullMember member = new PullMember(dispatchers, consumer, state.id(), state.pending());
        StreamChangeFanOut ofChannel = requireNonNull(followers.get(consumer.channelId()));
        StreamChangeFanOut.Bounds bounds = ofChannel.bounds(); // a deferred consumer may know older ones
        dispatchers.moveChannelBounds(consumer.channelId(), bounds.first(), bounds.last());
        return new JetStreamConsumer(member, state, isCreated, ofChannel, lists, term, logNanos, sink);
    }

    private void start(JetStreamConsumer demand) {
        byId.put(demand.state().id(), demand);
        demand.start(deliveredUntilNanos);
    }

    /** @param isMoved whether another member replaces it. Then its pulls end with a status after which clients pull again */
    public void onMemberLeft(long member, boolean isMoved) {
        DeferredConsumers.Deferred waiting = deferred.remove(member);
        if (waiting != null) {
            unregister(waiting.consumer().channelId(), waiting.member());
            new ConsumerAdvisories(sink, waiting.member()).publish(Advisory.Kind.CONSUMER_DELETED);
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
        new ConsumerAdvisories(sink, gone.state()).publish(Advisory.Kind.CONSUMER_DELETED);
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
        concerned.forEach(cursor -> cursor.member().dispatch());
    }

    /** Null if the member is gone. */
    public @Nullable BudgetOwner ownerOf(long member) {
        JetStreamConsumer demand = byId.get(member);
        return demand == null ? null : demand.member().owner();
    }

    // Calls that the sink was asked for

    /** Lets a member send its next messages. */
    public void serve(long member) {
        JetStreamConsumer demand = byId.get(member);
        if (demand != null) {
            demand.serve();
        }
    }

    /** @param deliveredUntil the last message that the closed buffer has delivered; 0 for none */
    public void onBufferEnded(long member, JetStreamSink.BufferHandle buffer, long deliveredUntil) {
        JetStreamConsumer demand = byId.get(member);
        if (demand != null) {
            demand.onBufferEnded(buffer, deliveredUntil);
        }
    }

    /**
     * A large message waits for its data, or has waited until now. This call sends nothing.
     *
     * @param hasStalled whether object storage has held the message up. The client may have given up its pull, so a timeout is no failure
     */
    public void restartAckWait(long member, long sequence, boolean hasStalled) {
        JetStreamConsumer demand = byId.get(member);
        if (demand != null) {
            demand.restartAckWait(sequence, hasStalled);
        }
    }

    public void onTimer(long member) {
        JetStreamConsumer demand = byId.get(member);
        if (demand != null) {
            demand.onTimer();
        }
    }

    public void onSubscribersChanged(long member) {
        JetStreamConsumer demand = byId.get(member);
        if (demand != null) {
            demand.onSubscribersChanged();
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
        boolean hasAcks = request.getAckedCount() > 0 || request.getAcksCount() > 0;
        if (demand == null
                || (hasAcks
                        && !(demand.hasAcks()
                                && !demand.hasFlowControlAcks()
                                && demand.mayBeUsedBy(request.getRestrictedUser())))) {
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

    /** This node is about to pass its leadership on, after one more report. */
    public void onHandOver() {
        byId.values().forEach(JetStreamConsumer::onHandOver);
    }

    /** Ends all waiting pulls, because this node stops and no other has taken over. */
    public void onShutdown() {
        byId.values().forEach(JetStreamConsumer::onShutdown);
    }

    /** Answers a query for one consumer, or for a page of consumers. A stream that does not exist has no consumers. */
    public void query(String account, Query query, Consumer<QueryReply> onReply) {
        NavigableMap<String, Long> ofStream = of(account, query.getStream());
        if (query.hasConsumerInfo()) {
            JetStreamConsumer demand = find(ofStream.get(query.getConsumerInfo().getName()));
            String unpinned = query.getConsumerInfo().getUnpinGroup();
            if (demand == null) {
                onReply.accept(QueryReply.newBuilder()
                        .setError(JetStreamError.CONSUMER_NOT_FOUND.toProto())
                        .build());
            } else if (!unpinned.isEmpty() && !demand.tryUnpin(unpinned)) {
                onReply.accept(QueryReply.newBuilder()
                        .setError(JetStreamError.UNKNOWN_PRIORITY_GROUP.toProto())
                        .build());
            } else {
                long sequence = query.getConsumerInfo().getSequence();
                QueryReply.Builder reply =
                        QueryReply.newBuilder().setSettled(sequence > 0 && demand.isSettled(sequence));
                collect(List.of(demand), query.getConsumerInfo().getAsCreated(), reply, onReply);
            }
            return;
        }
        list(ofStream, query.getConsumers(), onReply);
    }

    private void list(NavigableMap<String, Long> ofStream, ListQuery list, Consumer<QueryReply> onReply) {
        long hidden = unlisted.isEmpty()
                ? 0
                : ofStream.values().stream().filter(unlisted::contains).count();
        QueryReply.Builder reply = QueryReply.newBuilder().setTotal(ofStream.size() - hidden);
        List<JetStreamConsumer> page = new ArrayList<>();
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
                JetStreamConsumer demand = requireNonNull(byId.get(next.getValue()));
                page.add(demand);
                bytes += demand.state().config().getSerializedSize();
            }
        }
        if (page.isEmpty()) {
            onReply.accept(reply.build());
        } else {
            collect(page, false, reply, onReply);
        }
    }

    /** Returns the size of the configuration that it has added. */
    private int observe(long member, QueryReply.Builder reply) {
        JetStreamConsumer demand = byId.get(member);
        if (demand == null) {
            reply.setDeferred(reply.getDeferred() + 1);
            return 0;
        }
        reply.addConsumers(demand.observe());
        return demand.state().config().getSerializedSize();
    }

    private static void collect(
            List<JetStreamConsumer> page, boolean isAsCreated, QueryReply.Builder reply, Consumer<QueryReply> onReply) {
        TreeMap<String, ConsumerInfo> infos = new TreeMap<>();
        for (JetStreamConsumer demand : page) {
            demand.query(isAsCreated, info -> {
                infos.put(info.getName(), info);
                if (infos.size() == page.size()) {
                    onReply.accept(reply.addAllConsumers(infos.values()).build());
                }
            });
        }
    }

    private NavigableMap<String, Long> of(String account, String stream) {
        return byStream.getOrDefault(new StreamName(account, stream), Collections.emptyNavigableMap());
    }

    /** Restores the member if it is deferred. */
    private @Nullable JetStreamConsumer find(@Nullable Long member) {
        if (member == null) {
            return null;
        }
        deferred.restoreMember(member);
        return byId.get(member);
    }
}

package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.NumberedReply;
import io.stanchion.proto.jetstream.NumberedRequest;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.raftsm.store.WaitingReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's end of the calls. It takes requests from the moment at which this node has applied all entries of earlier terms. Requests
 * that a term leaves unanswered are not failed here: their gateways notice the change of leader. Thread-safe.
 */
public final class LeaderCallServer implements AutoCloseable {
    private final LeaderCallContext context;
    private final StanAckReceiver stan;
    private final LeaderCallForwarder ownGateway;
    private final OpenQueries open;
    private final LeaderQueryScheduler reads;
    private final FollowerApplyBarriers barriers;
    private final Map<String, ReceivedCall.Replies> repliesByGateway = new ConcurrentHashMap<>();

    /** Null if JetStream is off. */
    private volatile @Nullable LeaderRequestHandler jetStream;

    /** Null while this node does not lead, or if JetStream is off. */
    private volatile @Nullable ReadIndexProbes probes;

    /** @param ownGateway receives the replies to this node's requests */
    LeaderCallServer(LeaderCallContext context, StanAckReceiver stan, LeaderCallForwarder ownGateway) {
        this.context = context;
        this.stan = stan;
        this.ownGateway = ownGateway;
        this.open = new OpenQueries(context);
        this.reads = new LeaderQueryScheduler(context, this::tryReadCached, this::read);
        this.barriers = new FollowerApplyBarriers(context);
        repliesByGateway.put(
                context.nodeId(),
                new ReceivedCall.Replies(
                        closing(context.nodeId(), (request, reply) -> ownGateway.onReplies(List.of(reply))),
                        account -> true,
                        number -> false));
    }

    /** Call this before {@link #onLeaderReady}. */
    public void serveJetStream(LeaderRequestHandler handler) {
        jetStream = handler;
    }

    private LeaderRequestHandler jetStream() {
        return Objects.requireNonNull(jetStream);
    }

    public void onLeaderReady(long term) {
        probes = new ReadIndexProbes(context, term);
    }

    public void onNotLeader() {
        probes = null;
        open.clear();
    }

    /** A frame of a peer, or of this node's own gateway. */
    void onFrame(String nodeId, LeaderFrame frame) {
        ReadIndexProbes leading = probes;
        if (frame.getRequestsCount() > 0) {
            onRequests(nodeId, frame, leading);
        } else if (frame.getAwaitedCount() + frame.getAbandonedCount() > 0 && leading != null) {
            onKeepAlive(nodeId, frame);
        } else if (frame.getIndexApplied() != 0) {
            barriers.onApplied(nodeId, frame.getIndexApplied());
        } else if (frame.getProbeAnswered() != 0 && leading != null) {
            leading.onAnswer(nodeId, frame.getProbeAnswered(), frame.getTerm());
        }
    }

    private void onRequests(String gateway, LeaderFrame frame, @Nullable ReadIndexProbes leading) {
        ReceivedCall.Replies replies = repliesByGateway.computeIfAbsent(gateway, this::newReplies);
        long now = context.nanos();
        List<ReceivedCall> queries = new ArrayList<>();
        for (NumberedRequest each : frame.getRequestsList()) {
            ReceivedCall call = new ReceivedCall(gateway, each.getNumber(), each.getRequest(), now, replies);
            if (call.request().hasStanAcks()) {
                onStanAcks(call);
            } else if (leading == null) {
                call.refuse();
            } else if (call.request().hasRead()) {
                queries.add(call);
            } else {
                onCall(call);
            }
        }
        if (leading != null && !queries.isEmpty()) {
            leading.confirm(gateway, frame.getTerm(), () -> queries.forEach(this::onConfirmed));
        }
    }

    private ReceivedCall.Replies newReplies(String gateway) {
        ReplyOutbox outbox = new ReplyOutbox(context, gateway);
        return new ReceivedCall.Replies(closing(gateway, outbox::add), outbox::hasRoom, outbox::hasReplyTo);
    }

    /** A reply closes its query. */
    private BiConsumer<LeaderRequest, NumberedReply> closing(
            String gateway, BiConsumer<LeaderRequest, NumberedReply> path) {
        return (request, reply) -> {
            path.accept(request, reply);
            if (request.hasRead()) {
                open.remove(new OpenQueries.Key(gateway, reply.getNumber()));
            }
        };
    }

    private void onKeepAlive(String gateway, LeaderFrame frame) {
        frame.getAbandonedList().forEach(number -> open.remove(new OpenQueries.Key(gateway, number)));
        // The reply to a query that is no longer open may wait behind other replies.
        LongPredicate isQueued =
                repliesByGateway.computeIfAbsent(gateway, this::newReplies).isQueued();
        List<Long> inProgress = new ArrayList<>();
        for (long number : frame.getAwaitedList()) {
            if (open.tryRenew(new OpenQueries.Key(gateway, number)) || isQueued.test(number)) {
                inProgress.add(number);
            }
        }
        if (gateway.equals(context.nodeId())) {
            ownGateway.onInProgress(inProgress);
        } else if (!inProgress.isEmpty()) {
            context.mesh()
                    .send(
                            gateway,
                            LeaderFrame.newBuilder()
                                    .addAllInProgress(inProgress)
                                    .build());
        }
    }

    private void onStanAcks(ReceivedCall call) {
        Runnable confirm = () -> call.reply(LeaderReply.getDefaultInstance());
        if (!stan.onAcks(call.gateway(), call.request().getStanAcks(), confirm)) {
            call.refuse();
        }
    }

    private void onCall(ReceivedCall call) {
        LeaderRequest request = call.request();
        if (request.hasBarrier()) {
            barriers.await(() -> call.reply(LeaderReply.getDefaultInstance()));
        } else if (request.hasRecalls()) {
            Runnable confirm = () -> call.reply(LeaderReply.getDefaultInstance());
            if (!jetStream()
                    .afterRecalls(request.getAccount(), request.getRecalls().getStream(), confirm)) {
                call.refuse();
            }
        } else if (!request.hasConsumer()) {
            call.reply(LeaderCallForwarder.UNAVAILABLE); // a request of a later version
        } else if (!jetStream()
                .onConsumerRequest(
                        request.getAccount(),
                        request.getConsumer(),
                        reply -> call.reply(
                                LeaderReply.newBuilder().setConsumer(reply).build()))) {
            call.refuse();
        }
    }

    private void onConfirmed(ReceivedCall call) {
        OpenQueries.Key key = call.key();
        BooleanSupplier isAwaited = () -> open.contains(key);
        LeaderRequest request = call.request();
        open.add(key, () -> {
            if (!jetStream()
                    .onQuery(
                            request.getAccount(),
                            request.getRead(),
                            isAwaited,
                            call::reply,
                            () -> reads.add(call, isAwaited))) {
                call.refuse();
            }
        });
    }

    private boolean tryReadCached(ReceivedCall call) {
        QueryReply reply = jetStream()
                .readIfCached(call.request().getAccount(), call.request().getRead());
        if (reply != null) {
            onRead(call, reply);
        }
        return reply != null;
    }

    private void read(ReceivedCall call, BooleanSupplier isInterrupted, WaitingReader.Policy fetching) {
        onRead(
                call,
                jetStream().read(call.request().getAccount(), call.request().getRead(), isInterrupted, fetching));
    }

    /** A former leader may replace its database at any time, and finds nothing meanwhile. */
    private void onRead(ReceivedCall call, QueryReply reply) {
        if (probes == null && !call.request().getRead().hasStepDown()) {
            call.refuse();
        } else {
            call.reply(reply);
        }
    }

    @Override
    public void close() {
        probes = null;
        reads.close();
    }
}

package io.stanchion.node.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.core.OnDemandPoll;
import io.stanchion.gateway.core.memory.MemoryLedger;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.limit.Limit;
import io.stanchion.memory.FairShare;
import io.stanchion.node.calls.LeaderLocator.Destination;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.NumberedReply;
import io.stanchion.proto.jetstream.NumberedRequest;
import io.stanchion.proto.jetstream.StanAcks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's end of the calls to the leader. The requests of one event loop iteration travel in one frame. Each is kept until it is
 * answered, so that it can be sent again when the leader, its term or the connection to it changes. Thread-safe.
 *
 * <p>A slow query is kept alive: this end says that its caller still waits, and the leader answers that it still has the query.
 */
public final class LeaderCallForwarder implements LeaderRpcClient {
    static final LeaderReply UNAVAILABLE =
            LeaderReply.newBuilder().setFailure(LeaderReply.Failure.UNAVAILABLE).build();

    static final LeaderReply OVERLOADED =
            LeaderReply.newBuilder().setFailure(LeaderReply.Failure.OVERLOADED).build();
    private static final LeaderReply ABANDONED =
            LeaderReply.newBuilder().setFailure(LeaderReply.Failure.ABANDONED).build();

    private static final long POLL_MILLIS = 50;

    /** While only pulls wait at the leader. They end if the connection to it changes; a new leader is reported by {@link #retry}. */
    private static final long PULLS_POLL_MILLIS = 250;

    /** For asking the callers in one round. A client can make the lookup of its reply subject slow. */
    private static final long CHECK_NANOS_MAX = 5_000_000;

    private static final int KEEP_ALIVE_NUMBERS_MAX = 16_384;

    private static final int FRAME_BYTES_MAX = 256 << 10;
    private static final FairShare USER_SHARE = new FairShare(1);
    private static final FairShare ACCOUNT_SHARE = new FairShare(2);

    private final LeaderCallContext context;
    private final Consumer<LeaderFrame> ownServer;
    private final long bytesMax;
    private final Runnable flush = this::flush;
    private final OnDemandPoll poll;
    private final OnDemandPoll pullsPoll;

    // Guarded by this.
    private final Deque<PendingCall> unsent = new ArrayDeque<>();
    private final Map<Long, PendingCall> sent = new LinkedHashMap<>();
    private final MemoryLedger taken = new MemoryLedger();
    private final LeaderLocator locator;
    private long nextNumber;
    private long keptAliveNanos;
    private @Nullable Destination destination;

    /** Requests that the destination has refused. They are sent again before all that wait. */
    private final Deque<PendingCall> refused = new ArrayDeque<>();

    /** The requests that {@link #mustWait}. They are older than the unsent ones. */
    private final Deque<PendingCall> held = new ArrayDeque<>();

    /** Only one thread sends, so that the frames stay in order. */
    private boolean isFlushing;

    private boolean isClosed;

    private record Outgoing(String nodeId, LeaderFrame frame) {}

    /** @param ownServer receives the frames while this node leads */
    LeaderCallForwarder(LeaderCallContext context, Consumer<LeaderFrame> ownServer, long bytesMax, long firstNumber) {
        this.context = context;
        this.locator = new LeaderLocator(context);
        this.ownServer = ownServer;
        this.bytesMax = bytesMax;
        this.nextNumber = firstNumber;
        this.keptAliveNanos = context.nanos();
        this.poll = new OnDemandPoll(context.timers(), POLL_MILLIS, this::poll);
        this.pullsPoll = new OnDemandPoll(context.timers(), PULLS_POLL_MILLIS, this::pollPulls);
    }

    @Override
    public void call(LeaderRequest request, BooleanSupplier isAwaited, Consumer<LeaderReply> onReply) {
        PendingCall call = new PendingCall(request, isAwaited, onReply, context.nanos());
        LeaderReply refusal = tryAdd(call);
        if (refusal != null) {
            call.complete(refusal);
        } else if (!EventLoopIteration.runOnceAtEnd(flush)) {
            flush();
        }
    }

    /** Returns the refusal, or null if the call was added. Pulls may wait for ever, so they leave room for the acks of their user. */
    private synchronized @Nullable LeaderReply tryAdd(PendingCall call) {
        long free = (bytesMax - taken.total()) / (call.isPull() ? 2 : 1);
        if (isClosed) {
            return UNAVAILABLE;
        } else if (!USER_SHARE.allows(taken.ofUser(call.owner()) + call.bytes(), free)
                || !ACCOUNT_SHARE.allows(taken.ofAccount(call.owner()) + call.bytes(), free)) {
            context.limitCounters()
                    .record(
                            Limit.LEADER_CALLS,
                            "refused a pull, ack or query, because too many are open account={} user={}",
                            call.owner().account(),
                            call.owner().user());
            return OVERLOADED;
        }
        taken.add(call.owner(), call.bytes());
        add(call);
        return null;
    }

    /** Queues a call for the next {@link #flush}, and runs no callback. The call never fails or expires, so the caller must limit its calls. */
    public synchronized void enqueue(StanAcks acks, Runnable onCommitted) {
        LeaderRequest request = LeaderRequest.newBuilder().setStanAcks(acks).build();
        add(new PendingCall(request, () -> true, reply -> onCommitted.run(), context.nanos()));
    }

    private void add(PendingCall call) {
        unsent.add(call);
        poll.request();
    }

    /** Returns the task that reports the reply, to be run without the lock. */
    private Runnable finish(PendingCall call, LeaderReply reply) {
        if (!call.isStan()) {
            taken.add(call.owner(), -call.bytes());
        }
        return () -> call.complete(reply);
    }

    /** The node that gets acks now; empty if no node that may lead is connected. */
    public synchronized String destinationId() {
        Destination present = locator.find();
        return present == null ? "" : present.nodeId();
    }

    /**
     * A new leader has asked for the uncommitted acks of NATS Streaming. They are all sent again, before any later call, because a refusal from
     * before the start of its term may still be on its way.
     */
    public void onLeaderAnnounced(String nodeId, long term) {
        synchronized (this) {
            locator.onAnnounced(nodeId, term);
            sent.values().stream().filter(PendingCall::isStan).forEach(refused::add);
            sent.values().removeIf(PendingCall::isStan);
            requeueWaiting();
        }
        flush();
    }

    /** Sends what is waiting, without the delay of the next poll. Call this when a leader may have become ready. */
    public void retry() {
        requeueWaiting();
        flush();
    }

    private synchronized void requeueWaiting() {
        while (!held.isEmpty()) {
            unsent.addFirst(held.removeLast());
        }
        while (!refused.isEmpty()) {
            unsent.addFirst(refused.removeLast());
        }
    }

    /** Sends the queued calls. It may complete other calls, so the caller must hold no lock. */
    public void flush() {
        synchronized (this) {
            if (isFlushing) {
                return; // that thread also sends what was added meanwhile
            }
            isFlushing = true;
        }
        List<Runnable> finished = new ArrayList<>(0);
        try {
            for (Outgoing next = nextFrame(finished); next != null; next = nextFrame(finished)) {
                send(next);
            }
        } catch (RuntimeException e) {
            synchronized (this) {
                isFlushing = false;
            }
            throw e;
        }
        finished.forEach(Runnable::run);
    }

    private void send(Outgoing next) {
        if (next.nodeId.equals(context.nodeId())) {
            ownServer.accept(next.frame);
        } else {
            context.mesh().send(next.nodeId, next.frame);
        }
    }

    /** Returns null, and ends the flush, if nothing can be sent now. */
    private synchronized @Nullable Outgoing nextFrame(List<Runnable> finished) {
        Destination present = followLeader(finished);
        if (present != null && (present.isPresumed() || !refused.isEmpty())) {
            unsent.stream().filter(this::mustWait).forEach(held::add);
            unsent.removeIf(this::mustWait);
        }
        if (present == null || unsent.isEmpty()) {
            isFlushing = false;
            return null;
        }
        LeaderFrame.Builder frame = LeaderFrame.newBuilder().setTerm(present.term());
        long now = context.nanos();
        for (int size = 0; size < FRAME_BYTES_MAX && !unsent.isEmpty(); ) {
            PendingCall call = unsent.remove();
            LeaderRequest request = call.begin(now);
            size += request.getSerializedSize();
            sent.put(nextNumber, call);
            frame.addRequests(
                    NumberedRequest.newBuilder().setNumber(nextNumber++).setRequest(request));
        }
        return new Outgoing(present.nodeId(), frame.build());
    }

    /**
     * For a destination that has refused a request, or is only presumed to lead. The requests of JetStream must not overtake a refused one.
     * Streaming acks never wait, because a leader without JetStream refuses all other requests.
     */
    private boolean mustWait(PendingCall call) {
        return refused.isEmpty() ? !call.isAck() : !call.isStan();
    }

    /** Reads the term after all unsent requests have arrived: the leader counts it as this node's answer to a {@link ReadIndexProbes probe}. */
    private @Nullable Destination followLeader(List<Runnable> finished) {
        Destination present = locator.find();
        if (!Objects.equals(present, destination)) {
            // Acks that this leader has received are not repeated, because a NAK would count twice.
            boolean isSamePath = present != null && present.hasPathOf(destination);
            destination = present;
            takeBack(call -> !isSamePath || !call.isAck(), finished);
        }
        return present;
    }

    private void takeBack(Predicate<PendingCall> which, List<Runnable> finished) {
        List<PendingCall> again = new ArrayList<>(refused);
        for (PendingCall call : sent.values().stream().filter(which).toList()) {
            LeaderReply reply = call.replyAtLeaderChange();
            if (reply == null) {
                again.add(call);
            } else {
                finished.add(finish(call, reply));
            }
        }
        again.addAll(held);
        again.addAll(unsent);
        held.clear();
        refused.clear();
        sent.values().removeIf(which);
        unsent.clear();
        unsent.addAll(again);
    }

    /** Replies of a leader. Those to requests that were taken back or have expired are ignored. */
    void onReplies(List<NumberedReply> replies) {
        for (NumberedReply reply : replies) {
            Runnable finished = accept(reply);
            if (finished != null) {
                finished.run();
            }
        }
    }

    private synchronized @Nullable Runnable accept(NumberedReply reply) {
        PendingCall call = reply.hasPart() ? sent.get(reply.getNumber()) : sent.remove(reply.getNumber());
        if (call == null) {
            return null;
        }
        switch (reply.getContentCase()) {
            case NOT_LEADER -> {
                refused.add(call);
                poll.request();
            }
            case PART -> call.addPart(reply.getPart());
            case LAST_PART -> {
                return finish(call, parse(call.addPart(reply.getLastPart())));
            }
            default -> {
                return finish(call, reply.getReply());
            }
        }
        return null;
    }

    private static LeaderReply parse(ByteString parts) {
        try {
            return LeaderReply.parseFrom(parts);
        } catch (InvalidProtocolBufferException e) {
            return UNAVAILABLE; // a part was lost with its connection
        }
    }

    /** The leader's answer to {@link #keepAlive}. */
    synchronized void onInProgress(List<Long> numbers) {
        long now = context.nanos();
        numbers.stream().map(sent::get).filter(Objects::nonNull).forEach(call -> call.onInProgress(now));
    }

    private void keepAlive() {
        record Slow(long number, PendingCall call, boolean isInProgress) {}
        List<Slow> slow = new ArrayList<>(0);
        long now = context.nanos();
        String leader;
        synchronized (this) {
            if (destination == null || now - keptAliveNanos < PendingCall.KEEP_ALIVE_NANOS) {
                return;
            }
            keptAliveNanos = now;
            leader = destination.nodeId();
            sent.forEach((number, call) -> {
                if (call.needsKeepAlive(now)) {
                    slow.add(new Slow(number, call, call.isInProgress()));
                }
            });
        }
        Collections.shuffle(slow); // the time may not suffice to ask all callers
        long start = context.nanos();
        for (int from = 0; from < slow.size(); from += KEEP_ALIVE_NUMBERS_MAX) {
            LeaderFrame.Builder frame = LeaderFrame.newBuilder();
            for (Slow each : slow.subList(from, Math.min(slow.size(), from + KEEP_ALIVE_NUMBERS_MAX))) {
                if (each.isInProgress && context.nanos() - start < CHECK_NANOS_MAX && !each.call.isAwaited()) {
                    frame.addAbandoned(each.number);
                } else {
                    frame.addAwaited(each.number);
                }
            }
            send(new Outgoing(leader, frame.build()));
            onReplies(frame.getAbandonedList().stream()
                    .map(number -> NumberedReply.newBuilder()
                            .setNumber(number)
                            .setReply(ABANDONED)
                            .build())
                    .toList());
        }
    }

    /** Returns whether a call may still expire, or need a retry or a keep-alive. */
    private boolean poll() {
        keepAlive();
        List<Runnable> finished = new ArrayList<>(0);
        boolean hasWork;
        synchronized (this) {
            long now = context.nanos();
            expire(refused, call -> call.isOverdue(now, false), finished);
            expire(held, call -> call.isOverdue(now, false), finished);
            expire(unsent, call -> call.isOverdue(now, false), finished);
            expire(sent.values(), call -> call.isOverdue(now, true), finished);
            if (!refused.isEmpty()) {
                locator.presumeNextPeer();
            }
            hasWork = !refused.isEmpty()
                    || !held.isEmpty()
                    || !unsent.isEmpty()
                    || !sent.values().stream().allMatch(PendingCall::isPull);
            if (!hasWork && !sent.isEmpty()) {
                pullsPoll.request();
            }
        }
        finished.forEach(Runnable::run);
        retry();
        return hasWork;
    }

    private boolean pollPulls() {
        flush();
        synchronized (this) {
            return !sent.isEmpty();
        }
    }

    private void expire(Collection<PendingCall> calls, Predicate<PendingCall> isOver, List<Runnable> finished) {
        calls.stream()
                .filter(isOver)
                .forEach(call -> finished.add(finish(call, isClosed ? UNAVAILABLE : call.replyWhenOverdue())));
        calls.removeIf(isOver);
    }

    private Stream<Collection<PendingCall>> queues() {
        return Stream.of(refused, held, unsent, sent.values());
    }

    /** Whether all acks of JetStream are committed, and all queries answered. A pull may wait indefinitely. */
    public synchronized boolean hasOnlyPulls() {
        return queues().flatMap(Collection::stream).allMatch(call -> call.isPull() || call.isStan());
    }

    /** Fails all unanswered and later calls of JetStream. A node that stops sends its last streaming acks afterwards. */
    public void closeJetStream() {
        List<Runnable> finished = new ArrayList<>();
        synchronized (this) {
            isClosed = true;
            queues().forEach(calls -> expire(calls, call -> !call.isStan(), finished));
        }
        finished.forEach(Runnable::run);
    }
}

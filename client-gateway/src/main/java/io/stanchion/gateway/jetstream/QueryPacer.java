package io.stanchion.gateway.jetstream;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairQueue;
import io.stanchion.fair.QueryBacklog;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.OutputBacklog;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.router.AnnouncedPath;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.limit.Limit;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Paces the queries of one account whose inbox is on another node or server. A request of 50 bytes can cause a response of 1 MB, which cannot wait
 * for the send window. So the query waits instead, and many waiting queries pause their clients. The callers charge the memory of their queries.
 * Thread-safe.
 *
 * <p>The leader returns a query that would wait for object storage. That query starts again in a second queue, which pauses no client. So a hanging
 * store delays no other query.
 *
 * <p>A burst of queries of the JSON API is paced wherever their inboxes are. Each travels to the leader in a frame of its own, and tens of thousands
 * of frames in the mesh would delay the messages of all accounts by seconds.
 *
 * <p>Streams take turns in each queue. Some slots are reserved for streams that run no query, so slow queries hold up only their own stream.
 * Searches have a queue of their own, so they hold up no get by sequence or key.
 */
final class QueryPacer implements OutputBacklog {
    /** Each may add 1 MB to a queue, in which the messages of other accounts wait behind it. */
    static final int RUNNING_MAX = 8;

    private static final int RESERVED_SLOTS = 4;

    /** This many queries of the JSON API run without a queue. From the queue of a burst, twice as many run, half of them for one user and stream. */
    private static final int API_RUNNING_MAX = 256;

    /** The heap that a waiting query takes besides its subjects and its body. */
    static final int OVERHEAD_BYTES = 1024;

    /** For the queries that need object storage. It is small, because the other queries of their users are charged to the same memory. */
    static final int OFFLOADED_BYTES_MAX = 1 << 20;

    /** A query that has waited this long behind a failed one fails too, so that its client learns the reason. */
    static final long FAILING_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A client that reconnects keeps its inbox, and still waits. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int CONGESTED_QUERIES = 256;
    private static final int CONGESTED_SEARCHES = 1024;
    private static final long POLL_MILLIS = 2;

    private final JetStreamContext context;
    private final Semaphore unpaced = new Semaphore(API_RUNNING_MAX);
    private final SharedSearches searches;
    private final SearchBacklog searchBacklog = new SearchBacklog();
    private final AtomicLong leaderFailures = new AtomicLong();
    private final AtomicLong storageFailures = new AtomicLong();

    // Guarded by this. The paths take turns, so a congested path holds up only its own queries.
    private final FairQueue<Waiting> queue = newQueue(RUNNING_MAX, RUNNING_MAX);
    private final FairQueue<Waiting> remoteSearches = newQueue(RUNNING_MAX, RUNNING_MAX);
    private final FairQueue<Waiting> offloaded = newQueue(RUNNING_MAX, RUNNING_MAX);
    private final FairQueue<Waiting> burst = newQueue(2 * API_RUNNING_MAX, API_RUNNING_MAX);
    private long offloadedBytes;
    private boolean isPollScheduled;

    private record Waiting(NextHop.@Nullable Path path, Consumer<Runnable> query) {}

    /** Sends the response to a query, on any thread. */
    @FunctionalInterface
    interface Responder {
        /** @param onAnswered must be called once, after the response was sent */
        void respond(LeaderReply reply, Runnable onAnswered);
    }

    QueryPacer(JetStreamContext context) {
        this.context = context;
        searches = new SharedSearches(this::execute, () -> context.router().nanoTime());
    }

    private static FairQueue<Waiting> newQueue(int shared, int perFlow) {
        return new FairQueue<>(new ConcurrencyLimits(shared + RESERVED_SLOTS, shared, perFlow));
    }

    /** @param onStarted runs before the first call to the leader: now, or later on any thread. It may not run if the request shares a call or fails */
    void submit(@Nullable ReplyAddress to, LeaderRequest request, Runnable onStarted, Responder responder) {
        submit(to, request, onStarted, responder, (isAwaited, all) -> {
            onStarted.run();
            context.leader().call(request, isAwaited, reply -> all.respond(reply, () -> {}));
        });
    }

    /** @param sendLocal for an inbox on this node */
    private void submit(
            @Nullable ReplyAddress to,
            LeaderRequest request,
            Runnable onStarted,
            Responder responder,
            BiConsumer<BooleanSupplier, Responder> sendLocal) {
        BooleanSupplier isAwaited = new CallerPresence(to);
        AnnouncedPath path = remotePath(to);
        if (path != null) {
            new PacedQuery(to, path, path.connection(), request, isAwaited, responder).submit(onStarted);
        } else if (SharedSearches.isSearch(request.getRead())) {
            searches.add(
                    request, new SharedSearches.Caller(context.router().nanoTime(), isAwaited, responder, sendLocal));
        } else {
            sendLocal.accept(isAwaited, responder);
        }
    }

    /** As {@link #submit}, for the JSON API. */
    void submitApiQuery(Owner user, @Nullable ReplyAddress to, LeaderRequest request, Responder responder) {
        submit(to, request, () -> {}, responder, (isAwaited, all) -> {
            if (!hasBurst() && unpaced.tryAcquire()) {
                context.leader().call(request, isAwaited, reply -> {
                    unpaced.release();
                    all.respond(reply, () -> {});
                });
            } else {
                // No send window limits this response, so the next query need not wait for it.
                Responder early = (reply, onAnswered) -> {
                    all.respond(reply, () -> {});
                    onAnswered.run();
                };
                new PacedQuery(to, null, user, request, isAwaited, early).submitInBurst();
            }
        });
    }

    /** Whether no query of a client of this node waits to be sent. */
    boolean hasSentAll() {
        return !hasBurst() && searches.isEmpty();
    }

    /** Whether queries of the JSON API wait because of their number. */
    private synchronized boolean hasBurst() {
        return !burst.isEmpty();
    }

    /** Null unless the inbox is on another node or server. */
    private @Nullable AnnouncedPath remotePath(@Nullable ReplyAddress to) {
        return to != null && context.router().destination(to.subject(), to.recipient()) instanceof AnnouncedPath path
                ? path
                : null;
    }

    private boolean hasInterest(@Nullable ReplyAddress to) {
        return to != null && to.hasInterest(context.router());
    }

    /** True until all polls have found no subscriber of an inbox for {@link #RECONNECT_NANOS}. */
    private final class CallerPresence implements BooleanSupplier {
        private final @Nullable ReplyAddress to;
        private boolean isAbsent;
        private long absentSinceNanos;

        CallerPresence(@Nullable ReplyAddress to) {
            this.to = to;
        }

        @Override
        public synchronized boolean getAsBoolean() {
            long now = context.router().nanoTime();
            if (!isAbsent) {
                absentSinceNanos = now;
            }
            isAbsent = !hasInterest(to);
            return !isAbsent || now - absentSinceNanos < RECONNECT_NANOS;
        }
    }

    /** Pauses only the clients that send many searches. */
    private final class SearchBacklog implements OutputBacklog {
        @Override
        public boolean isCongested() {
            synchronized (QueryPacer.this) {
                return remoteSearches.size() >= CONGESTED_SEARCHES;
            }
        }

        @Override
        public Limit limit() {
            return Limit.QUERY_BACKLOG;
        }

        @Override
        public boolean isFull() {
            return false;
        }
    }

    /** A query on its way through one queue, and possibly through that for object storage. */
    private final class PacedQuery {
        private final @Nullable ReplyAddress to;
        private final @Nullable AnnouncedPath path;

        /** The connection of the path, or else the user. Flows take turns. */
        private final Object flow;

        private final LeaderRequest request;
        private final BooleanSupplier isAwaited;
        private final Responder responder;
        private final long bytes;
        private volatile boolean wasPostponed;

        PacedQuery(
                @Nullable ReplyAddress to,
                @Nullable AnnouncedPath path,
                Object flow,
                LeaderRequest request,
                BooleanSupplier isAwaited,
                Responder responder) {
            this.to = to;
            this.isAwaited = isAwaited;
            this.path = path;
            this.request = request;
            this.responder = responder;
            this.flow = flow;
            bytes = OVERHEAD_BYTES + 2L * ((to == null ? 0 : to.subject().length()) + request.getSerializedSize());
        }

        void submit(Runnable onStarted) {
            boolean isSearch = SharedSearches.isSearch(request.getRead());
            enqueue(
                    isSearch ? remoteSearches : queue,
                    withoutObjectStorage(),
                    leaderFailures,
                    onStarted,
                    this::onLocalReply);
            Backpressure.onAdded(isSearch ? searchBacklog : QueryPacer.this, OVERHEAD_BYTES);
            startReady();
        }

        void submitInBurst() {
            record(Limit.QUERY_BACKLOG, "queries wait, because many are open account={}");
            enqueue(burst, withoutObjectStorage(), leaderFailures, () -> {}, this::onLocalReply);
            startReady();
        }

        private LeaderRequest withoutObjectStorage() {
            return request.toBuilder().setLocalOnly(true).build();
        }

        private void enqueue(
                FairQueue<Waiting> line, LeaderRequest sent, AtomicLong failures, Runnable onStarted, Responder next) {
            String stream = request.getRead().getStream();
            long since = context.router().nanoTime();
            long failuresBefore = failures.get();
            Waiting waiting = new Waiting(path, onAnswered -> {
                long waited = context.router().nanoTime() - since;
                if (waited > FAILING_NANOS && failures.get() != failuresBefore) {
                    next.respond(onOverloaded(), onAnswered);
                } else if (waited > FAILING_NANOS && !isAwaited.getAsBoolean()) {
                    next.respond(failure(LeaderReply.Failure.ABANDONED), onAnswered);
                } else if (waited > FAILING_NANOS && !wasPostponed && !hasInterest(to)) {
                    postpone(() -> enqueue(line, sent, failures, onStarted, next), next);
                    onAnswered.run();
                } else if (QueryBacklog.isStale(waited, () -> sizeOf(line, stream, flow))) {
                    context.router()
                            .limitCounters()
                            .record(Limit.QUERY_OVERLOAD, QueryBacklog.WARNING, context.account(), stream);
                    next.respond(failure(LeaderReply.Failure.OVERLOADED), onAnswered);
                } else {
                    onStarted.run();
                    context.leader().call(sent, isAwaited, reply -> {
                        // A failure on the leader concerns other queries only if they all need object storage.
                        if (sent.getLocalOnly()
                                ? LeaderRpcClient.isTimeout(reply)
                                : reply.getFailure() == LeaderReply.Failure.UNAVAILABLE) {
                            failures.incrementAndGet();
                        }
                        next.respond(reply, onAnswered);
                    });
                }
            });
            synchronized (QueryPacer.this) {
                line.add(stream, flow, waiting);
            }
        }

        /** Waits for a reconnect without a slot. Otherwise each query that a client has left behind would run for that long. */
        private void postpone(Runnable enqueueAgain, Responder next) {
            wasPostponed = true;
            Runnable resume = () -> {
                if (isAwaited.getAsBoolean()) {
                    enqueueAgain.run();
                    startReady();
                } else {
                    next.respond(failure(LeaderReply.Failure.ABANDONED), () -> {});
                }
            };
            context.timers().schedule(TimeUnit.NANOSECONDS.toMillis(RECONNECT_NANOS), () -> execute(resume));
        }

        private void onLocalReply(LeaderReply reply, Runnable onAnswered) {
            if (reply.getFailure() != LeaderReply.Failure.OFFLOADED) {
                responder.respond(reply, onAnswered);
            } else if (tryAddOffloaded()) {
                onAnswered.run(); // also starts the second queue
            } else {
                responder.respond(onOverloaded(), onAnswered);
            }
        }

        private boolean tryAddOffloaded() {
            synchronized (QueryPacer.this) {
                if (offloadedBytes + bytes > OFFLOADED_BYTES_MAX) {
                    return false;
                }
                offloadedBytes += bytes;
            }
            enqueue(offloaded, request, storageFailures, () -> {}, (reply, onAnswered) -> {
                synchronized (QueryPacer.this) {
                    offloadedBytes -= bytes;
                }
                responder.respond(reply, onAnswered);
            });
            return true;
        }
    }

    private synchronized int sizeOf(FairQueue<Waiting> line, String stream, Object flow) {
        return line.size(stream, flow);
    }

    private static LeaderReply failure(LeaderReply.Failure reason) {
        return LeaderReply.newBuilder().setFailure(reason).build();
    }

    private LeaderReply onOverloaded() {
        record(
                Limit.QUERY_OVERLOAD,
                "refused a query, because too many wait for the leader or for object storage account={}");
        return failure(LeaderReply.Failure.UNAVAILABLE);
    }

    private void record(Limit limit, String format) {
        context.router().limitCounters().record(limit, format, context.account());
    }

    private void startReady() {
        takeReady().forEach(turn -> turn.item().query.accept(() -> onAnswered(turn)));
    }

    private synchronized List<FairQueue<Waiting>.Turn> takeReady() {
        List<FairQueue<Waiting>.Turn> ready = new ArrayList<>();
        for (FairQueue<Waiting> each : List.of(queue, remoteSearches, burst, offloaded)) {
            for (var turn = each.poll(QueryPacer::isReady); turn != null; turn = each.poll(QueryPacer::isReady)) {
                ready.add(turn);
            }
        }
        // Nothing signals that a path has room again. A burst needs no poll: each answer starts a query.
        if ((!queue.isEmpty() || !remoteSearches.isEmpty() || !offloaded.isEmpty()) && !isPollScheduled) {
            isPollScheduled = true;
            context.timers().schedule(POLL_MILLIS, () -> execute(this::poll));
        }
        return ready;
    }

    private synchronized boolean isAnyWaiting() {
        return !queue.isEmpty() || !remoteSearches.isEmpty() || !burst.isEmpty() || !offloaded.isEmpty();
    }

    private static boolean isReady(Waiting waiting) {
        return waiting.path == null || waiting.path.hasRoomForResponses();
    }

    private void poll() {
        synchronized (this) {
            isPollScheduled = false;
        }
        startReady();
    }

    private void onAnswered(FairQueue<Waiting>.Turn turn) {
        synchronized (this) {
            turn.end(0);
            if (!isAnyWaiting()) {
                return;
            }
        }
        execute(this::startReady); // a refused query is answered at once, so a direct call could recurse deeply
    }

    private void execute(Runnable task) {
        context.resources().execute(context.account(), this, task);
    }

    @Override
    public synchronized boolean isCongested() {
        return queue.size() >= CONGESTED_QUERIES;
    }

    @Override
    public Limit limit() {
        return Limit.QUERY_BACKLOG;
    }

    /** Light clients never wait. If they are many, their queries are refused for lack of memory. */
    @Override
    public boolean isFull() {
        return false;
    }
}

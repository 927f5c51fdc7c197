package io.stanchion.gateway.jetstream;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairQueue;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.OutputBacklog;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.router.AnnouncedPath;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.limit.Limit;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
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
 */
final class QueryPacer implements OutputBacklog {
    /** Each may add 1 MB to a queue, in which the messages of other accounts wait behind it. */
    static final int RUNNING_MAX = 8;

    /** This many queries of the JSON API run without a queue. From the queue of a burst, twice as many run, half of them for one user. */
    private static final int API_RUNNING_MAX = 256;

    /** The heap that a waiting query takes besides its subjects and its body. */
    static final int OVERHEAD_BYTES = 1024;

    /** For the queries that need object storage. It is small, because the other queries of their users are charged to the same memory. */
    static final int OFFLOADED_BYTES_MAX = 1 << 20;

    /** As long as any call waits for the leader. */
    private static final long WAIT_MILLIS_MAX = 4_000;

    private static final LeaderReply UNAVAILABLE =
            LeaderReply.newBuilder().setFailure(LeaderReply.Failure.UNAVAILABLE).build();

    private static final int CONGESTED_QUERIES = 256;
    private static final long POLL_MILLIS = 2;

    private final JetStreamContext context;
    private final Semaphore unpaced = new Semaphore(API_RUNNING_MAX);

    // Guarded by this. The paths take turns, so a congested path holds up only its own queries.
    private final FairQueue<Waiting> queue = new FairQueue<>(ConcurrencyLimits.of(RUNNING_MAX));
    private final FairQueue<Waiting> offloaded = new FairQueue<>(ConcurrencyLimits.of(RUNNING_MAX));
    private final FairQueue<Waiting> burst =
            new FairQueue<>(new ConcurrencyLimits(2 * API_RUNNING_MAX, 2 * API_RUNNING_MAX, API_RUNNING_MAX));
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
    }

    /** @param onStarted runs before the first call to the leader: now, or later on any thread */
    void submit(@Nullable ReplyAddress to, LeaderRequest request, Runnable onStarted, Responder responder) {
        AnnouncedPath path = remotePath(to);
        if (path != null) {
            new PacedQuery(to, path, path.connection(), request, responder).submit(onStarted);
        } else {
            onStarted.run();
            context.leader().call(request, reply -> responder.respond(reply, () -> {}));
        }
    }

    /** As {@link #submit}, for the JSON API. */
    void submitApiQuery(Owner user, @Nullable ReplyAddress to, LeaderRequest request, Responder responder) {
        AnnouncedPath path = remotePath(to);
        if (path != null) {
            new PacedQuery(to, path, path.connection(), request, responder).submit(() -> {});
        } else if (!hasBurst() && unpaced.tryAcquire()) {
            context.leader().call(request, reply -> {
                unpaced.release();
                responder.respond(reply, () -> {});
            });
        } else {
            // No send window limits this response, so the next query need not wait for it.
            Responder early = (reply, onAnswered) -> {
                responder.respond(reply, () -> {});
                onAnswered.run();
            };
            new PacedQuery(to, null, user, request, early).submitInBurst();
        }
    }

    /** Whether queries of the JSON API wait because of their number. */
    synchronized boolean hasBurst() {
        return !burst.isEmpty();
    }

    /** Null unless the inbox is on another node or server. */
    private @Nullable AnnouncedPath remotePath(@Nullable ReplyAddress to) {
        return to != null && context.router().destination(to.subject(), to.recipient()) instanceof AnnouncedPath path
                ? path
                : null;
    }

    /** A query on its way through one queue, and possibly through that for object storage. */
    private final class PacedQuery {
        private final @Nullable AnnouncedPath path;

        /** The connection of the path, or else the user. Flows take turns. */
        private final Object flow;

        private final LeaderRequest request;
        private final Responder responder;
        private final long bytes;

        /** Set while the query counts in {@link #offloadedBytes}. Guarded by the pacer. */
        private Timers.@Nullable Timer timeout;

        PacedQuery(
                @Nullable ReplyAddress to,
                @Nullable AnnouncedPath path,
                Object flow,
                LeaderRequest request,
                Responder responder) {
            this.path = path;
            this.request = request;
            this.responder = responder;
            this.flow = flow;
            bytes = OVERHEAD_BYTES + 2L * ((to == null ? 0 : to.subject().length()) + request.getSerializedSize());
        }

        void submit(Runnable onStarted) {
            Waiting waiting = new Waiting(path, onAnswered -> {
                onStarted.run();
                askWithoutObjectStorage(onAnswered);
            });
            synchronized (QueryPacer.this) {
                queue.add(context.account(), flow, waiting);
            }
            Backpressure.onAdded(QueryPacer.this, OVERHEAD_BYTES);
            startReady();
        }

        void submitInBurst() {
            record(Limit.QUERY_BACKLOG, "queries wait, because many are open account={}");
            long deadline = context.router().nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX);
            Waiting waiting = new Waiting(null, onAnswered -> {
                if (context.router().nanoTime() - deadline > 0) {
                    responder.respond(onOverloaded(), onAnswered);
                } else {
                    askWithoutObjectStorage(onAnswered);
                }
            });
            synchronized (QueryPacer.this) {
                burst.add(context.account(), flow, waiting);
            }
            startReady();
        }

        private void askWithoutObjectStorage(Runnable onAnswered) {
            LeaderRequest local = request.toBuilder().setLocalOnly(true).build();
            context.leader().call(local, reply -> onLocalReply(reply, onAnswered));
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
            Waiting waiting = new Waiting(
                    path, onAnswered -> context.leader().call(request, reply -> endOffloaded(reply, onAnswered)));
            synchronized (QueryPacer.this) {
                if (offloadedBytes + bytes > OFFLOADED_BYTES_MAX) {
                    return false;
                }
                offloadedBytes += bytes;
                offloaded.add(context.account(), flow, waiting);
                timeout = context.timers().schedule(WAIT_MILLIS_MAX, () -> execute(() -> expire(waiting)));
                return true;
            }
        }

        private void expire(Waiting waiting) {
            synchronized (QueryPacer.this) {
                offloaded.remove(waiting);
            }
            endOffloaded(onOverloaded(), () -> {});
        }

        /** The client gets the reply or the timeout, whichever comes first. */
        private void endOffloaded(LeaderReply reply, Runnable onAnswered) {
            Timers.Timer open;
            synchronized (QueryPacer.this) {
                open = timeout;
                timeout = null;
                offloadedBytes -= open == null ? 0 : bytes;
            }
            if (open == null) {
                onAnswered.run();
            } else {
                open.cancel();
                responder.respond(reply, onAnswered);
            }
        }
    }

    private LeaderReply onOverloaded() {
        record(
                Limit.QUERY_OVERLOAD,
                "refused a query, because too many wait for the leader or for object storage account={}");
        return UNAVAILABLE;
    }

    private void record(Limit limit, String format) {
        context.router().limitCounters().record(limit, format, context.account());
    }

    private void startReady() {
        takeReady().forEach(turn -> turn.item().query.accept(() -> onAnswered(turn)));
    }

    private synchronized List<FairQueue<Waiting>.Turn> takeReady() {
        List<FairQueue<Waiting>.Turn> ready = new ArrayList<>();
        for (FairQueue<Waiting> each : List.of(queue, burst, offloaded)) {
            for (var turn = each.poll(QueryPacer::isReady); turn != null; turn = each.poll(QueryPacer::isReady)) {
                ready.add(turn);
            }
        }
        // Nothing signals that a path has room again. A burst needs no poll: each answer starts a query.
        if ((!queue.isEmpty() || !offloaded.isEmpty()) && !isPollScheduled) {
            isPollScheduled = true;
            context.timers().schedule(POLL_MILLIS, () -> execute(this::poll));
        }
        return ready;
    }

    private synchronized boolean isAnyWaiting() {
        return !queue.isEmpty() || !burst.isEmpty() || !offloaded.isEmpty();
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
        return queue.size(context.account()) >= CONGESTED_QUERIES;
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

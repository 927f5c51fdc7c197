package io.stanchion.gateway.jetstream;

import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairQueue;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.OutputBacklog;
import io.stanchion.gateway.core.router.AnnouncedPath;
import io.stanchion.gateway.core.router.NextHop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Paces the queries of one account whose inbox is on another node or server. A request of 50 bytes can cause a response of 1 MB, which cannot wait
 * for the send window. So the query waits instead, and many waiting queries pause their clients. The callers charge the memory of their queries.
 * Thread-safe.
 */
final class QueryPacer implements OutputBacklog {
    /** Each may add 1 MB to a queue, in which the messages of other accounts wait behind it. */
    static final int RUNNING_MAX = 8;

    /** The heap that a waiting query takes besides its subjects and its body. */
    static final int OVERHEAD_BYTES = 1024;

    private static final int CONGESTED_QUERIES = 256;
    private static final long POLL_MILLIS = 2;

    private final JetStreamContext context;

    // Guarded by this. The paths take turns, so a congested path holds up only its own queries.
    private final FairQueue<Waiting> queue = new FairQueue<>(ConcurrencyLimits.of(RUNNING_MAX));
    private boolean isPollScheduled;

    private record Waiting(NextHop.Path path, Consumer<Runnable> query) {}

    QueryPacer(JetStreamContext context) {
        this.context = context;
    }

    /** @param query runs now, or later on any thread. It must call its argument once, after it has sent its response */
    void submit(@Nullable ReplyAddress to, Consumer<Runnable> query) {
        if (to != null && context.router().destination(to.subject(), to.recipient()) instanceof AnnouncedPath path) {
            synchronized (this) {
                queue.add(context.account(), path.connection(), new Waiting(path, query));
            }
            Backpressure.onAdded(this, OVERHEAD_BYTES);
            startReady();
        } else {
            query.accept(() -> {});
        }
    }

    private void startReady() {
        takeReady().forEach(turn -> turn.item().query.accept(() -> onAnswered(turn)));
    }

    private synchronized List<FairQueue<Waiting>.Turn> takeReady() {
        List<FairQueue<Waiting>.Turn> ready = new ArrayList<>();
        for (var turn = queue.poll(QueryPacer::isReady); turn != null; turn = queue.poll(QueryPacer::isReady)) {
            ready.add(turn);
        }
        if (!queue.isEmpty() && !isPollScheduled) {
            isPollScheduled = true;
            context.timers().schedule(POLL_MILLIS, () -> execute(this::poll));
        }
        return ready;
    }

    private static boolean isReady(Waiting waiting) {
        return waiting.path.hasRoomForResponses();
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
            if (queue.isEmpty()) {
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

    /** Light clients never wait. If they are many, their queries are refused for lack of memory. */
    @Override
    public boolean isFull() {
        return false;
    }
}

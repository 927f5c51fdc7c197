package io.stanchion.node.admin;

import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Asks the leader for the consumers of streams, some pages at a time. Each instance serves one listing, on the thread of its caller. */
final class ConsumerLister {
    private static final int PAGE_CONSUMERS_MAX = 256;

    /** Pages that are requested together share one confirmation of the leadership. */
    private static final int PAGES_IN_FLIGHT_MAX = 32;

    private static final long LISTING_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final LeaderRpcClient leader;
    private final long deadlineNanos = System.nanoTime() + LISTING_NANOS_MAX;
    private final Queue<Page> wanted = new ArrayDeque<>();
    private final List<StreamConsumerSnapshot> found = new ArrayList<>();

    private record Page(StoredStream stream, int offset) {}

    private record Requested(Page page, CompletableFuture<LeaderReply> reply) {}

    ConsumerLister(LeaderRpcClient leader) {
        this.leader = leader;
    }

    /**
     * Returns at most {@code max} consumers, by stream and name.
     *
     * @throws TimeoutException if there is no leader, or it is overloaded
     */
    List<StreamConsumerSnapshot> list(List<StoredStream> streams, int max)
            throws InterruptedException, TimeoutException {
        streams.stream()
                .filter(stream -> stream.state().getConsumerCount() > 0)
                .forEach(stream -> wanted.add(new Page(stream, 0)));
        while (!wanted.isEmpty() && found.size() < max) {
            List<Requested> inFlight = new ArrayList<>();
            while (!wanted.isEmpty() && inFlight.size() < PAGES_IN_FLIGHT_MAX) {
                inFlight.add(request(wanted.remove()));
            }
            for (Requested requested : inFlight) {
                add(requested.page, await(requested.reply));
            }
        }
        return found.stream().sorted(StreamConsumerSnapshot.BY_NAME).limit(max).toList();
    }

    private Requested request(Page page) {
        Query.Builder query = Query.newBuilder()
                .setStream(page.stream.name())
                .setConsumers(ListQuery.newBuilder().setOffset(page.offset).setLimit(PAGE_CONSUMERS_MAX));
        CompletableFuture<LeaderReply> reply = new CompletableFuture<>();
        leader.call(
                LeaderRequest.newBuilder()
                        .setAccount(page.stream.account())
                        .setRead(query)
                        .build(),
                reply::complete);
        return new Requested(page, reply);
    }

    private QueryReply await(CompletableFuture<LeaderReply> answer) throws InterruptedException, TimeoutException {
        try {
            LeaderReply reply = answer.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (reply.getFailure() != LeaderReply.Failure.NONE) {
                throw new TimeoutException("no leader has answered");
            }
            return reply.getRead();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The reply for a stream that was deleted meanwhile has no consumers. */
    private void add(Page page, QueryReply reply) {
        reply.getConsumersList().forEach(info -> found.add(new StreamConsumerSnapshot(page.stream, info)));
        int next = page.offset + reply.getConsumersCount();
        if (reply.getConsumersCount() > 0 && next < reply.getTotal()) {
            wanted.add(new Page(page.stream, next));
        }
    }
}

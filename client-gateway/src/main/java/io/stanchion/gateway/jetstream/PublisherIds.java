package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.account.ExportingClient;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Names the connections that publish to streams, because the log keeps the order of each publisher and serves the publishers in turn.
 * Connections with the same hash count as one publisher. Thread-safe.
 */
final class PublisherIds {
    private static final int HASH_BITS = 12;

    /** The clients of other accounts have this many publishers of their own, behind those of this account. */
    private static final int FOREIGN_PUBLISHERS = 256;

    private static final long HASH_FACTOR = 0x9e3779b97f4a7c15L;

    /** Further requests do not wait. */
    private static final int WAITING_MAX = 1024;

    private final AtomicReferenceArray<Publisher> publishers =
            new AtomicReferenceArray<>((1 << HASH_BITS) + FOREIGN_PUBLISHERS);
    private final Publisher republisher = new Publisher(StreamPublication.UNPAUSED_PREFIX + "republish");
    private final AtomicInteger waiting = new AtomicInteger();
    private final String account;
    private final LimitCounters limitCounters;

    PublisherIds(String account, LimitCounters limitCounters) {
        this.account = account;
        this.limitCounters = limitCounters;
    }

    private record Waiter(long ended, Runnable request) {}

    /** Counts the silent publishes of a publisher: those that get no PubAck. The log answers them in their order. */
    final class Publisher {
        private final String name;

        // Guarded by this object
        private final Queue<Waiter> waiters = new ArrayDeque<>(0);
        private long begun;
        private long ended;

        private Publisher(String name) {
            this.name = name;
        }

        String name() {
            return name;
        }

        synchronized void onSilentPublishBegun() {
            begun++;
        }

        void onSilentPublishEnded() {
            for (Runnable request = takeDue(1); request != null; request = takeDue(0)) {
                request.run();
            }
        }

        private synchronized @Nullable Runnable takeDue(int moreEnded) {
            ended += moreEnded;
            Waiter first = waiters.peek();
            if (first == null || first.ended > ended) {
                return null;
            }
            waiting.decrementAndGet();
            return waiters.remove().request;
        }

        private synchronized boolean tryHold(Runnable request) {
            if (ended == begun) {
                return false;
            } else if (waiting.get() >= WAITING_MAX) {
                limitCounters.record(
                        Limit.REQUEST_ORDER,
                        "a request may overtake publishes without a PubAck, because too many requests wait account={}",
                        account);
                return false;
            }
            waiting.incrementAndGet();
            return waiters.add(new Waiter(begun, request));
        }
    }

    Publisher of(PublishingClient sender) {
        PublishingClient origin = sender instanceof ExportingClient exporting ? exporting.client() : sender;
        if (origin instanceof ServerSender server && server.kind() == ServerSender.Kind.REPUBLISH) {
            return republisher;
        }
        int index = indexOf(sender);
        Publisher known = publishers.get(index);
        if (known == null) {
            String prefix = sender instanceof CrossAccountSender ? StreamPublication.UNPAUSED_PREFIX : "$JS.";
            publishers.compareAndSet(index, null, new Publisher(prefix + index));
            known = publishers.get(index);
        }
        return known;
    }

    /** The sender itself is no key, because an import creates one for each message. */
    private static int indexOf(PublishingClient sender) {
        long hash = (sender.source() + sender.publishOrder().connectedNanos()) * HASH_FACTOR;
        int index = (int) (hash >>> (Long.SIZE - HASH_BITS));
        return sender instanceof CrossAccountSender ? (1 << HASH_BITS) + index % FOREIGN_PUBLISHERS : index;
    }

    /**
     * Runs a task, on any thread, when the messages that the sender of a request has published without a PubAck are stored. The client cannot
     * wait for these messages itself, and expects that its request sees them.
     */
    void afterSilentPublishes(Message request, Runnable task) {
        Publisher publisher = publishers.get(indexOf(Objects.requireNonNull(request.sender())));
        if (publisher == null || !publisher.tryHold(task)) {
            task.run();
        }
    }
}

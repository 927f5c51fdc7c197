package io.stanchion.raftsm.command;

import static java.util.Objects.requireNonNull;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.DeliverySink;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.MemberPrefetch;
import io.stanchion.raftsm.delivery.MemberPrefetchHandle;
import io.stanchion.raftsm.delivery.SkippedMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.WorkBudget;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The way from the dispatchers of one term to the subscribers of NATS Streaming. Lookups for views and answers of prefetch buffers take time. */
final class SimulatedSubscribers implements DeliverySink {
    final Dispatchers dispatchers;

    /** Whether new turns wait for {@link #runOtherThread}. */
    boolean delaysTurns;

    private final StreamLog log;
    private final Consumer<Delivery> clients;
    private final Map<Long, Long> timers = new TreeMap<>();
    private final Queue<Runnable> otherThreads = new ArrayDeque<>();

    /** @param clients receives the messages one by one */
    SimulatedSubscribers(StreamLog log, int deliveriesMax, Consumer<Delivery> clients) {
        this.log = log;
        this.clients = clients;
        dispatchers = new Dispatchers(log.term, () -> log.nowNanos, this, (channel, durable, group) -> deliveriesMax);
    }

    boolean runOtherThread() {
        Runnable next = otherThreads.poll();
        if (next != null) {
            next.run();
        }
        return next != null;
    }

    void fireTimers() {
        List<Long> due = timers.keySet().stream()
                .filter(member -> timers.get(member) <= log.nowNanos)
                .toList();
        due.forEach(timers::remove);
        due.forEach(dispatchers::expire);
    }

    @Override
    public void inTurn(String account, Runnable task) {
        if (delaysTurns) {
            otherThreads.add(task);
        } else {
            task.run();
        }
    }

    @Override
    public void deliver(Delivery delivery) {
        for (long next = delivery.first();
                next <= delivery.last();
                next = delivery.span().ceiling(next + 1)) {
            clients.accept(delivery.of(SequenceSpan.of(next, next)));
        }
    }

    @Override
    public void deliverMatches(long consumer, Delivery delivery) {
        otherThreads.add(() -> {
            SequenceRanges matches = matchesFrom(delivery);
            for (long next = delivery.first();
                    next <= delivery.last();
                    next = delivery.span().ceiling(next + 1)) {
                Delivery one = delivery.of(SequenceSpan.of(next, next));
                if (matches.encloses(next, next) && dispatchers.isPending(one)) {
                    clients.accept(one);
                }
            }
            new SkippedMessages(dispatchers)
                    .onLookedUp(
                            consumer,
                            delivery,
                            matches.complement(delivery.first(), delivery.last()),
                            Math.min(
                                    matches.nextPresent(delivery.last() + 1),
                                    log.content().last() + 1));
        });
    }

    private SequenceRanges matchesFrom(Delivery delivery) {
        StreamContent content = log.content();
        return content.matches(
                        SubjectFilter.of(delivery.channel()),
                        delivery.first(),
                        content.last(),
                        Integer.MAX_VALUE,
                        WorkBudget.unlimited())
                .ranges();
    }

    @Override
    public MemberPrefetchHandle openBuffer(Delivery member, MemberPrefetch owner) {
        return new MemberPrefetchHandle() {
            private final TreeMap<Long, Delivery> held = new TreeMap<>();
            private long lastDelivered;

            @Override
            public long add(long first, long last) {
                for (long next = first; next <= last; next++) {
                    held.put(next, member.of(SequenceSpan.of(next, next)));
                }
                return last;
            }

            @Override
            public boolean tryRelease(long last) {
                while (!held.isEmpty() && held.firstKey() <= last) {
                    lastDelivered = held.firstKey();
                    clients.accept(requireNonNull(held.remove(lastDelivered)));
                }
                return true;
            }

            @Override
            public void close() {
                otherThreads.add(() -> dispatchers.prefetchReports().onMemberProgress(owner, lastDelivered, true));
            }
        };
    }

    @Override
    public long endPrefetch(long subscription) {
        return 0;
    }

    @Override
    public void cancel(long subscription) {}

    @Override
    public boolean isUnsent(long subscription, long sequence) {
        return false;
    }

    @Override
    public void armTimer(long subscription, long deadlineNanos) {
        timers.merge(subscription, deadlineNanos, Math::min);
    }

    @Override
    public void start(long subscription) {}
}

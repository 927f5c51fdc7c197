package io.stanchion.node.delivery;

import io.stanchion.fair.FairExecutor;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.delivery.ConsumerIsolation;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.SkippedMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.raftsm.store.StreamReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Finds the messages of a view among those that a dispatcher has assigned. The dispatcher counts all sequences of the stream, and the index of the
 * stream says which of them have the subject of the view. The deliveries of one subscription stay in order. Owned by the thread
 * {@code leader-term}; the index is read on other threads.
 */
final class ViewMessageFinder {
    private final StreamReader streams;
    private final FairExecutor loaders;
    private final Mailbox mailbox;
    private final SkippedMessages skipped;
    private final ConsumerIsolation isolation;

    /** By subscription, while a lookup for it is running. */
    private final Map<Long, List<Request>> waiting = new HashMap<>();

    private record Request(long consumer, Delivery delivery, Consumer<Delivery> send) {}

    /** @param nextMatch no message of the view is between the delivery and this sequence */
    private record Result(Request request, SequenceRanges matches, long nextMatch) {}

    ViewMessageFinder(
            StreamReader streams,
            FairExecutor loaders,
            Mailbox mailbox,
            SkippedMessages skipped,
            ConsumerIsolation isolation) {
        this.isolation = isolation;
        this.streams = streams;
        this.loaders = loaders;
        this.mailbox = mailbox;
        this.skipped = skipped;
    }

    /** @param send receives the parts of the delivery that belong to the view */
    void add(long consumer, Delivery delivery, Consumer<Delivery> send) {
        Request request = new Request(consumer, delivery, send);
        List<Request> queued = waiting.get(delivery.subscription());
        if (queued == null) {
            start(List.of(request));
        } else {
            queued.add(request);
        }
    }

    /** A failure is reported by the leader's thread, as for any message that cannot be read. */
    private void start(List<Request> requests) {
        Delivery first = requests.get(0).delivery;
        waiting.put(first.subscription(), new ArrayList<>());
        SubjectFilter filter =
                SubjectFilter.of(QualifiedName.of(first.channel()).name());
        loaders.execute(first.account(), first.subscription(), () -> {
            try {
                List<Result> results = streams.readSnapshot(
                        first.channelId(),
                        content -> requests.stream()
                                .map(request -> lookUp(request, filter, content))
                                .toList());
                post(
                        requests.get(0),
                        () -> finish(first.subscription(), Objects.requireNonNullElse(results, List.of())));
            } catch (RuntimeException e) {
                post(requests.get(0), () -> {
                    throw e;
                });
            }
        });
    }

    private void post(Request request, Runnable outcome) {
        mailbox.post(() -> {
            if (!isolation.run(request.consumer, outcome)) {
                waiting.remove(request.delivery.subscription());
            }
        });
    }

    private static Result lookUp(Request request, SubjectFilter filter, StreamContent content) {
        long last = request.delivery.last();
        SequenceRanges matches = content.matches(
                        filter, request.delivery.first(), last, Integer.MAX_VALUE, WorkBudget.unlimited())
                .ranges();
        SequenceRanges next = content.matches(filter, last + 1, content.last(), 1, WorkBudget.unlimited())
                .ranges();
        return new Result(request, matches, Math.min(next.nextPresent(0), content.last() + 1));
    }

    private void finish(long subscription, List<Result> results) {
        for (Result result : results) {
            Delivery delivery = result.request.delivery;
            SequenceSpan span = delivery.span();
            for (int i = 0; i < result.matches.ranges(); i++) {
                if (span.ceiling(result.matches.first(i)) <= result.matches.last(i)) {
                    result.request.send.accept(delivery.of(span.part(result.matches.first(i), result.matches.last(i))));
                }
            }
            skipped.onLookedUp(
                    result.request.consumer,
                    delivery,
                    result.matches.complement(span.first(), span.last()),
                    result.nextMatch);
        }
        List<Request> queued = Objects.requireNonNull(waiting.remove(subscription));
        if (!queued.isEmpty()) {
            start(queued);
        }
    }
}

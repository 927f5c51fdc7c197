package io.stanchion.chaos.checker;

import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.Publishes.Publish;
import io.stanchion.chaos.checker.input.StoredMessage;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.workload.MessageStamp;
import io.stanchion.raftsm.model.PublishFence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The messages of one writer are stored in the order of their numbers, also if its connection breaks. There are two exceptions. The writer has
 * opened a new session in between, which makes it another publisher. Or a message from the old connection was in flight for so long that the
 * {@link PublishFence} may have expired.
 */
public final class PublisherOrder implements Checker {
    /** With a margin, because the log's clock and that of the clients may differ. */
    private static final long FENCE_NANOS_MIN = PublishFence.TTL_NANOS * 9 / 10;

    @Override
    public String name() {
        return "publisher-order";
    }

    @Override
    public List<Finding> check(CheckerInput input) {
        Exemptions exemptions = new Exemptions(input.history());
        List<Finding> findings = new ArrayList<>();
        input.stores().stream()
                .limit(1)
                .forEach(store -> store.channels().values().forEach(channel -> {
                    Map<Integer, Publish> greatest = new HashMap<>();
                    for (StoredMessage message : channel.messages()) {
                        MessageStamp stamp = message.stamp();
                        Publish publish =
                                stamp == null ? null : input.publishes().of(stamp);
                        if (publish != null && publish.isOfStreaming()) {
                            checkOrder(publish, message.timestamp(), greatest, exemptions, findings);
                        }
                    }
                }));
        return findings;
    }

    private void checkOrder(
            Publish publish,
            long storedNanos,
            Map<Integer, Publish> greatest,
            Exemptions exemptions,
            List<Finding> findings) {
        int writer = publish.stamp().writer();
        Publish before = greatest.get(writer);
        if (before == null || before.stamp().counter() < publish.stamp().counter()) {
            greatest.put(writer, publish);
        } else if (!exemptions.cover(publish.invoked(), storedNanos, before.invoked())) {
            List<Event> evidence = new ArrayList<>(publish.evidence());
            evidence.addAll(before.evidence());
            findings.add(new Finding(
                    name(), publish.stamp() + " is stored after " + before.stamp() + " of the same writer", evidence));
        }
    }

    private record Exemptions(Disconnects sessions, Disconnects links) {
        Exemptions(History history) {
            this(Disconnects.in(history, Action.CONNECT), Disconnects.in(history, Action.DISCONNECT));
        }

        /**
         * The fence begins with the first message of the new connection: after the older message was sent, but maybe long before the younger.
         *
         * @param storedNanos the timestamp of the older message
         */
        boolean cover(Event older, long storedNanos, Event younger) {
            boolean mayHaveOutlivedFence =
                    storedNanos - TimeUnit.MILLISECONDS.toNanos(older.wallMillis()) >= FENCE_NANOS_MIN
                            && links.any(older.process(), older.nanos(), younger.nanos() + Disconnects.NOTICE_NANOS);
            return mayHaveOutlivedFence || sessions.any(older.process(), older.nanos(), younger.nanos());
        }
    }
}

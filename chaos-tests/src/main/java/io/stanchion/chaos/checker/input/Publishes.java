package io.stanchion.chaos.checker.input;

import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.MessageStamp;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The outcome of each publish to a channel, by its stamp. The channels of the bridge also get publishes of JetStream. */
public final class Publishes {
    private final Map<MessageStamp, Publish> byStamp = new LinkedHashMap<>();

    private Publishes() {}

    /** One publish. Without an end event, its outcome is unknown. */
    public record Publish(
            MessageStamp stamp, Event invoked, @Nullable Event ended) {
        public boolean isAcknowledged() {
            return ended != null && ended.phase() == Phase.OK;
        }

        /** Unlike JetStream's, the publishes of NATS Streaming leave their writer in order, and take one path through a link. */
        public boolean isOfStreaming() {
            return invoked.action() == Action.PUBLISH;
        }

        public boolean isRefused() {
            return ended != null && ended.phase() == Phase.FAIL;
        }

        /** When the acknowledgement arrived; {@code Long.MAX_VALUE} if there was none. */
        public long acknowledgedNanos() {
            Event end = ended;
            return end != null && end.phase() == Phase.OK ? end.nanos() : Long.MAX_VALUE;
        }

        public List<Event> evidence() {
            Event end = ended;
            return end == null ? List.of(invoked) : List.of(invoked, end);
        }
    }

    static Publishes of(History history) {
        Publishes publishes = new Publishes();
        history.select(event -> event.action() == Action.PUBLISH
                        || (event.action() == Action.STREAM_PUBLISH && BridgePlan.SUBJECTS.contains(event.channel())))
                .forEach(publishes::add);
        return publishes;
    }

    private void add(Event event) {
        MessageStamp stamp = new MessageStamp(event.writer(), event.counter(), event.channel());
        if (event.phase() == Phase.INVOKE) {
            byStamp.put(stamp, new Publish(stamp, event, null));
        } else {
            byStamp.computeIfPresent(stamp, (known, publish) -> new Publish(known, publish.invoked(), event));
        }
    }

    public @Nullable Publish of(MessageStamp stamp) {
        return byStamp.get(stamp);
    }

    /** When the message of a delivery was published; the time of the delivery if it never was. */
    public long invokedNanosOf(Event delivery) {
        Publish publish = of(new MessageStamp(delivery.writer(), delivery.counter(), delivery.channel()));
        return (publish == null ? delivery : publish.invoked()).nanos();
    }

    public Collection<Publish> all() {
        return byStamp.values();
    }

    public Stream<Publish> acknowledged() {
        return byStamp.values().stream().filter(Publish::isAcknowledged);
    }
}

package io.stanchion.node.raft;

import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishConditionsOrBuilder;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the apply time that one account has in flight from this node. Entries are applied in order, so that is how long the account can delay all
 * others. The rest of its work waits in the {@link ProposalQueue}, where others pass it.
 *
 * <p>The leader measures each command, and an item is expected to take as long as those of the last answered batch. For example, 10 000 messages of
 * 5 µs fit into the window, but only two of 30 ms. A measurement comes too late for a burst that follows cheap work. So an item whose cost depends
 * on the stored state is charged at least a fixed amount. An empty window takes any item: a wrong measurement, as after a pause of the garbage
 * collector, costs a few round trips and stops nobody.
 *
 * <p>The leader republishes messages after it has applied them. If that is behind, it names a pause, which holds up only the messages for
 * that stream, apart from republished and imported ones. The pause also counts as their apply time, so that only a few messages follow it.
 *
 * <p>Owned by the thread that works for {@link BatchingProposer}.
 */
final class ApplyTimeLimiter {
    static final long NANOS_MAX = 50_000_000L;

    /** The expected time rises at once, and falls by at most this factor with each answer. */
    private static final int DECAY = 4;

    /** Even one short pattern may be compared with all subjects of an account, or with all filters of a work queue. */
    private static final long OVERLAP_CHECK_NANOS = NANOS_MAX / 8;

    /** The filters of a consumer are indexed, and compared with a limited number of others. */
    private static final long CONSUMER_CONFIG_NANOS = NANOS_MAX / 16;

    private static final long CONSUMER_CONFIG_BYTE_NANOS = 10_000;

    /** A search among stored messages or subscriptions. */
    private static final long SEARCH_NANOS = NANOS_MAX / 256;

    /** A member that leaves a queue group may hold all pending ranges of the group, and passes them to the next member that leaves. */
    private static final long CLOSE_NANOS = NANOS_MAX / 32;

    private static final long COPIED_MESSAGE_NANOS = 10_000;

    /** After this time, the messages of a stream are no longer charged for its last pause. */
    private static final long PAUSE_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long itemNanos;
    private long inFlightNanos;

    /** By {@link #pauseKeyOf}; usually empty. */
    private final Map<String, Pause> pauses = new HashMap<>();

    /** @param itemNanos what an item is charged after the pause */
    private record Pause(long endNanos, long itemNanos) {}

    /** What one batch has taken from the windows. */
    static final class Charges {
        private final IdentityHashMap<ApplyTimeLimiter, Charge> byWindow = new IdentityHashMap<>(2);
        private final List<Charge> byCommand = new ArrayList<>();
        private final List<@Nullable String> pauseKeys = new ArrayList<>();

        /** @param commands how many the batch has with this item. The messages of a run share one */
        void add(ApplyTimeLimiter window, ProposalItem item, int commands) {
            Charge charge = byWindow.computeIfAbsent(window, Charge::new);
            Pause pause = window.pauseOf(item);
            long nanos = Math.max(Math.max(window.itemNanos, nanosMinOf(item)), pause == null ? 0 : pause.itemNanos);
            window.inFlightNanos += nanos;
            charge.expectedNanos += nanos;
            charge.items++;
            if (byCommand.size() < commands) {
                byCommand.add(charge);
                pauseKeys.add(pauseKeyOf(item));
            }
        }

        /** @param pauseMicros for each command up to the last one with a pause */
        void pause(List<Integer> pauseMicros, long now) {
            for (int i = 0; i < byCommand.size(); i++) {
                String key = pauseKeys.get(i);
                Charge charge = byCommand.get(i);
                long nanos = i < pauseMicros.size() ? TimeUnit.MICROSECONDS.toNanos(pauseMicros.get(i)) : 0;
                if (key != null && (nanos > 0 || !charge.window.pauses.isEmpty())) {
                    charge.window.pause(key, nanos, charge.items, now);
                }
            }
            for (ApplyTimeLimiter window : byWindow.keySet()) {
                window.pauses.values().removeIf(pause -> now - pause.endNanos > PAUSE_MEMORY_NANOS);
            }
        }

        /** @param applyMicros for each command; empty if they were not measured */
        void release(List<Integer> applyMicros) {
            for (int i = 0; i < applyMicros.size(); i++) {
                byCommand.get(i).measuredNanos += TimeUnit.MICROSECONDS.toNanos(applyMicros.get(i));
            }
            byWindow.forEach(ApplyTimeLimiter::release);
        }
    }

    private static final class Charge {
        private final ApplyTimeLimiter window;
        private int items;
        private long expectedNanos;
        private long measuredNanos;

        Charge(ApplyTimeLimiter window) {
            this.window = window;
        }
    }

    boolean isFull() {
        return inFlightNanos >= NANOS_MAX;
    }

    /** For how long this item must still wait, because the republishing of its stream is behind; usually 0. */
    long pauseNanosOf(ProposalItem item, long now) {
        Pause pause = pauseOf(item);
        return pause == null ? 0 : Math.max(0, pause.endNanos - now);
    }

    private @Nullable Pause pauseOf(ProposalItem item) {
        return pauses.isEmpty()
                        || (item instanceof ProposalItem.MessagePart message
                                && message.publisher().startsWith(StreamPublication.UNPAUSED_PREFIX))
                ? null
                : pauses.get(pauseKeyOf(item));
    }

    /** The stream of a message, or of a step of a mirror, a source or a schedule; null for other items. */
    private static @Nullable String pauseKeyOf(ProposalItem item) {
        if (item instanceof ProposalItem.MessagePart message) {
            return message.publication().channel();
        }
        return item instanceof ProposalItem.Command command
                        && command.proto().getStream().hasPublish()
                ? command.proto().getStream().getName()
                : null;
    }

    private void pause(String key, long nanos, int items, long now) {
        Pause former = pauses.get(key);
        if (former != null) {
            long endNanos = nanos > 0 && now + nanos - former.endNanos > 0 ? now + nanos : former.endNanos;
            pauses.put(key, new Pause(endNanos, Math.max(former.itemNanos / DECAY, nanos / items)));
        } else if (nanos > 0) {
            pauses.put(key, new Pause(now + nanos, nanos / items));
        }
    }

    private void release(Charge charge) {
        inFlightNanos -= charge.expectedNanos;
        itemNanos = Math.max(itemNanos / DECAY, charge.measuredNanos / charge.items);
    }

    private static long nanosMinOf(ProposalItem item) {
        if (item instanceof ProposalItem.Command command) {
            return nanosMinOf(command.proto());
        } else if (item instanceof ProposalItem.Publish publish
                && publish.publication() instanceof StreamPublication message) {
            PublishProto batch = message.atomicBatch();
            if (batch != null) {
                return SEARCH_NANOS
                        * batch.getConditionsList().stream()
                                .filter(ApplyTimeLimiter::searches)
                                .count();
            }
            PublishConditions.Builder conditions = message.conditions();
            return conditions != null && searches(conditions) ? SEARCH_NANOS : 0;
        }
        return 0;
    }

    private static boolean searches(PublishConditionsOrBuilder conditions) {
        return !conditions.getExpectedSubject().isEmpty();
    }

    private static boolean hasFullOverlapCheck(CommandProto command) {
        StreamCommand stream = command.getStream();
        return stream.hasCreate()
                || stream.hasUpdate()
                || stream.getLoad().hasBegin()
                || stream.getLoad().hasFinish()
                || stream.getLoad().hasConsumer()
                || command.getPutConsumer().getFullOverlapCheck();
    }

    private static long nanosMinOf(CommandProto command) {
        StreamCommand stream = command.getStream();
        if (hasFullOverlapCheck(command)) {
            return OVERLAP_CHECK_NANOS;
        } else if (command.hasPutConsumer()) {
            return CONSUMER_CONFIG_NANOS + CONSUMER_CONFIG_BYTE_NANOS * command.getSerializedSize();
        }
        return switch (command.getCommandCase()) {
            case STREAM ->
                SEARCH_NANOS
                        + COPIED_MESSAGE_NANOS * stream.getLoad().getMessages().getSequencesCount()
                        + COPIED_MESSAGE_NANOS * stream.getPublish().getCopy().getSequencesCount();
            case CLOSE_SUBSCRIPTION, CLOSE_SESSION -> CLOSE_NANOS;
            case SUBSCRIBE, DELETE_CONSUMER -> SEARCH_NANOS;
            default -> 0;
        };
    }
}

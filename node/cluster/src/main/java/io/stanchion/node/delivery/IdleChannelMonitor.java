package io.stanchion.node.delivery;

import io.stanchion.node.config.syntax.Sizes;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ExpireChannelProto;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.ArmIdleTimer;
import io.stanchion.raftsm.effect.Effect.ChannelCreated;
import io.stanchion.raftsm.effect.Effect.ChannelDeleted;
import io.stanchion.raftsm.effect.Effect.LimitsReached;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when channels are created and deleted, and watches channels without subscriptions. When a channel may have been idle for too long,
 * the leader proposes to delete it, and {@code apply} decides. So a timer that fires too early does no harm, and a new message need not
 * move it. Owned by the thread {@code leader-term}.
 */
final class IdleChannelMonitor {
    private static final Logger logger = LoggerFactory.getLogger(IdleChannelMonitor.class);

    private final Proposer proposer;
    private final LeaderClocks clocks;

    /** By channel ID, on the log's clock. */
    private final DeadlineQueue<Long> deadlines = new DeadlineQueue<>();

    /** Names of the channels with a timer. */
    private final Map<Long, String> names = new HashMap<>();

    IdleChannelMonitor(Proposer proposer, LeaderClocks clocks) {
        this.proposer = proposer;
        this.clocks = clocks;
    }

    /** Handles effects about channels. Returns false for all other effects. */
    boolean perform(Effect effect) {
        if (effect instanceof ArmIdleTimer arm) {
            names.put(arm.channelId(), arm.channel());
            deadlines.set(arm.channelId(), arm.deadlineNanos());
        } else if (effect instanceof ChannelCreated created) {
            logger.info("STREAM: Channel \"{}\" has been created", created.channel());
        } else if (effect instanceof ChannelDeleted deleted) {
            forget(deleted.channelId());
            logger.info("STREAM: Channel \"{}\" has been deleted", deleted.channel());
        } else if (effect instanceof LimitsReached full) {
            warn(full);
        } else {
            return false;
        }
        return true;
    }

    private static void warn(LimitsReached full) {
        logger.warn(
                "STREAM: Reached limits for store \"{}\" (msgs={}/{} bytes={}/{}),"
                        + " dropping old messages to make room for new ones",
                full.channel(),
                full.messages(),
                full.maxMessages(),
                Sizes.printRounded(full.bytes()),
                Sizes.printRounded(full.maxBytes()));
    }

    void fire() {
        if (names.isEmpty()) {
            return;
        }
        long now = clocks.logNanos();
        for (Long due = deadlines.pollDue(now); due != null; due = deadlines.pollDue(now)) {
            long channelId = due;
            deadlines.set(due, now + Proposer.REPEAT_NANOS);
            ExpireChannelProto delete = ExpireChannelProto.newBuilder()
                    .setChannel(names.get(due))
                    .setChannelId(channelId)
                    .build();
            CommandProto command =
                    CommandProto.newBuilder().setExpireChannel(delete).build();
            long repeat = now + Proposer.REPEAT_NANOS;
            proposer.propose(command, reply -> onReply(channelId, repeat, reply.hasRefusal()));
        }
    }

    /** On the log's clock, or {@link DeadlineQueue#NONE}. */
    long next() {
        return deadlines.earliest();
    }

    int size() {
        return names.size();
    }

    /** Removes the timer, unless an effect has set a new one in the meantime: that means the channel is still watched. */
    private void onReply(long channelId, long repeat, boolean isRefused) {
        if (deadlines.of(channelId) != repeat) {
            return;
        }
        if (!isRefused) {
            forget(channelId);
        } else {
            deadlines.set(channelId, clocks.logNanos() + Proposer.RETRY_NANOS);
        }
    }

    private void forget(long channelId) {
        deadlines.remove(channelId);
        names.remove(channelId);
    }
}

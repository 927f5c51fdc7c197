package io.stanchion.raftsm.model;

import io.stanchion.raftsm.effect.Effect.ArmIdleTimer;

/**
 * Schedules the leader's checks of whether an unused channel must be deleted, see {@code max_inactivity}. A channel is
 * unused if it has no connected subscriber and no consumer of JetStream, and gets no messages. An imported channel is not deleted before its first
 * client has come, because that may be long after the import. No channel is deleted while the cluster waits for an
 * import.
 */
public final class InactivityTimers {
    private final MachineHeader header;

    InactivityTimers(MachineHeader header) {
        this.header = header;
    }

    /** Whether the channel has been unused for longer than its limit. */
    public boolean isIdleTooLong(Channel channel) {
        long max = channel.limits().maxInactivityNanos();
        return max > 0
                && !header.isImportAwaited
                && isUnused(channel)
                && !channel.awaitsClients()
                && header.activeNanos() - channel.activeNanos() >= max;
    }

    private static boolean isUnused(Channel channel) {
        return channel.hasNoOnlineSubscription() && !JetStreamMembers.areUsing(channel);
    }

    /** Makes the leader check the channel when its limit is reached. Does nothing if it is in use. */
    public void arm(Channel channel, EffectCollector out) {
        long max = channel.limits().maxInactivityNanos();
        if (max > 0 && !header.isImportAwaited && isUnused(channel)) {
            long begin = channel.awaitsClients() ? header.activeNanos() : channel.activeNanos();
            long deadline = Math.min(MachineHeader.CLOCK_MAX, max) + begin + header.leaderlessNanos;
            out.add(new ArmIdleTimer(channel.name(), channel.id(), Math.min(MachineHeader.CLOCK_MAX, deadline)));
        }
    }
}

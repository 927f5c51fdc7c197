package io.stanchion.node.delivery;

import io.stanchion.proto.command.BeginTermProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConfigureProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.command.TickProto;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposals that every leader makes: first its settings, then the start of its term, then regular ticks that move the log's clock. Each is
 * repeated until it is applied. Each names its term, so a proposal that is applied in a later term has no effect. Owned by the thread
 * {@code leader-term}.
 */
final class TermProposals {
    private static final Logger logger = LoggerFactory.getLogger(TermProposals.class);
    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final long HELD_POLL_NANOS = NANOS_PER_MILLI;
    /** The least delay of a tick for an expiring message. */
    private static final long EXPIRY_DELAY_NANOS_MIN = 50_000_000L;

    /** The same after another such tick, so that a stream whose messages expire all the time causes few entries. */
    private static final long REPEATED_EXPIRY_DELAY_NANOS_MIN = 250_000_000L;

    private static final CommandProto TICK =
            CommandProto.newBuilder().setTick(TickProto.getDefaultInstance()).build();

    private final long term;
    private final Proposer proposer;
    private final LeaderClocks clocks;
    private final long tickNanos;
    private final DeadlineQueue<CommandProto> due = new DeadlineQueue<>();
    private final CommandProto takeOver;
    private CommandProto configure = CommandProto.getDefaultInstance();

    private BooleanSupplier mayBegin = () -> true;
    private boolean hasBegun;

    /** Whether ticks are needed to expire messages. */
    private boolean ticking;

    /** Whether an operator has set an age limit for a channel. */
    private boolean isAnyOwnAge;

    private boolean isTickUnanswered;
    private boolean isTickUrgent;
    private boolean wasTickForExpiry;

    /** When a message of a stream expires next, on the log's clock; each tick reports it anew. */
    private long expiryNanos = Long.MAX_VALUE;

    TermProposals(long term, LeaderSettings settings, Proposer proposer, LeaderClocks clocks) {
        this.term = term;
        this.proposer = proposer;
        this.clocks = clocks;
        this.tickNanos = settings.tickMillis() * NANOS_PER_MILLI;
        configure(settings.machine());
        takeOver = CommandProto.newBuilder()
                .setBeginTerm(BeginTermProto.newBuilder().setTerm(term))
                .build();
        due.set(takeOver, clocks.monotonicNanos() + settings.graceMillis() * NANOS_PER_MILLI);
    }

    /** Nothing is proposed until the condition has been true once. */
    void beginOnlyIf(BooleanSupplier condition) {
        mayBegin = condition;
    }

    private boolean isHeld() {
        hasBegun = hasBegun || mayBegin.getAsBoolean();
        return !hasBegun;
    }

    /** Proposes these settings, replacing any that were not proposed yet. */
    void configure(SettingsProto machine) {
        long now = clocks.monotonicNanos();
        due.remove(configure);
        configure = CommandProto.newBuilder()
                .setConfigure(ConfigureProto.newBuilder().setSettings(machine).setTerm(term))
                .build();
        due.set(configure, now);
        boolean ages = machine.getMaxAgeNanos() != 0
                || machine.getChannelLimitsList().stream().anyMatch(limits -> limits.getMaxAgeNanos() != 0);
        tickWhile(ages || isAnyOwnAge);
    }

    /** Keeps proposing ticks for the rest of this term, regardless of the settings, so that messages expire. */
    void keepTicking() {
        isAnyOwnAge = true;
        tickWhile(true);
    }

    private void tickWhile(boolean isAnythingAging) {
        if (isAnythingAging && !ticking) {
            tickIn(tickNanos);
        }
        ticking = isAnythingAging;
    }

    /** One entry could not trim everything: the next tick comes at once, or when the present one is answered. */
    void tickNow() {
        isTickUrgent = true;
        tickIn(0);
    }

    /** Moves the next tick forward to this time of the log's clock, if it would come later. */
    void tickBy(long deadlineNanos) {
        expiryNanos = Math.min(expiryNanos, deadlineNanos);
        long nanos = nanosUntilTick();
        if (due.of(TICK) != DeadlineQueue.NONE && due.of(TICK) - clocks.monotonicNanos() > nanos) {
            tickIn(nanos);
        }
    }

    private long nanosUntilTick() {
        long delayMin = wasTickForExpiry ? REPEATED_EXPIRY_DELAY_NANOS_MIN : EXPIRY_DELAY_NANOS_MIN;
        return expiryNanos == Long.MAX_VALUE
                ? tickNanos
                : Math.min(tickNanos, Math.max(delayMin, expiryNanos - clocks.logNanos()));
    }

    /** Proposes the start of the term without further waiting. Does nothing if it was proposed already. */
    void beginTermNow() {
        if (due.of(takeOver) != DeadlineQueue.NONE) {
            due.set(takeOver, clocks.monotonicNanos());
        }
    }

    private void tickIn(long nanos) {
        if (!isTickUnanswered) {
            due.set(TICK, clocks.monotonicNanos() + nanos);
        }
    }

    void propose() {
        if (isHeld()) {
            return;
        }
        long now = clocks.monotonicNanos();
        for (CommandProto command = due.pollDue(now); command != null; command = due.pollDue(now)) {
            CommandProto proposed = command;
            if (command.hasTick()) {
                isTickUnanswered = true;
                isTickUrgent = false;
                wasTickForExpiry = expiryNanos <= clocks.logNanos();
                expiryNanos = Long.MAX_VALUE;
            }
            proposer.propose(proposed, reply -> onReply(proposed, reply.getRefusal()));
        }
    }

    long next() {
        return isHeld() ? clocks.monotonicNanos() + HELD_POLL_NANOS : due.earliest();
    }

    private void onReply(CommandProto command, Refusal refusal) {
        long now = clocks.monotonicNanos();
        if (command.hasTick()) {
            isTickUnanswered = false; // never two at once
            if (isTickUrgent || ticking) {
                tickIn(isTickUrgent ? 0 : nanosUntilTick());
            }
        } else if (refusal.getCode() != Refusal.Code.NONE && (!command.hasConfigure() || command.equals(configure))) {
            logger.warn("STREAM: {} was refused, trying again: {}", command.getCommandCase(), refusal.getCode());
            due.set(command, now + Proposer.RETRY_NANOS);
        }
    }
}

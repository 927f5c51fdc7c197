package io.stanchion.raftsm.delivery.jetstream;

import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;

/** Delays the messages of a consumer with a rate limit, or with the replay policy {@code original}. Owned by the leader's thread. */
final class DeliveryPacer {
    /** The size of the token bucket, as in nats-server with its default {@code max_payload}. */
    private static final double BURST_BYTES = 1 << 20;

    private static final double BIT_NANOS_PER_BYTE = 8e9;

    /** Messages up to this sequence keep their original intervals; 0 for none. */
    private final long replayUntil;

    /** 0 without a rate limit. */
    private double nanosPerByte;

    /** The token bucket is full at this time. */
    private double fullNanos;

    /** The time of a delivery minus the timestamp of its message, during a replay. */
    private long replayOffsetNanos;

    private boolean isReplaying;
    private long waitUntilNanos;

    DeliveryPacer(JetStreamMemberState state) {
        boolean isOriginal = state.config().getReplayPolicy() == ConsumerConfig.ReplayPolicy.REPLAY_ORIGINAL;
        replayUntil = isOriginal ? state.record().getLastAtCreation() : 0;
        configure(state.config());
    }

    void configure(ConsumerConfig config) {
        nanosPerByte = config.getRateLimitBps() > 0 ? BIT_NANOS_PER_BYTE / config.getRateLimitBps() : 0;
        fullNanos = 0;
        waitUntilNanos = 0;
    }

    /** The time before which the next message is not sent. */
    long waitUntilNanos() {
        return waitUntilNanos;
    }

    /** Whether a message may be sent now. A redelivery has the sequence {@code Long.MAX_VALUE}. */
    boolean allows(long sequence, long timestampNanos, int bytes, long nowNanos) {
        if (nanosPerByte > 0) {
            waitUntilNanos = (long) (fullNanos - Math.max(0, BURST_BYTES - bytes) * nanosPerByte);
        }
        // A timestamp in the future is from a wrong clock, and the pause before it has never happened.
        if (isReplaying && sequence <= replayUntil && timestampNanos <= nowNanos) {
            waitUntilNanos = Math.max(waitUntilNanos, timestampNanos + replayOffsetNanos);
        }
        return nowNanos >= waitUntilNanos;
    }

    void onSent(long sequence, long timestampNanos, int bytes, long nowNanos) {
        if (nanosPerByte > 0) {
            fullNanos = Math.max(fullNanos, (double) nowNanos) + bytes * nanosPerByte;
        }
        if (sequence <= replayUntil) {
            isReplaying = true;
            replayOffsetNanos = nowNanos - timestampNanos;
        }
    }
}

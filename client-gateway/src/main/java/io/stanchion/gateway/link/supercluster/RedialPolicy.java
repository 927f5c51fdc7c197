package io.stanchion.gateway.link.supercluster;

import io.stanchion.gateway.link.RetryPolicy;

/**
 * When to dial a cluster again. A round tries all its servers in quick succession, so that one dead server costs little time. A link counts as
 * failed until the other server has accepted the login. Owned by the control loop.
 */
final class RedialPolicy {
    static final long NEXT_SERVER_MILLIS = 100;
    static final long NEXT_ROUND_MILLIS = 1_000;
    static final long BACKOFF_MAX_MILLIS = 30_000;

    private static final int DOUBLINGS_MAX = 5;

    private boolean wasAccepted;
    private int failuresInRound;
    private long failedRounds;

    void onAccepted() {
        wasAccepted = true;
        failuresInRound = 0;
        failedRounds = 0;
    }

    /**
     * To be called when an attempt or a link has ended. Returns the delay without jitter, or {@link RetryPolicy#GIVE_UP}.
     *
     * @param servers the number of known URLs
     * @param isRequired whether {@code connect_retries} does not apply
     */
    long nextDelayMillis(SuperClusterConfig config, int servers, boolean isRequired) {
        if (wasAccepted || ++failuresInRound < servers) {
            wasAccepted = false;
            return NEXT_SERVER_MILLIS;
        }
        failuresInRound = 0;
        failedRounds++;
        if (!isRequired && failedRounds > config.connectRetries()) {
            return RetryPolicy.GIVE_UP;
        }
        long doublings = config.hasConnectBackoff() ? Math.min(failedRounds - 1, DOUBLINGS_MAX) : 0;
        return Math.min(NEXT_ROUND_MILLIS << doublings, BACKOFF_MAX_MILLIS);
    }
}

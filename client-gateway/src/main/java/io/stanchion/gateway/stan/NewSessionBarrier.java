package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Timers;

/**
 * Waits until this node's replica has applied a newly opened session. A follower learns of the session some milliseconds after the client.
 * Until then it would treat the previous session with the same client ID as current. It would put that session's number into a subscribe,
 * and the subscribe would be refused if a leader failure delayed it.
 */
final class NewSessionBarrier {
    private static final int POLL_MILLIS = 1;

    /** Bounds the wait of the client. A replica that lags further may refuse the next request. */
    private static final int POLLS_MAX = 200;

    private final SessionView sessions;
    private final Timers timers;

    NewSessionBarrier(SessionView sessions, Timers timers) {
        this.sessions = sessions;
        this.timers = timers;
    }

    /**
     * Does not wait if the client has no previous session.
     *
     * @param then runs on this thread if there is nothing to wait for, otherwise on the timer thread
     */
    void await(String clientId, String heartbeatInbox, Runnable then) {
        boolean isAnyKnown = !sessions.heartbeatInboxOf(clientId).isEmpty();
        poll(clientId, heartbeatInbox, then, isAnyKnown ? POLLS_MAX : 0);
    }

    private void poll(String clientId, String heartbeatInbox, Runnable then, int pollsLeft) {
        if (pollsLeft == 0 || heartbeatInbox.equals(sessions.heartbeatInboxOf(clientId))) {
            then.run();
        } else {
            timers.schedule(POLL_MILLIS, () -> poll(clientId, heartbeatInbox, then, pollsLeft - 1));
        }
    }
}

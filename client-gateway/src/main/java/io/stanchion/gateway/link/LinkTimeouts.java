package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.security.Authenticator;

/**
 * The timeouts of a link. 0 selects the value that clients have.
 *
 * @param loginMillis the time for the whole handshake, to which that of TLS is added
 * @param pingsMax unanswered PINGs; at the next interval the link is stale
 */
public record LinkTimeouts(
        long loginMillis, long pingIntervalMillis, int pingsMax, long writeDeadlineMillis, boolean retriesWrites) {
    public static final LinkTimeouts DEFAULT = new LinkTimeouts(0, 0, 0, 0);

    public LinkTimeouts(long loginMillis, long pingIntervalMillis, int pingsMax, long writeDeadlineMillis) {
        this(loginMillis, pingIntervalMillis, pingsMax, writeDeadlineMillis, true);
    }

    /** @param ofClientsMillis the ping interval that applies if none is set here */
    public LinkTimeouts withPingAtMost(long maxMillis, long ofClientsMillis) {
        long wanted = pingIntervalMillis > 0 ? pingIntervalMillis : ofClientsMillis;
        return new LinkTimeouts(loginMillis, Math.min(wanted, maxMillis), pingsMax, writeDeadlineMillis, retriesWrites);
    }

    long effectiveLoginMillis() {
        return loginMillis > 0 ? loginMillis : Authenticator.TIMEOUT_MILLIS;
    }

    ConnectionLimits applyTo(ConnectionLimits ofClients) {
        return ofClients
                .withPings(
                        pingIntervalMillis > 0 ? pingIntervalMillis : ofClients.pingIntervalMillis(),
                        pingsMax > 0 ? pingsMax : ofClients.pingsOutMax())
                .withWriteDeadline(
                        writeDeadlineMillis > 0 ? writeDeadlineMillis : ofClients.writeDeadlineMillis(), retriesWrites);
    }
}

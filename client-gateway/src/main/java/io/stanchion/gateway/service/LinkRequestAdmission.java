package io.stanchion.gateway.service;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Refusal;

/**
 * Decides whether a request from a link enters a saturated log. A client would be paused, but a pause would stall all other clients behind the
 * link, and the other server closes a link that does not read. So the request is refused instead.
 */
public final class LinkRequestAdmission {
    /** A link may have this much in a saturated log. So a link with little traffic is not refused because of other publishers. */
    public static final int BYTES_MAX = 256 << 10;

    /** The heap that a queued request takes besides its payload. */
    public static final int REQUEST_BYTES = 512;

    public static final Refusal OVERLOADED = Refusals.of(Refusal.Code.OVERLOADED);

    private LinkRequestAdmission() {}

    /** Counts the request in any case; its answer must subtract it again, with {@link LinkAsSender#addPendingBytes}. */
    public static boolean admit(LinkAsSender link, int bytes, ReplicatedLog log, LimitCounters counters) {
        boolean isAdmitted = link.addPendingBytes(bytes) - bytes < BYTES_MAX || !log.isSaturated();
        if (!isAdmitted) {
            counters.record(Limit.LINK_REQUESTS, "refused a request from a link, because the queue of the log is full");
        }
        return isAdmitted;
    }
}

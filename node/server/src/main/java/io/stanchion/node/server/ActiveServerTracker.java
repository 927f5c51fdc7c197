package io.stanchion.node.server;

import io.stanchion.proto.ft.Member;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a member has heard of other servers that are active, or about to be, and what follows from that. A member that holds the lock of its
 * store can have a rival only if the stores differ, or if the lock does not work.
 *
 * <p>A report is <i>verified</i> if it has the nonce of a recent request of this member. Only the configured routes see that, or the
 * subscribers of the probe's subject. Anybody could send the other reports. So they never stop an active server, and never delay a takeover;
 * they only keep a starting server from becoming active. Not thread-safe; reads no clock.
 */
final class ActiveServerTracker {
    /** A rival counts for this long after its last report. Longer than the interval at which an active server probes. */
    static final Duration MEMORY = Duration.ofMillis(2_500);

    /** By then a server that has lost the lock to this member has stopped. */
    static final Duration TAKEOVER_WAIT = Duration.ofSeconds(10);

    /** Needs two reports: a server that has lost its lock while it was frozen may send one before it stops. */
    static final Duration YIELD_TO_SENIOR = Duration.ofMillis(500);

    /** The junior should have stopped by then. If it has not, it has no route to this member. */
    static final Duration YIELD_TO_JUNIOR = Duration.ofSeconds(5);

    private static final Comparator<Member> PRECEDENCE = Comparator.comparing(Member::getState)
            .reversed()
            .thenComparingLong(Member::getActiveSinceMillis)
            .thenComparing(Comparator.comparingInt(Member::getPriority).reversed())
            .thenComparing(Member::getServerId);

    private static final String REMEDY = "; give all members the same store, on a file system with working locks";

    /** One entry for each kind, so that reports cannot use up memory. */
    private final Map<Kind, Streak> streaks = new HashMap<>();

    /** @param isSenior whether the rival has precedence over this member */
    private record Kind(boolean isVerified, boolean isSenior) {}

    /** Reports without a gap. */
    private record Streak(String description, long firstNanos, long lastNanos) {
        boolean hasLasted(Duration time) {
            return lastNanos - firstNanos >= time.toNanos();
        }
    }

    /**
     * Records the state of another member.
     *
     * @param origin completes the description: "at host:6222"
     * @param nanos when the request was sent that the report answers, or when an unsolicited report arrived
     */
    void onReport(Member self, Member other, String origin, boolean isVerified, long nanos) {
        boolean isActive = other.getState() == Member.State.ACTIVE;
        if (isActive || (other.getState() == Member.State.CANDIDATE && self.getState() == Member.State.CANDIDATE)) {
            String id = other.getServerId().replaceAll("\\W", "?");
            record(
                    new Kind(isVerified, PRECEDENCE.compare(other, self) < 0),
                    "serverID \"%.32s\" %s claims to be active%s".formatted(id, origin, REMEDY),
                    nanos);
        }
    }

    /** It may be an active nats-streaming-server. If it is not, its clients expect routes that do not exist. */
    void onNatsServer(String route, long nanos) {
        record(
                new Kind(false, true),
                "the route " + route + " leads to a nats-server or a nats-streaming-server; stop that server, remove"
                        + " the route, or serve its NATS network with streaming.nats_server_url",
                nanos);
    }

    private void record(Kind kind, String description, long nanos) {
        Streak streak = current(kind, nanos).orElse(new Streak(description, nanos, nanos));
        if (nanos - streak.lastNanos >= 0) {
            streaks.put(kind, new Streak(description, streak.firstNanos, nanos));
        }
    }

    private Optional<Streak> current(Kind kind, long nowNanos) {
        return Optional.ofNullable(streaks.get(kind)).filter(streak -> nowNanos - streak.lastNanos < MEMORY.toNanos());
    }

    /** Forgets all reports, because precedence changes with the state of this member. */
    void clear() {
        streaks.clear();
    }

    /** Describes a current rival, if there is one. */
    Optional<String> any(boolean mustBeVerified, long nowNanos) {
        return Stream.of(new Kind(true, true), new Kind(true, false), new Kind(false, true), new Kind(false, false))
                .filter(kind -> kind.isVerified || !mustBeVerified)
                .flatMap(kind -> current(kind, nowNanos).stream())
                .map(Streak::description)
                .findFirst();
    }

    /**
     * Describes the rival because of which a candidate must not become active, if there is one.
     *
     * @param isTakeover whether the candidate has waited for the lock, which shows that it shares its store
     */
    Optional<String> refusingCandidate(boolean isTakeover, long nowNanos) {
        return isTakeover
                ? lasting(new Kind(true, true), TAKEOVER_WAIT, nowNanos)
                : lasting(new Kind(true, true), Duration.ZERO, nowNanos)
                        .or(() -> lasting(new Kind(false, true), Duration.ZERO, nowNanos));
    }

    /** Describes the rival because of which an active server must stop, if there is one. */
    Optional<String> stoppingActive(long nowNanos) {
        return lasting(new Kind(true, true), YIELD_TO_SENIOR, nowNanos)
                .or(() -> lasting(new Kind(true, false), YIELD_TO_JUNIOR, nowNanos));
    }

    private Optional<String> lasting(Kind kind, Duration time, long nowNanos) {
        return current(kind, nowNanos).filter(streak -> streak.hasLasted(time)).map(Streak::description);
    }
}

package io.stanchion.node.server;

import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.proto.ft.Member;
import io.stanchion.proto.ft.Probe;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The probe protocol of one member: writes its requests, answers those of the others, and passes what they report to {@link ActiveServerTracker}. Members
 * of other groups and clusters may use the same network, and are ignored. Thread-safe.
 */
final class FaultToleranceProbe implements ProbeTransport.Receiver {
    private static final Logger log = LoggerFactory.getLogger(FaultToleranceProbe.class);

    private final ProbeCodec codec;
    private final boolean countsRequests;
    private final LongSupplier nanoTime;
    private final SecureRandom random = new SecureRandom();
    private final ActiveServerTracker rivals = new ActiveServerTracker();

    /** When each recent request was sent, by nonce. A reply counts as of that time, so a replayed reply adds nothing. */
    private final Map<Long, Long> requests = new HashMap<>();

    /** The last reply from each route. */
    private final Map<String, Member> members = new TreeMap<>();

    private Member self;
    private boolean hasWarnedOfSecret;

    /** @param countsRequests whether the requests of others count as reports, because this member may not reach their senders */
    FaultToleranceProbe(Member self, ProbeCodec codec, boolean countsRequests, LongSupplier nanoTime) {
        this.self = self;
        this.codec = codec;
        this.countsRequests = countsRequests;
        this.nanoTime = nanoTime;
    }

    /** Changes what this member reports. Replies to earlier requests do not count any more. */
    synchronized void become(Member.State state, int priority, long activeSinceMillis) {
        self = self.toBuilder()
                .setState(state)
                .setPriority(priority)
                .setActiveSinceMillis(activeSinceMillis)
                .build();
        requests.clear();
        rivals.clear();
    }

    synchronized byte[] newRequest() {
        long now = nanoTime.getAsLong();
        requests.values().removeIf(sent -> now - sent > ActiveServerTracker.MEMORY.toNanos());
        long nonce = random.nextLong();
        requests.put(nonce, now);
        return codec.encode(Probe.newBuilder().setSender(self).setNonce(nonce).build());
    }

    @Override
    public synchronized Optional<byte[]> onMessage(byte[] bytes, String origin) {
        Optional<Probe> received = ofGroup(bytes, origin);
        if (received.isEmpty()) {
            return Optional.empty();
        }
        Probe probe = received.get();
        if (probe.getIsReply()) {
            onReply(probe, origin);
            return Optional.empty();
        }
        if (countsRequests) {
            rivals.onReport(self, probe.getSender(), origin, false, nanoTime.getAsLong());
        }
        return Optional.of(
                codec.encode(probe.toBuilder().setSender(self).setIsReply(true).build()));
    }

    @Override
    public synchronized void onRouteReply(byte[] bytes, String route) {
        String origin = "at " + route;
        ofGroup(bytes, origin).filter(Probe::getIsReply).ifPresent(reply -> {
            members.put(route, reply.getSender());
            onReply(reply, origin);
        });
    }

    private void onReply(Probe reply, String origin) {
        Long sentNanos = requests.get(reply.getNonce());
        if (sentNanos != null) {
            rivals.onReport(self, reply.getSender(), origin, true, sentNanos);
        }
    }

    @Override
    public synchronized void onNatsServer(String route) {
        rivals.onNatsServer(route, nanoTime.getAsLong());
    }

    /** Empty unless the bytes are an authentic probe of another member of this group. */
    private Optional<Probe> ofGroup(byte[] bytes, String origin) {
        Optional<ProbeCodec.Received> received =
                codec.decode(bytes).filter(found -> isOtherMember(found.probe().getSender()));
        if (received.isPresent() && !received.get().isAuthentic() && !hasWarnedOfSecret) {
            hasWarnedOfSecret = true;
            log.warn(
                    "STREAM: ft: ignoring a probe {} that lacks this member's secret; set the same ft_secret on all members",
                    origin);
        }
        return received.filter(ProbeCodec.Received::isAuthentic).map(ProbeCodec.Received::probe);
    }

    private boolean isOtherMember(Member sender) {
        return sender.getClusterId().equals(self.getClusterId())
                && sender.getGroup().equals(self.getGroup())
                && !sender.getServerId().equals(self.getServerId());
    }

    /** See {@link ActiveServerTracker#any}. */
    synchronized Optional<String> anyRival(boolean mustBeVerified) {
        return rivals.any(mustBeVerified, nanoTime.getAsLong());
    }

    /** See {@link ActiveServerTracker#refusingCandidate}. */
    synchronized Optional<String> rivalRefusingCandidate(boolean isTakeover) {
        return rivals.refusingCandidate(isTakeover, nanoTime.getAsLong());
    }

    /** See {@link ActiveServerTracker#stoppingActive}. */
    synchronized Optional<String> rivalStoppingActive() {
        return rivals.stoppingActive(nanoTime.getAsLong());
    }

    /** Where clients will reach the members at the routes when one of them takes over. Includes members that are down by now. */
    synchronized ClientAddresses memberAddresses() {
        return new ClientAddresses(urls(Member::getClientUrlsList), urls(Member::getWebsocketUrlsList));
    }

    private List<String> urls(Function<Member, List<String>> ofMember) {
        return members.values().stream()
                .flatMap(member -> ofMember.apply(member).stream())
                .distinct()
                .toList();
    }
}

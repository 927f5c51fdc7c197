package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.LinkTotals;
import io.stanchion.gateway.link.status.LinkTraffic;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The open links of a node, and the sums of those that have ended. Thread-safe. */
public final class LinkDirectory {
    // Guarded by this
    private final Set<Link> open = new LinkedHashSet<>();
    private final Map<LinkProtocol, Ended> ended = new EnumMap<>(LinkProtocol.class);
    private @Nullable CloseReason closeReason;

    private static final class Ended {
        final Map<CloseReason, Long> byReason = new EnumMap<>(CloseReason.class);
        LinkTraffic traffic = LinkTraffic.NONE;
        long failedHandshakes;
    }

    public ServerLinksStatus status(List<LinkServiceStatus> services) {
        List<LinkStatus> links = new ArrayList<>();
        Map<LinkProtocol, LinkTotals> totals = new EnumMap<>(LinkProtocol.class);
        for (LinkProtocol protocol : LinkProtocol.values()) {
            links.addAll(statuses(protocol));
            totals.put(protocol, totals(protocol));
        }
        return new ServerLinksStatus(services, links, totals);
    }

    /** The established links, oldest first. */
    public List<LinkStatus> statuses(LinkProtocol protocol) {
        return established(protocol).stream().map(LinkDirectory::statusOf).toList();
    }

    /** Closes an established link for an operator. Returns its last status; empty if there is no such link. */
    public Optional<LinkStatus> disconnect(LinkProtocol protocol, long id) {
        Optional<Link> found =
                established(protocol).stream().filter(link -> link.id() == id).findAny();
        Optional<LinkStatus> status = found.map(LinkDirectory::statusOf);
        found.ifPresent(link -> link.close(CloseReason.KICKED));
        return status;
    }

    public synchronized LinkTotals totals(LinkProtocol protocol) {
        Ended past = endedOf(protocol);
        List<Link> links = established(protocol);
        return new LinkTotals(
                links.size(),
                links.stream()
                        .mapToLong(link -> link.output().buffer().pendingBytes())
                        .sum(),
                links.stream().map(LinkDirectory::trafficOf).reduce(past.traffic, LinkTraffic::plus),
                Map.copyOf(past.byReason),
                past.failedHandshakes);
    }

    private static LinkStatus statusOf(Link link) {
        return new LinkStatus(
                link.id(),
                link.protocol(),
                link.isDialled(),
                link.isWebSocket(),
                link.ip(),
                link.port(),
                link.identity(),
                link.start(),
                Instant.now().minusNanos(link.pings().idleNanos()),
                link.roundTripNanos(),
                link.output().buffer().pendingBytes(),
                trafficOf(link),
                link.tls().version(),
                link.tls().cipherSuite(),
                link.streaming(),
                link.bindings().stream()
                        .filter(binding -> !binding.isClosed())
                        .map(LinkAccountBinding::status)
                        .sorted(Comparator.comparing(LinkStatus.AccountInterest::account))
                        .toList());
    }

    private static LinkTraffic trafficOf(Link link) {
        LinkInput in = link.input();
        LinkOutput out = link.output();
        return new LinkTraffic(
                in.messages.get(),
                in.bytes.get(),
                in.oversized.get(),
                in.dropped.get(),
                out.messages.get(),
                out.bytes.get(),
                out.oversized.get());
    }

    private synchronized List<Link> established(LinkProtocol protocol) {
        return open.stream()
                .filter(link -> link.protocol() == protocol && link.wasEstablished())
                .toList();
    }

    private Ended endedOf(LinkProtocol protocol) {
        return ended.computeIfAbsent(protocol, first -> new Ended());
    }

    void onOpened(Link link) {
        CloseReason reason;
        synchronized (this) {
            open.add(link);
            reason = closeReason;
        }
        if (reason != null) {
            link.close(reason);
        }
    }

    synchronized void onClosed(Link link, CloseReason reason) {
        open.remove(link);
        Ended past = endedOf(link.protocol());
        if (link.wasEstablished()) {
            past.byReason.merge(reason, 1L, Long::sum);
            past.traffic = past.traffic.plus(trafficOf(link));
        } else {
            past.failedHandshakes++;
        }
    }

    void closeAll(CloseReason reason) {
        List<Link> links;
        synchronized (this) {
            closeReason = reason;
            links = List.copyOf(open);
        }
        links.forEach(link -> link.close(reason));
    }

    void closeLinksToHubs(CloseReason reason) {
        List<Link> links;
        synchronized (this) {
            links = List.copyOf(open);
        }
        links.stream()
                .filter(link -> link.protocol() == LinkProtocol.LEAF && link.isDialled())
                .forEach(link -> link.close(reason));
    }
}

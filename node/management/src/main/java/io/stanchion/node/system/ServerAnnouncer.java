package io.stanchion.node.system;

import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Introduces this node to the servers with which it shares the system account. They count a server from its first statistics on, and tools
 * wait for that many answers. Owned by the timer that calls {@link #check}.
 */
final class ServerAnnouncer {
    static final long PERIOD_SECONDS = 1;

    private final ServerEnvelopeWriter envelope;
    private final Runnable reportStatistics;
    private Set<Long> knownLinks = Set.of();

    ServerAnnouncer(ServerEnvelopeWriter envelope, Runnable reportStatistics) {
        this.envelope = envelope;
        this.reportStatistics = reportStatistics;
    }

    /** A link counts when its interest has arrived, because the statistics would not be sent there before. */
    void check(ServerLinksStatus network) {
        network.clusterName().ifPresent(envelope::setCluster);
        Set<Long> links = network.links().stream()
                .filter(link -> link.protocol() != LinkProtocol.LEAF && link.subscriptions() > 0)
                .map(LinkStatus::id)
                .collect(Collectors.toSet());
        if (!knownLinks.containsAll(links)) {
            reportStatistics.run();
        }
        knownLinks = links;
    }
}

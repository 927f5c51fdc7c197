package io.stanchion.gateway.link.status;

import io.stanchion.gateway.link.wire.LinkProtocol;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All links of a node at one moment.
 *
 * @param services the kinds of link that are configured
 * @param links the established links, oldest first
 */
public record ServerLinksStatus(
        List<LinkServiceStatus> services, List<LinkStatus> links, Map<LinkProtocol, LinkTotals> totals) {
    public static final ServerLinksStatus NONE = new ServerLinksStatus(List.of(), List.of(), Map.of());

    public Optional<LinkServiceStatus> service(LinkProtocol protocol) {
        return services.stream().filter(each -> each.protocol() == protocol).findFirst();
    }

    /** The name of this cluster on routes and gateways. Absent if the node has neither, which only a restart changes. */
    public Optional<String> clusterName() {
        return service(LinkProtocol.ROUTE)
                .or(() -> service(LinkProtocol.SUPER_CLUSTER))
                .map(LinkServiceStatus::name);
    }

    public List<LinkStatus> links(LinkProtocol protocol) {
        return links.stream().filter(link -> link.protocol() == protocol).toList();
    }

    public LinkTotals totals(LinkProtocol protocol) {
        return totals.getOrDefault(protocol, LinkTotals.NONE);
    }

    /** Of all links since the start of the node. */
    public LinkTraffic traffic() {
        return totals.values().stream().map(LinkTotals::traffic).reduce(LinkTraffic.NONE, LinkTraffic::plus);
    }

    /** The number of leaf links of an account. */
    public int leafNodes(String account) {
        return (int) links(LinkProtocol.LEAF).stream()
                .filter(link -> link.identity().account().equals(account))
                .count();
    }
}

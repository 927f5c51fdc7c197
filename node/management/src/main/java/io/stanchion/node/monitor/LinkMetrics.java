package io.stanchion.node.monitor;

import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.status.LinkTotals;
import io.stanchion.gateway.link.status.LinkTraffic;
import io.stanchion.gateway.link.status.ServerLinksStatus;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.node.monitor.MetricFamilies.Labelled;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** The metrics of links to other NATS servers. Their labels come from the configuration, so other servers cannot add series. */
final class LinkMetrics {
    private final ServerLinksStatus network;
    private final MetricFamilies families;
    private final List<Labelled<LinkProtocol>> kinds;

    LinkMetrics(ServerLinksStatus network, MetricFamilies families) {
        this.network = network;
        this.families = families;
        this.kinds = network.services().stream()
                .map(LinkServiceStatus::protocol)
                .map(protocol -> new Labelled<>(MetricFamilies.labels("kind", kindOf(protocol)), protocol))
                .toList();
    }

    static String kindOf(LinkProtocol protocol) {
        return switch (protocol) {
            case LEAF -> "leaf";
            case SUPER_CLUSTER -> "gateway";
            case ROUTE -> "route";
        };
    }

    void collect() {
        gauge("connections", "Established links to other NATS servers", LinkTotals::open);
        gauge("pending_bytes", "Output that waits for these links", LinkTotals::pendingBytes);
        ofLinks("subscriptions", "Subscriptions that the other servers have announced", LinkStatus::subscriptions);
        ofLinks(
                "rivals",
                "Links behind which another streaming cluster has the ID of this one",
                link -> link.streaming().equals("rival") ? 1 : 0);
        traffic("in_messages", "Messages from other servers", LinkTraffic::inMessages);
        traffic("in_bytes", "Bytes of these messages", LinkTraffic::inBytes);
        traffic("out_messages", "Messages to other servers", LinkTraffic::outMessages);
        traffic("out_bytes", "Bytes of these messages", LinkTraffic::outBytes);
        traffic(
                "in_oversized_messages",
                "Skipped because of max_payload or the memory of this node",
                LinkTraffic::inOversized);
        traffic(
                "in_dropped_messages",
                "Dropped because their account has delayed the other accounts on the link",
                LinkTraffic::inDropped);
        traffic(
                "out_oversized_messages",
                "Skipped because of max_payload or max_control_line of the other server",
                LinkTraffic::outOversized);
        counter(
                "failed_handshakes",
                "Connections that have ended before they were established",
                LinkTotals::failedHandshakes);
        counter("slow_consumers", "Links closed because the other server did not read", LinkTotals::slowConsumers);
        families.counter("stanchion_link_closed", "Established links that have ended", closed(), Long::doubleValue);
        families.gauge(
                "stanchion_link_remote_connected",
                "1 if this node has a link to a hub, cluster or route of its configuration",
                remotes(),
                remote -> remote.isConnected() ? 1 : 0);
    }

    private List<Labelled<Long>> closed() {
        List<Labelled<Long>> counts = new ArrayList<>();
        for (Labelled<LinkProtocol> kind : kinds) {
            network.totals(kind.item())
                    .closed()
                    .forEach((reason, count) -> counts.add(new Labelled<>(
                            kind.labels().add("reason", reason.name().toLowerCase(Locale.ROOT)), count)));
        }
        return counts;
    }

    private List<Labelled<LinkServiceStatus.Remote>> remotes() {
        List<Labelled<LinkServiceStatus.Remote>> remotes = new ArrayList<>();
        for (LinkServiceStatus service : network.services()) {
            for (LinkServiceStatus.Remote remote : service.remotes()) {
                String name = (remote.name() + " " + String.join(",", remote.urls())).strip();
                remotes.add(new Labelled<>(
                        MetricFamilies.labels("kind", kindOf(service.protocol()), "remote", name), remote));
            }
        }
        return remotes;
    }

    private void gauge(String name, String help, ToDoubleFunction<LinkTotals> value) {
        families.gauge(
                "stanchion_link_" + name, help, kinds, protocol -> value.applyAsDouble(network.totals(protocol)));
    }

    private void ofLinks(String name, String help, ToDoubleFunction<LinkStatus> value) {
        families.gauge(
                "stanchion_link_" + name,
                help,
                kinds,
                protocol -> network.links(protocol).stream().mapToDouble(value).sum());
    }

    private void counter(String name, String help, ToDoubleFunction<LinkTotals> value) {
        families.counter(
                "stanchion_link_" + name, help, kinds, protocol -> value.applyAsDouble(network.totals(protocol)));
    }

    private void traffic(String name, String help, ToDoubleFunction<LinkTraffic> value) {
        counter(name, help, totals -> value.applyAsDouble(totals.traffic()));
    }
}

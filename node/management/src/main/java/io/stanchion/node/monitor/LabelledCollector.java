package io.stanchion.node.monitor;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.stanchion.gateway.core.memory.LargeMessageMemory.Usage;
import io.stanchion.gateway.security.tls.ServerTls;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.limit.Limit;
import io.stanchion.node.monitor.MetricFamilies.Labelled;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects the metrics that have labels. {@code metrics_max} bounds the number of their series. */
final class LabelledCollector implements MultiCollector {
    private final NodeInfo nodeInfo;
    private final NodeView node;
    private final ChannelMetrics ofChannels;
    private final ExporterMetrics asExporter;

    LabelledCollector(NodeInfo nodeInfo, NodeView node) {
        this.nodeInfo = nodeInfo;
        this.node = node;
        this.ofChannels = new ChannelMetrics(node, nodeInfo.metricsMax());
        this.asExporter = new ExporterMetrics(nodeInfo, node);
    }

    @Override
    public MetricSnapshots collect() {
        MetricFamilies families = new MetricFamilies();
        Labels info = MetricFamilies.labels(
                "cluster_id",
                nodeInfo.names().clusterId(),
                "node_id",
                nodeInfo.names().nodeId(),
                "version",
                nodeInfo.version(),
                "java_version",
                ProcessStats.javaVersion());
        families.gauge("stanchion_node_info", "What is running", List.of(new Labelled<>(info, 1)), one -> one);
        families.gauge(
                "stanchion_certificate_expiry_timestamp_seconds",
                "When a certificate of this node or one of its issuers expires, Unix time",
                certificateEnds(),
                Instant::getEpochSecond);
        families.gauge(
                "stanchion_client_authority_expiry_timestamp_seconds",
                "When the next authority in tls.ca_file expires, Unix time",
                clientAuthorityEnd(),
                Instant::getEpochSecond);
        families.gauge(
                "stanchion_ocsp_staple_expiry_timestamp_seconds",
                "When the OCSP staple of a TLS block expires, Unix time",
                stapleEnds(),
                Instant::getEpochSecond);
        families.counter(
                "stanchion_limit_actions",
                "How often a limit has paused, dropped, refused or closed something; the log has lines with the same name",
                Stream.of(Limit.values())
                        .map(limit -> new Labelled<>(
                                MetricFamilies.labels(
                                        "limit",
                                        limit.label(),
                                        "action",
                                        limit.action().name().toLowerCase(Locale.ROOT)),
                                limit))
                        .toList(),
                nodeInfo.memory().limitCounters()::count);
        internalErrors(families);
        largeMessages(families);
        new LinkMetrics(node.network(), families).collect();
        boolean isOn = nodeInfo.metricsMax() > 0 && node.outdatedReason().isEmpty();
        List<ChannelStatus> channels =
                isOn ? node.replica().channels(0, Integer.MAX_VALUE).items() : List.of();
        List<SubscriptionStatus> subscriptions = isOn ? node.replica().subscriptions() : List.of();
        Map<String, Integer> totals = new TreeMap<>(ofChannels.collect(channels, subscriptions, families));
        if (node.outdatedReason().isEmpty()) {
            node.jetStream()
                    .ifPresent(streams -> totals.putAll(new StreamMetrics(streams, nodeInfo.metricsMax(), families)
                            .collect(node.role().equals("Leader"))));
        }
        leftOut(totals, families);
        asExporter.collect(first(channels), first(subscriptions), families);
        return families.build();
    }

    /** Nothing counts as left out if the operator wants no such metrics at all. */
    private void leftOut(Map<String, Integer> totals, MetricFamilies families) {
        int max = nodeInfo.metricsMax();
        families.gauge(
                "stanchion_metrics_left_out",
                "Channels, streams, consumers and subscriptions without own metrics, because metrics_max is too small",
                totals.entrySet().stream()
                        .map(total -> new Labelled<>(MetricFamilies.labels("of", total.getKey()), total.getValue()))
                        .toList(),
                total -> max == 0 ? 0 : Math.max(0, total - max));
    }

    private void internalErrors(MetricFamilies families) {
        families.counter(
                "stanchion_internal_errors",
                "Internal errors that have ended one unit of work, and nothing else; the log has their stack traces",
                Stream.of(Unit.values())
                        .map(unit -> new Labelled<>(MetricFamilies.labels("unit", unit.label()), unit))
                        .toList(),
                nodeInfo.memory().limitCounters().faults()::count);
    }

    private void largeMessages(MetricFamilies families) {
        List<Labelled<Usage>> sources = new ArrayList<>();
        node.largeMessages()
                .forEach(
                        (source, usage) -> sources.add(new Labelled<>(MetricFamilies.labels("source", source), usage)));
        families.gauge(
                "stanchion_large_messages_bytes", "Memory reserved for messages above 1 MB", sources, Usage::bytes);
        families.gauge(
                "stanchion_large_messages_waiting", "Messages that wait for that memory", sources, Usage::waiting);
    }

    private <T> List<T> first(List<T> all) {
        return all.subList(0, Math.min(all.size(), nodeInfo.metricsMax()));
    }

    private List<Labelled<Instant>> certificateEnds() {
        List<Labelled<Instant>> ends = new ArrayList<>();
        ServerTls tls = node.tls();
        if (tls != null) {
            ends.add(new Labelled<>(MetricFamilies.labels("shown_to", "clients"), tls.expiry()));
        }
        Instant peerEnd = node.peerCertificateExpiry();
        if (peerEnd != null) {
            ends.add(new Labelled<>(MetricFamilies.labels("shown_to", "nodes"), peerEnd));
        }
        node.linkCertificates()
                .expiries()
                .forEach((protocol, end) -> ends.add(new Labelled<>(
                        MetricFamilies.labels("shown_to", LinkMetrics.kindOf(protocol) + " links"), end)));
        return ends;
    }

    private List<Labelled<Instant>> clientAuthorityEnd() {
        ServerTls tls = node.tls();
        Instant end = tls == null ? null : tls.authorityExpiry(Instant.now());
        return end == null ? List.of() : List.of(new Labelled<>(Labels.EMPTY, end));
    }

    private List<Labelled<Instant>> stapleEnds() {
        List<Labelled<Instant>> ends = new ArrayList<>();
        node.ocsp()
                .stapleExpiries()
                .forEach((block, end) -> ends.add(new Labelled<>(MetricFamilies.labels("block", block), end)));
        return ends;
    }
}

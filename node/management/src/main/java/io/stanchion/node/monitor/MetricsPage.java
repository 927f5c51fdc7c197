package io.stanchion.node.monitor;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.stanchion.raftsm.budget.MemoryStatus;
import io.stanchion.raftsm.model.MachineTotals;
import io.stanchion.raftsm.tier.TierMetrics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The metrics of a node for Prometheus. Built at the first scrape, so that other nodes do not load the library. */
final class MetricsPage {
    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final PrometheusTextFormatWriter writer =
            PrometheusTextFormatWriter.builder().build();
    private final NodeInfo nodeInfo;
    private final NodeView node;

    MetricsPage(NodeInfo nodeInfo, NodeView node) {
        this.nodeInfo = nodeInfo;
        this.node = node;
        FaultToleranceStatus.State state = node.faultTolerance().state();
        if (state != FaultToleranceStatus.State.STANDBY || nodeInfo.isClustered()) {
            replica(node); // the zeros of a standby without a replica would set off alerts
            tiers(node.tiers());
            fetches(node);
            gateway(node);
            mqtt(node);
            streaming(node);
        }
        faultTolerance(state);
        process();
        registry.register(new LabelledCollector(nodeInfo, node));
    }

    private void replica(NodeView node) {
        gauge(
                "stanchion_suspended_consumers",
                "Consumers that this leader does not serve after an internal error",
                () -> nodeInfo.memory().limitCounters().faults().suspendedConsumers());
        gauge(
                "stanchion_ready",
                "1 if this node is fit to serve",
                () -> node.notReadyReason().isEmpty() ? 1 : 0);
        gauge("stanchion_raft_leader", "1 if this node leads", () -> node.role().equals("Leader") ? 1 : 0);
        gauge(
                "stanchion_raft_leader_known",
                "1 if this node knows a leader",
                () -> node.leader().isEmpty() ? 0 : 1);
        gauge("stanchion_raft_applied_index", "Last log entry applied here", node::appliedIndex);
        gauge("stanchion_raft_entries_behind", "Committed entries not applied here", node::entriesBehind);
        comparison(node);
        gauge("stanchion_raft_parked_bytes", "Work of this node's clients not in the log yet", node::bufferedBytes);
        clocks(node);
        gauge("stanchion_disk_free_bytes", "Free bytes on the disk of the data directory", node::diskFreeBytes);
        gauge("stanchion_disk_free_min_bytes", "How much should be free there", node::diskFreeMinBytes);
        gauge("stanchion_disk_short", "1 if less is free than that", () -> node.isDiskShort() ? 1 : 0);
        gauge(
                "stanchion_quarantined",
                "1 if this node's data is not trusted, or being replaced",
                () -> node.quarantineReason().isEmpty() ? 0 : 1);
        gauge(
                "stanchion_lost_commits",
                "1 if this node has found that the cluster has lost committed entries",
                () -> node.alarm().isEmpty() ? 0 : 1);
        counter("stanchion_raft_leader_changes", "Times that another leader was heard of", node::leaderChanges);
        counter(
                "stanchion_raft_hand_overs",
                "Times that this node gave its leadership away",
                node::leadershipTransfers);
        gauge(
                "stanchion_raft_election_backoff",
                "Factor of the election timeouts; above 1 after elections have repeated on slow nodes",
                node::electionBackoff);
        gauge("stanchion_raft_log_bytes", "Size of the Raft log on disk", node::raftLogBytes);
        gauge(
                "stanchion_backup_timestamp_seconds",
                "When a stored backup was last reported to this node, Unix time; 0 if none was since its start",
                () -> node.lastBackup().getEpochSecond());
        gauge(
                "stanchion_peers",
                "Other members of the cluster",
                () -> node.peers().size());
        gauge("stanchion_peers_connected", "Of these, the nodes connected in both directions", node::connectedPeers);
        sql("stanchion_sql_up", "1 if this leader can write its SQL database", sql -> sql.isUp() ? 1 : 0);
        sql("stanchion_sql_lag_seconds", "For how long that database has been behind", SqlStatus::lagSeconds);
    }

    private void clocks(NodeView node) {
        gauge(
                "stanchion_clock_offset_seconds",
                "How far this node's clock is ahead of the majority",
                () -> node.clock().nodeOffsetNanos() / 1e9);
        gauge(
                "stanchion_log_clock_offset_seconds",
                "How far the log's clock is ahead of the majority; 0 on a follower",
                () -> node.clock().logOffsetNanos() / 1e9);
        gauge(
                "stanchion_clock_warning",
                "1 if /healthz warns of a wrong clock",
                () -> node.clock().warning().isEmpty() ? 0 : 1);
    }

    private void process() {
        gauge("stanchion_process_open_files", "File descriptors in use", ProcessStats::openFiles);
        gauge("stanchion_process_max_files", "File descriptors that may be used", ProcessStats::openFilesMax);
        gauge("stanchion_process_resident_memory_bytes", "Memory in use, native included", ProcessStats::residentBytes);
        gauge(
                "stanchion_process_start_time_seconds",
                "When the node was started, Unix time",
                () -> nodeInfo.start().getEpochSecond());
        gauge("stanchion_jvm_heap_used_bytes", "Java heap in use, garbage included", ProcessStats::heapBytes);
        gauge("stanchion_jvm_heap_max_bytes", "Size that the Java heap may have", ProcessStats::heapBytesMax);
        counter("stanchion_jvm_gc_collections", "Garbage collections", ProcessStats::collections);
        counter("stanchion_jvm_gc_seconds", "Time that they took", ProcessStats::collectionSeconds);
    }

    private void tiers(TierMetrics tiers) {
        gauge("stanchion_tier_local_bytes", "With tiered storage, messages on this node", tiers.localBytes::get);
        gauge("stanchion_tier_offloaded_bytes", "Messages in tiered storage", tiers.offloadedBytes::get);
        counter("stanchion_tier_uploaded_objects", "Objects written and verified", tiers.uploadedObjects::get);
        counter("stanchion_tier_uploaded_bytes", "Bytes of these objects", tiers.uploadedBytes::get);
        counter("stanchion_tier_upload_failures", "Failed attempts to offload", tiers.uploadFailures::get);
        counter("stanchion_tier_deleted_objects", "Unused objects deleted", tiers.deletedObjects::get);
        counter("stanchion_tier_collection_failures", "Failed attempts to do so", tiers.collectionFailures::get);
        gauge(
                "stanchion_tier_objects",
                "Recorded objects at this leader's last collection",
                () -> tiers.inventory().objects());
        gauge(
                "stanchion_tier_object_bytes",
                "Bytes of these objects",
                () -> tiers.inventory().bytes());
        gauge(
                "stanchion_tier_inherited_objects",
                "Of these, the objects from before a restore",
                () -> tiers.inventory().inherited());
        gauge(
                "stanchion_tier_missing_objects",
                "Objects with stored messages that the object store lacks",
                () -> tiers.inventory().missing());
    }

    private void fetches(NodeView node) {
        counter(
                "stanchion_tier_fetched_blocks",
                "Blocks read from tiered storage",
                () -> node.fetches().blocks());
        counter(
                "stanchion_tier_fetched_bytes",
                "Bytes of these blocks",
                () -> node.fetches().bytes());
        counter(
                "stanchion_tier_fetch_failures",
                "Reads from tiered storage that failed or returned wrong bytes",
                () -> node.fetches().failures());
        gauge(
                "stanchion_tier_cache_bytes",
                "Memory of the cache of fetched blocks",
                () -> node.fetches().cachedBytes());
        gauge(
                "stanchion_tier_fetch_wait_seconds",
                "The longest present wait of a reader for tiered storage; 0 below a second",
                () -> node.fetches().waitMillis() / 1e3);
    }

    private void comparison(NodeView node) {
        counter(
                "stanchion_digest_rounds",
                "Comparisons in which this replica was what a majority has",
                () -> node.comparison().equalRounds());
        counter(
                "stanchion_digest_mismatches",
                "How often this replica or another was found to differ",
                () -> node.comparison().mismatches());
        gauge(
                "stanchion_digest_equal_index",
                "Last log index at which this replica was what a majority has",
                () -> node.comparison().equalIndex());
        gauge(
                "stanchion_digest_equal_age_seconds",
                "Time since then, -1 if there was no comparison yet",
                () -> node.comparison().equalAgeSeconds());
    }

    private void faultTolerance(FaultToleranceStatus.State state) {
        if (state != FaultToleranceStatus.State.OFF) {
            gauge(
                    "stanchion_ft_active",
                    "1 on the active server of a fault-tolerance group, 0 on a standby",
                    () -> node.faultTolerance().isActive() ? 1 : 0);
        }
        gauge(
                "stanchion_ft_rivals",
                "1 if another server of the fault-tolerance group is active on another store",
                () -> node.faultTolerance().hasRival() ? 1 : 0);
    }

    private void mqtt(NodeView node) {
        gauge(
                "stanchion_mqtt_connections",
                "MQTT clients connected now",
                () -> node.mqtt().connections());
        gauge(
                "stanchion_mqtt_sessions",
                "MQTT sessions, online or not; only the leader counts them",
                () -> node.mqtt().sessions());
    }

    private void gateway(NodeView node) {
        gauge(
                "stanchion_gateway_connections",
                "Clients connected now",
                () -> node.gateway().connections());
        gauge(
                "stanchion_gateway_subscriptions",
                "Core subscriptions of these clients",
                () -> node.gateway().subscriptions());
        counter(
                "stanchion_gateway_connections_accepted",
                "Clients ever connected",
                () -> node.gateway().connectionsTotal());
        counter(
                "stanchion_gateway_in_messages",
                "Messages from clients",
                () -> node.gateway().inMessages());
        counter(
                "stanchion_gateway_in_bytes",
                "Bytes of these messages",
                () -> node.gateway().inBytes());
        counter(
                "stanchion_gateway_out_messages",
                "Messages to clients",
                () -> node.gateway().outMessages());
        counter(
                "stanchion_gateway_out_bytes",
                "Bytes of these messages",
                () -> node.gateway().outBytes());
        counter(
                "stanchion_gateway_slow_consumers",
                "Clients closed because they did not read",
                () -> node.gateway().slowConsumers());
    }

    private void streaming(NodeView node) {
        stored("stanchion_streaming_sessions", "Client sessions", MachineTotals::sessions);
        stored("stanchion_streaming_channels", "Channels", MachineTotals::channels);
        stored(
                "stanchion_streaming_subscriptions",
                "Subscriptions, offline durables included",
                MachineTotals::subscriptions);
        stored("stanchion_streaming_stored_messages", "Messages in all channels", MachineTotals::messages);
        stored("stanchion_streaming_stored_bytes", "Bytes of these messages", MachineTotals::bytes);
        memory("stanchion_streaming_memory", "sessions, channels and subscriptions", MemoryStatus::objects);
        memory("stanchion_streaming_pending_memory", "unacknowledged messages", MemoryStatus::pending);
        gauge(
                "stanchion_partition_overlap",
                "1 if another server claims a channel of this partition",
                () -> node.streaming().isOverlapping() ? 1 : 0);
        counter(
                "stanchion_streaming_published_messages",
                "Messages published through this node",
                () -> node.streaming().messagesIn());
        counter(
                "stanchion_streaming_published_bytes",
                "Bytes of these messages",
                () -> node.streaming().bytesIn());
        counter(
                "stanchion_streaming_delivered_messages",
                "Messages delivered by this node while it led",
                () -> node.streaming().messagesOut());
        counter(
                "stanchion_streaming_delivered_bytes",
                "Bytes of these messages",
                () -> node.streaming().bytesOut());
        counter(
                "stanchion_streaming_redelivered_messages",
                "Of the messages delivered, those that had been delivered before",
                () -> node.streaming().redeliveriesOut());
        deadLetters(node);
        registry.register(new LatencyCollector(
                "stanchion_streaming_publish_seconds",
                "From the arrival of a publish at this node to its acknowledgement",
                node.streaming().publishLatency()));
    }

    private void deadLetters(NodeView node) {
        counter(
                "stanchion_streaming_dead_letters",
                "Messages that were delivered too often while this node led, and became dead letters",
                () -> node.streaming().deadLetters());
        counter(
                "stanchion_jetstream_dead_letters",
                "Messages of streams that became dead letters while this node led",
                () -> node.streaming().streamDeadLetters());
        counter(
                "stanchion_dead_letter_refusals",
                "Failed attempts to store a dead letter of either protocol while this node led",
                () -> node.streaming().refusedDeadLetters());
        counter(
                "stanchion_dead_letters_resent",
                "Dead letters of either protocol that were sent back while this node led",
                () -> node.streaming().resentDeadLetters());
        counter(
                "stanchion_streaming_discarded_messages",
                "Messages that reached the delivery limit while this node led, and were dropped without a dead letter",
                () -> node.streaming().discarded());
    }

    private void memory(String name, String what, Function<MemoryStatus, MemoryStatus.Part> part) {
        gauge(
                name + "_bytes",
                "Memory charged for " + what,
                () -> part.apply(node.replica().memory(0)).bytes());
        gauge(
                name + "_max_bytes",
                "The part of max_memory for " + what,
                () -> part.apply(node.replica().memory(0)).maxBytes());
    }

    private void gauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call(value.getAsDouble()))
                .register(registry);
    }

    /** Has no value before this node has applied its log: messages would seem to be lost. */
    private void stored(String name, String help, ToDoubleFunction<MachineTotals> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> {
                    if (node.outdatedReason().isEmpty()) {
                        callback.call(value.applyAsDouble(node.replica().totals()));
                    }
                })
                .register(registry);
    }

    /** Has a value only on a leader with a database. */
    private void sql(String name, String help, ToDoubleFunction<SqlStatus> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> node.sql().ifPresent(sql -> callback.call(value.applyAsDouble(sql))))
                .register(registry);
    }

    /** The library adds {@code _total} to the name. */
    private void counter(String name, String help, DoubleSupplier value) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> callback.call(value.getAsDouble()))
                .register(registry);
    }

    MonitorResponse render() {
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        try {
            writer.write(page, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return new MonitorResponse(
                MonitorResponse.OK, PrometheusTextFormatWriter.CONTENT_TYPE, page.toString(StandardCharsets.UTF_8));
    }
}

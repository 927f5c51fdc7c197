package io.stanchion.node.server;

import io.stanchion.gateway.service.LatencyHistogram;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.limit.IsolatedFaults;
import io.stanchion.node.cluster.HealthCheck;
import io.stanchion.node.config.ProgramName;
import io.stanchion.proto.admin.LatencyInfo;
import io.stanchion.proto.admin.NodeInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Reports the health of this node to admin requests. */
record NodeHealth(
        HealthCheck healthCheck,
        LocalReplica local,
        MembershipServices member,
        ClientServices clients,
        IsolatedFaults faults,
        Instant start)
        implements Supplier<NodeInfo> {
    @Override
    public NodeInfo get() {
        String notReady = healthCheck.notReadyReason();
        StanCounters counted = clients.counters();
        MessageCounters streams = clients.adminParts().streams().view().traffic();
        NodeInfo.Builder info = NodeInfo.newBuilder()
                .setNodeId(local.raft().nodeId())
                .setReached(true)
                .setVersion(ProgramName.VERSION)
                .setReady(notReady.isEmpty())
                .setState(notReady.isEmpty() ? warning() : notReady)
                .setUptimeMillis(Duration.between(start, Instant.now()).toMillis())
                .setConnections(Math.toIntExact(clients.gateway().metrics().connections()))
                .setPublishedMessages(counted.messagesIn() + streams.messagesIn())
                .setPublishedBytes(counted.bytesIn() + streams.bytesIn())
                .setDeliveredMessages(counted.messagesOut() + streams.messagesOut())
                .setDeliveredBytes(counted.bytesOut() + streams.bytesOut())
                .setRedeliveredMessages(counted.redeliveriesOut())
                .setDiskTotalBytes(member.disk().totalBytes())
                .setDiskFreeBytes(member.disk().freeBytes());
        if (local.raft().isStarted()) {
            info.setRole(local.raft().role())
                    .setAppliedIndex(Math.max(0, local.raft().appliedIndex()))
                    .setEntriesBehind(local.raft().entriesBehind());
        }
        addLatency(counted.publishLatency().counts(), streams.publishLatency().counts(), info);
        return info.build();
    }

    private String warning() {
        String ofCluster = member.warning();
        return ofCluster.isEmpty() ? faults.warning() : ofCluster;
    }

    private static void addLatency(long[] counts, long[] streamCounts, NodeInfo.Builder info) {
        double[] bounds = LatencyHistogram.boundsSeconds();
        for (int i = 0; i < counts.length; i++) {
            info.addPublishLatency(LatencyInfo.newBuilder()
                    .setUpToMicros(
                            Double.isInfinite(bounds[i]) ? 0 : Math.round(bounds[i] * TimeUnit.SECONDS.toMicros(1)))
                    .setPublishes(counts[i] + streamCounts[i]));
        }
    }
}

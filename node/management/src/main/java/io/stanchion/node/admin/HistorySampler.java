package io.stanchion.node.admin;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ClusterTotals;
import io.stanchion.proto.admin.NodesRequest;
import io.stanchion.proto.admin.OverviewRequest;
import io.stanchion.thread.Threads;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills the {@link ClusterHistory} of this node. It asks what an operator could ask, so it works on any node. */
public final class HistorySampler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HistorySampler.class);

    private final AdminService admin;
    private final ScheduledExecutorService thread = Threads.newScheduler("monitor-history");

    public HistorySampler(AdminService admin) {
        this.admin = admin;
    }

    public void start() {
        var unused = thread.scheduleWithFixedDelay(
                this::sample, ClusterHistory.STEP_MILLIS, ClusterHistory.STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sample() {
        try {
            long nowMillis = System.currentTimeMillis();
            AdminReply nodes = admin.answer(AdminRequest.newBuilder()
                    .setNodes(NodesRequest.getDefaultInstance())
                    .build());
            boolean hasLeader = nodes.getNodesList().stream()
                    .anyMatch(node -> node.getReached() && node.getNodeId().equals(nodes.getLeader()));
            admin.history().add(nowMillis, nodes.getNodesList(), hasLeader ? totals() : null);
        } catch (RuntimeException e) {
            // The store closes while a checkpoint is installed. An exception would cancel all later samples.
            log.debug("the history lacks a sample", e);
        }
    }

    private @Nullable ClusterTotals totals() {
        AdminReply overview = admin.answer(AdminRequest.newBuilder()
                .setOverview(OverviewRequest.getDefaultInstance())
                .build());
        return overview.hasTotals() ? overview.getTotals() : null;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}

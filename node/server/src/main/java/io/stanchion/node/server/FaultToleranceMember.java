package io.stanchion.node.server;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.monitor.FaultToleranceStatus;
import io.stanchion.node.monitor.FaultToleranceStatus.State;
import io.stanchion.node.monitor.MonitorServer;
import io.stanchion.node.monitor.NodeInfo;
import io.stanchion.node.storage.StoreLock;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.Refused;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fault-tolerance group of a node, if it has one. A standby has no node yet: it waits here, and serves only its monitoring port. When its
 * turn comes, the node starts as it does after a crash.
 */
final class FaultToleranceMember {
    private static final String STANDBY_MONITOR = "monitor of the standby";

    private final boolean isOn;
    private final CloseStack standbyMonitor = new CloseStack();

    /** Null unless the members share a store. */
    private final @Nullable StandbyActivation activation;

    private FaultToleranceMember(boolean isOn, @Nullable StandbyActivation activation) {
        this.isOn = isOn;
        this.activation = activation;
    }

    /**
     * Blocks until this process may open its store, without a time limit.
     *
     * @param databaseLock empty if the store is a directory
     * @throws IOException if the store is unusable, or a port is taken
     */
    static FaultToleranceMember awaitTurn(
            NodeConfig config,
            String serverId,
            Optional<StoreLock> databaseLock,
            NodeEventListener events,
            CloseStack closeStack)
            throws IOException, InterruptedException {
        if (!config.faultTolerance().hasStandbys()) {
            return new FaultToleranceMember(config.faultTolerance().isOn(), null);
        }
        StandbyActivation activation = StandbyActivation.open(config, serverId, databaseLock, events, closeStack);
        FaultToleranceMember group = new FaultToleranceMember(true, activation);
        closeStack.add(STANDBY_MONITOR, group.standbyMonitor);
        if (config.monitor().isOn()) {
            group.startMonitor(config, serverId, activation);
        }
        activation.await();
        return group;
    }

    private void startMonitor(NodeConfig config, String serverId, StandbyActivation waiting) throws IOException {
        NatsServer gateway = standbyMonitor.add(
                "gateway of the standby",
                NatsServer.withoutClients(
                        config.gateway(), new Accounts(config.accounts().system(), config.memory())));
        NodeInfo nodeInfo = ComponentConfigs.nodeInfo(config, gateway, serverId);
        NodeInfo.Monitor monitor = ComponentConfigs.monitor(config);
        StandbyView view = new StandbyView(waiting, gateway, config.admin(), nodeInfo.start());
        standbyMonitor.add(
                STANDBY_MONITOR,
                MonitorServer.start(
                        monitor,
                        nodeInfo,
                        view,
                        Clock.systemUTC(),
                        request -> AdminReply.newBuilder()
                                .setRefused(Refused.UNAVAILABLE)
                                .setRefusal(waiting.notServingReason())
                                .build()));
    }

    /** Frees the monitoring port for the node, and lets its gateway tell clients where the standbys are. */
    void handOverTo(NatsServer gateway) {
        if (activation != null) {
            standbyMonitor.close();
            activation.advertiseStandbys(gateway::advertise);
        }
    }

    /** Throws if another process has taken over the store. Any thread. */
    void guardWrite() {
        if (activation != null) {
            activation.guardWrite();
        }
    }

    /** Any thread. */
    FaultToleranceStatus status(boolean isLeader) {
        if (activation != null) {
            return activation.status();
        }
        return isOn
                ? new FaultToleranceStatus(isLeader ? State.ACTIVE : State.STANDBY, false)
                : FaultToleranceStatus.OFF;
    }
}

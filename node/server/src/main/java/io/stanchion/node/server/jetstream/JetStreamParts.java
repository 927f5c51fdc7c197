package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.node.calls.LeaderCallEndpoint;
import io.stanchion.node.cluster.ClusterPeers;
import io.stanchion.node.cluster.RaftAdmin;
import io.stanchion.node.delivery.LeaderTermLifecycle;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * The components of a node that JetStream is built on.
 *
 * @param onLeaderFault learns that this leader has read corrupt data
 */
public record JetStreamParts(
        Accounts accounts,
        NatsServer gateway,
        ClusterPeers links,
        StanchionStateMachine machine,
        RaftNode raft,
        RaftAdmin group,
        StreamLog log,
        LeaderTermLifecycle leadership,
        PrefetchedDeliveries prefetched,
        LeaderCallEndpoint calls,
        SpoolDirectory spools,
        BooleanSupplier isDiskShort,
        BiConsumer<String, Throwable> onLeaderFault) {}

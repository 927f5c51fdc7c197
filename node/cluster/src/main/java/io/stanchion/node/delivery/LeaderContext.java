package io.stanchion.node.delivery;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.raftsm.store.MessageReader;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * The dependencies of a leader.
 *
 * @param acks the gateways, which keep acks until the log has them
 * @param isHeard whether a majority of the nodes has answered this leader within three quarters of the shortest election timeout
 * @param clientOf the client ID of the session that has a subscription, for the log; empty if there is none
 * @param onFault receives the description and cause of a fatal error. Called on the leader's thread
 */
public record LeaderContext(
        AccountBuses clients,
        ReplicatedLog log,
        DeliveryGateways acks,
        BooleanSupplier isHeard,
        MessageReader reader,
        StanCounters counters,
        LeaderClocks clocks,
        LongFunction<String> clientOf,
        BiConsumer<String, Throwable> onFault,
        MemoryPlan memory) {}

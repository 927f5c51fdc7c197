package io.stanchion.gateway.jetstream;

import java.util.function.UnaryOperator;
import io.stanchion.gateway.service.FencedRefusalSender;

/**
 * What the handlers of API requests share in one account.
 *
 * @param placementCluster the {@code placement.cluster} of a stream, as this node knows it; empty if there is none
 */
record ApiContext(
        JetStreamContext service,
        String domain,
        ApiResponseSender responses,
        FencedRefusalSender refusals,
        AdvisoryPublisher advisories,
        ApiCounters counters,
        QueryPacer pacer,
        UnaryOperator<String> placementCluster) {}

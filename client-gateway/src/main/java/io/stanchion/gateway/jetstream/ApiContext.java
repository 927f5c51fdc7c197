package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.service.FencedRefusalSender;
import java.util.function.UnaryOperator;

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

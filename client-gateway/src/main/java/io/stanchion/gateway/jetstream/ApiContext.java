package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.service.FencedRefusalSender;

/** What the handlers of API requests share in one account. */
record ApiContext(
        JetStreamContext service,
        String domain,
        ApiResponseSender responses,
        FencedRefusalSender refusals,
        AdvisoryPublisher advisories,
        ApiCounters counters,
        QueryPacer pacer) {}

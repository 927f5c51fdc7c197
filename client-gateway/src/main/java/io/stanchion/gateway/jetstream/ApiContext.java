package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.service.FencedRefusals;

/** What the handlers of API requests share in one account. */
record ApiContext(
        JetStreamContext service,
        String domain,
        Responses responses,
        FencedRefusals refusals,
        AdvisoryPublisher advisories,
        ApiCounters counters,
        QueryPacer pacer) {}

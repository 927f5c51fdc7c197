package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.FencedRefusalSender;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.memory.MemoryPlan;
import java.util.function.BooleanSupplier;

/**
 * What the streams of one account need to store messages.
 *
 * @param domain empty for none
 */
record PublishContext(
        String account,
        String domain,
        Router router,
        StreamLog log,
        FencedRefusalSender refusals,
        ApiResponseSender responses,
        PublisherIds publishers,
        AtomicBatches atomicBatches,
        FastBatches fastBatches,
        MessageCounters traffic,
        ChannelAuthorizer channelAccess,
        BooleanSupplier hasStrictPermissions,
        MemoryPlan memory) {}

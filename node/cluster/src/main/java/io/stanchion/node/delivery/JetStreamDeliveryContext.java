package io.stanchion.node.delivery;

import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.raftsm.store.StreamReader;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * What a leader needs to serve JetStream consumers.
 *
 * @param routers by the name of the account
 * @param streams may wait for the disk
 * @param advisories receives the name of the account and an event, on the leader's thread
 */
public record JetStreamDeliveryContext(
        Function<String, Router> routers,
        StreamReader streams,
        BiConsumer<String, Advisory> advisories,
        MessageCounters traffic) {}

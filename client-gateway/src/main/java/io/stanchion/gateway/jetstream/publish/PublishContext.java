package io.stanchion.gateway.jetstream.publish;

/**
 * What the streams of one account need to store messages.
 *
 * @param domain empty for none
 */
public record PublishContext(
        String account,
        String domain,
        Router router,
        StreamLog log,
        FencedRefusals refusals,
        Responses responses,
        Publishers publishers) {}

package io.stanchion.gateway.wire;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Collects a PUB or HPUB with a large payload for the {@link NatsParser}, which would otherwise copy it into ever larger buffers. */
public interface LargePayloadCollector {
    /**
     * Takes the next bytes of the operation. It may pause the parser instead, until there is memory for the operation.
     *
     * @param operationBytes the length of the whole operation, from its verb to its last LF
     * @param payloadBytes the length of headers and payload
     * @return the whole operation, which the caller releases; null while it is incomplete
     */
    @Nullable
    ByteBuf collect(ByteBuf in, int operationBytes, int payloadBytes);
}

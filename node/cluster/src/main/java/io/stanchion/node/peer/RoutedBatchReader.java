package io.stanchion.node.peer;

import com.google.protobuf.CodedInputStream;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.peer.RoutedMessage;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Decodes a batch of {@link BatchableMessage}s, one message at a time. Owned by the event loop of the stream. */
final class RoutedBatchReader {
    private final RoutedMessage routed;
    private final CodedInputStream batch;
    private final CodedInputStream contents;
    private final PublishingClient sender;
    private int index;

    RoutedBatchReader(RoutedMessage routed) {
        this.routed = routed;
        this.batch = routed.getBatch().newCodedInput();
        this.contents = routed.getContent().newCodedInput();
        this.sender = PublishingClient.remote(routed.getUser(), routed.getRestricted());
    }

    /** The content needs no release. It is a copy, so a queued delivery does not keep the whole batch in memory. */
    Message next() {
        try {
            Subject subject = Subject.ofBytes(batch.readByteArray());
            byte[] reply = batch.readByteArray();
            return new Message(
                    subject,
                    reply.length == 0 ? null : Subject.ofBytes(reply),
                    batch.readUInt32(),
                    Unpooled.wrappedBuffer(contents.readRawBytes(routed.getLengths(index++))),
                    null,
                    sender);
        } catch (IOException e) {
            throw new UncheckedIOException("a peer has sent a malformed batch", e);
        }
    }
}

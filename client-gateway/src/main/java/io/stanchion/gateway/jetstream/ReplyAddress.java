package io.stanchion.gateway.jetstream;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.AuthorizedRecipient;
import org.jspecify.annotations.Nullable;

/** The reply subject of a request, and the user who has named it. */
public record ReplyAddress(Subject subject, AuthorizedRecipient recipient) {
    /** Returns null if the client wants no reply. */
    public static @Nullable ReplyAddress of(Message request) {
        Subject reply = request.reply();
        PublishingClient sender = request.sender();
        return reply == null || sender == null
                ? null
                : new ReplyAddress(
                        reply,
                        SubjectAuthorizer.recipient(sender.login(), SubjectAuthorizer.permissionsOf(sender), reply));
    }

    /** The message has no sender, so no service and no stream takes it for a request. */
    public Message message(int headerBytes, ByteBuf content) {
        return new Message(subject, null, headerBytes, content, null, null, recipient);
    }
}

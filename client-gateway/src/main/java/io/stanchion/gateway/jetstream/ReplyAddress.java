package io.stanchion.gateway.jetstream;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.ExportingClient;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import org.jspecify.annotations.Nullable;

/**
 * The reply subject of a request, and the user who has named it.
 *
 * @param otherAccount null if the subject is in the account that responds
 */
public record ReplyAddress(
        Subject subject,
        AuthorizedRecipient recipient,
        @Nullable Router otherAccount) {

    public ReplyAddress(Subject subject, AuthorizedRecipient recipient) {
        this(subject, recipient, null);
    }
    /** Returns null if the client wants no reply. */
    public static @Nullable ReplyAddress of(Message request) {
        Subject reply = request.reply();
        PublishingClient sender = request.sender();
        if (reply == null || sender == null) {
            return null;
        }
        if (sender instanceof ExportingClient exporting) {
            Subject inExporter = exporting.replyInExporter();
            if (inExporter != null) {
                return of(exporting.client(), inExporter, exporting.exporter());
            }
        }
        return of(sender, reply, null);
    }

    private static ReplyAddress of(PublishingClient sender, Subject reply, @Nullable Router otherAccount) {
        return new ReplyAddress(
                reply,
                SubjectAuthorizer.recipient(
                        sender.login(),
                        sender instanceof LinkAsSender link ? link : null,
                        SubjectAuthorizer.permissionsOf(sender),
                        reply),
                otherAccount);
    }

    /** Whether a response could reach anybody. The interest behind a routed reply is unknown. */
    boolean hasInterest(Router responding) {
        return RoutedReplyPrefix.isIn(subject)
                || (otherAccount == null ? responding : otherAccount).hasInterest(subject);
    }

    /** The message has no sender, so no service and no stream takes it for a request. */
    public Message message(int headerBytes, ByteBuf content) {
        return new Message(subject, null, headerBytes, content, null, null, recipient);
    }
}

package io.stanchion.node.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.peer.RoutedMessage;
import java.util.List;

/** Encodes messages for the router of another node. {@link InboundMeshStream} decodes them. */
final class RoutedMessageEncoder {
    private static final Subject SYSTEM_REQUEST = Subject.of("$SYS.REQ.");
    private static final Subject MEMBER_REQUEST = Subject.of("_STAN.raft.");

    private RoutedMessageEncoder() {}

    /** The name of the account in a frame, where that of the global account is empty. */
    static String accountName(String inFrame) {
        return inFrame.isEmpty() ? Account.GLOBAL : inFrame;
    }

    static RoutedMessage.Builder of(String account, MessagePage page) {
        RoutedMessage.Builder routed = RoutedMessage.newBuilder()
                .setSubject(AnnouncedInterest.bytes(page.subject()))
                .setContent(UnsafeByteOperations.unsafeWrap(page.array(), 0, page.length()))
                .setGroup(page.term().group())
                .setTerm(page.term().number());
        for (int i = 0; i < page.count(); i++) {
            routed.addLengths(page.end(i) - page.start(i));
        }
        if (!account.equals(Account.GLOBAL)) {
            routed.setAccount(account);
        }
        AuthorizedRecipient recipient = page.recipient();
        if (recipient != null) {
            routed.setRecipient(recipient.toProto());
        }
        return routed;
    }

    static RoutedMessage.Builder of(String account, Message message, List<Subject> queueGroups, IngressOrigin origin) {
        return header(account, message, queueGroups, origin).setContent(bytes(message.content()));
    }

    /** All but the content. */
    static RoutedMessage.Builder header(
            String account, Message message, List<Subject> queueGroups, IngressOrigin origin) {
        RoutedMessage.Builder routed = RoutedMessage.newBuilder()
                .setSubject(AnnouncedInterest.bytes(message.subject()))
                .setHeaderBytes(message.headerBytes())
                .setByClient(message.sender() != null);
        if (!account.equals(Account.GLOBAL)) {
            routed.setAccount(account);
        }
        PublishingClient sender = message.sender();
        if (sender != null) {
            routed.setUser(userFor(message.subject(), sender))
                    .setImporter(message.importer())
                    .setRestricted(sender.login().isRestricted());
        }
        AuthorizedRecipient recipient = message.recipient();
        if (recipient != null) {
            routed.setRecipient(recipient.toProto());
        }
        Term term = message.term();
        if (term != null) {
            routed.setGroup(term.group()).setTerm(term.number());
        }
        Subject reply = message.reply();
        if (reply != null) {
            routed.setReply(AnnouncedInterest.bytes(reply));
        }
        if (!origin.isClient()) {
            routed.setOrigin(OriginCodec.toProto(origin));
        }
        for (Subject group : queueGroups) {
            routed.addQueueGroups(AnnouncedInterest.bytes(group));
        }
        return routed;
    }

    /** The other node names the user in its audit log, and checks who sends to an inbox or to the MQTT store of a link. Other messages save the bytes. */
    static String userFor(Subject subject, PublishingClient sender) {
        if (subject.startsWith(SYSTEM_REQUEST) || subject.startsWith(MEMBER_REQUEST)) {
            return sender.user();
        } else if (MqttLinkSubjects.isReserved(subject)) {
            return MqttLinkSubjects.isCopy(subject, sender) ? MqttLinkSubjects.SENDER.user() : "";
        }
        Login login = sender.login();
        return login.isAuthenticated() && InboxPrefix.of(subject) != null ? login.user() : "";
    }

    /** The memory of a pooled buffer is used again when the message was delivered here, so such a message is copied. */
    private static ByteString bytes(ByteBuf content) {
        if (content.hasArray() && content.alloc() == UnpooledByteBufAllocator.DEFAULT) {
            return UnsafeByteOperations.unsafeWrap(
                    content.array(), content.arrayOffset() + content.readerIndex(), content.readableBytes());
        }
        return UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(content));
    }
}

package io.stanchion.gateway.stan;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.DecodedNameCache;
import io.stanchion.gateway.service.ProtobufFieldReader;
import io.stanchion.gateway.service.ReplySender;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.stan.PubMsg;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Handles publishes, of which there may be a hundred thousand a second. A PubMsg is copied once from the network buffer, and read in place.
 * Every publish with a reply subject gets a PubAck, with an error if it was refused.
 */
final class StanPublishHandler implements Subscriber {
    private static final int NAMES = 1024;

    private final String subjectPrefix;
    private final MessageBus bus;
    private final MemoryPlan memory;
    private final LinkFencingAppender log;
    private final ReplySender replies;
    private final StanCounters counters;
    private final StanAuthorizer authorizer;
    private final RefusalLogger refusals;
    private final DecodedNameCache<Channel> channels;
    private final DecodedNameCache<Client> clients;
    private final DecodedNameCache<ByteString> connIds;

    StanPublishHandler(
            StanContext context,
            LinkFencingAppender log,
            ReplySender replies,
            StanCounters counters,
            StanAuthorizer authorizer,
            RefusalLogger refusals,
            StanSubjects subjects) {
        String account = subjects.account();
        this.subjectPrefix = subjects.publishes() + ".";
        this.bus = context.bus();
        this.memory = context.memory();
        this.replies = replies;
        this.log = log;
        this.counters = counters;
        this.authorizer = authorizer;
        this.refusals = refusals;
        this.channels = new DecodedNameCache<>(NAMES, bytes -> Channel.of(account, subjectPrefix, bytes));
        this.clients = new DecodedNameCache<>(NAMES, bytes -> Client.of(account, bytes));
        this.connIds = new DecodedNameCache<>(
                NAMES, bytes -> AccountScopedLog.fullConnId(account, ByteString.copyFrom(bytes)));
    }

    @Override
    public boolean deliver(Message message) {
        if (isLarge(message)) {
            LargePubMsg large = LargePubMsg.of(message);
            read(message, ProtobufFieldReader.of(large.fields()), large.data(), large.isTooLarge());
        } else {
            read(message, ProtobufFieldReader.of(message), null, false);
        }
        return true;
    }

    private static boolean isLarge(Message request) {
        return request.content().readableBytes() > LargeMessageReference.INLINE_BYTES_MAX;
    }

    /** @param largeData the data if it is large; the reader has the other fields then */
    private void read(Message message, ProtobufFieldReader in, @Nullable ByteBuf largeData, boolean isTooLarge) {
        PubFields fields = new PubFields();
        byte[] payload = in.payload();
        while (in.next()) {
            fields.read(in);
        }
        if (isTooLarge || in.isGarbage() || (largeData != null && fields.dataLength > 0)) {
            refuse(message, payload, fields, isTooLarge ? StanErrors.TOO_LARGE : StanErrors.INVALID_PUBLISH);
            return;
        }
        int largeBytes = largeData == null ? 0 : largeData.readableBytes();
        counters.onPublish(payload.length + largeBytes);
        if (fields.guidLength == 0 || fields.longestName() > ChannelNames.LENGTH_MAX) {
            refuse(message, payload, fields, StanErrors.INVALID_PUBLISH);
            return;
        }
        Channel channel = channels.find(payload, fields.channelStart, fields.channelLength);
        if (!channel.isValid() || bypassesSubjectPermissions(message, channel)) {
            refuse(message, payload, fields, StanErrors.INVALID_PUBLISH);
        } else if (!authorizer.mayPublish(StanAuthorizer.of(message), channel.name())) {
            refuse(message, payload, fields, StanErrors.NOT_PERMITTED);
        } else if (!isDeliverable(fields, largeBytes)) {
            refuse(message, payload, fields, StanErrors.TOO_LARGE);
        } else {
            submit(message, payload, fields, channel, largeData);
        }
    }

    /** The server of a client behind a link has checked only the subject against the permissions of that client. */
    private static boolean bypassesSubjectPermissions(Message message, Channel channel) {
        return Caller.linkOf(message) != null && !message.subject().equals(channel.subject());
    }

    private boolean isDeliverable(PubFields fields, int largeBytes) {
        return Math.max(fields.replyLength, fields.dataLength) <= LargeMessageReference.INLINE_BYTES_MAX
                && largeBytes <= LargeMessageReference.DATA_BYTES_MAX
                && (largeBytes == 0 || memory.largeMessageProblem(largeBytes).isEmpty())
                && DeliverySize.max(fields.replyLength, fields.dataLength + largeBytes, fields.channelLength)
                        <= bus.payloadMaxBytes();
    }

    private void submit(
            Message message, byte[] payload, PubFields fields, Channel channel, @Nullable ByteBuf largeData) {
        PublishingClient sender = message.sender();
        PublishOrderBarrier order = sender == null ? PublishOrderBarrier.UNKNOWN : sender.publishOrder();
        PendingChannelPublication publication = new PendingChannelPublication(
                replies,
                counters,
                refusals,
                order,
                message.reply(),
                Caller.loginOf(message),
                payload,
                fields,
                channel,
                connIds.find(payload, fields.connIdStart, fields.connIdLength),
                clients.find(payload, fields.clientIdStart, fields.clientIdLength));
        if (isLarge(message)) {
            publication.retain(message.content(), largeData);
        }
        LinkAsSender link = Caller.linkOf(message);
        order.submit(() -> log.publish(publication, link));
    }

    private void refuse(Message message, byte[] payload, PubFields fields, String error) {
        refusals.publish(
                name(payload, fields.clientIdStart, fields.clientIdLength),
                name(payload, fields.guidStart, fields.guidLength),
                name(payload, fields.channelStart, fields.channelLength),
                error);
        if (message.reply() != null) {
            byte[] stored = StanPubAckEncoder.stored(payload, fields.guidStart, fields.guidLength);
            replies.send(message.reply(), Caller.loginOf(message), StanPubAckEncoder.refused(stored, error));
        }
    }

    /** A prefix is enough for a log line. */
    private static String name(byte[] payload, int start, int length) {
        return new String(payload, start, Math.min(length, ChannelNames.LENGTH_MAX), StandardCharsets.UTF_8);
    }

    /**
     * @param name as the client has written it
     * @param fullName with the account
     * @param subject where client libraries publish for this channel
     */
    record Channel(String name, String fullName, Subject subject, boolean isValid) {
        static Channel of(String account, String subjectPrefix, byte[] bytes) {
            String name = new String(bytes, StandardCharsets.UTF_8);
            return new Channel(
                    name,
                    new QualifiedName(account, name).toString(),
                    Subject.of(subjectPrefix + name),
                    ChannelNames.isValid(name));
        }
    }

    /**
     * @param name the client ID as the client has written it
     * @param fullName with the account; empty if the client has written none
     */
    record Client(String name, String fullName) {
        static Client of(String account, byte[] bytes) {
            String name = new String(bytes, StandardCharsets.UTF_8);
            return new Client(name, name.isEmpty() ? "" : new QualifiedName(account, name).toString());
        }
    }

    /** The offsets of the fields of a PubMsg. */
    static final class PubFields {
        int clientIdStart;
        int clientIdLength;
        int guidStart;
        int guidLength;
        int channelStart;
        int channelLength;
        int replyStart;
        int replyLength;
        int dataStart;
        int dataLength;
        int connIdStart;
        int connIdLength;

        int longestName() {
            return Math.max(channelLength, Math.max(clientIdLength, connIdLength));
        }

        void read(ProtobufFieldReader in) {
            int field = in.field();
            boolean known = field <= PubMsg.CONN_ID_FIELD_NUMBER || field == PubMsg.SHA256_FIELD_NUMBER;
            if (!known || !in.isBytes()) {
                return;
            }
            int start = in.start();
            int length = in.length();
            switch (field) {
                case PubMsg.CLIENT_ID_FIELD_NUMBER -> {
                    clientIdStart = start;
                    clientIdLength = length;
                }
                case PubMsg.GUID_FIELD_NUMBER -> {
                    guidStart = start;
                    guidLength = length;
                }
                case PubMsg.SUBJECT_FIELD_NUMBER -> {
                    channelStart = start;
                    channelLength = length;
                }
                case PubMsg.REPLY_FIELD_NUMBER -> {
                    replyStart = start;
                    replyLength = length;
                }
                case PubMsg.DATA_FIELD_NUMBER -> {
                    dataStart = start;
                    dataLength = length;
                }
                case PubMsg.CONN_ID_FIELD_NUMBER -> {
                    connIdStart = start;
                    connIdLength = length;
                }
                default -> {} // the digest is not used
            }
        }
    }
}

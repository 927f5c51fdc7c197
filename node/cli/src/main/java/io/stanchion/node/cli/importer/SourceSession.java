package io.stanchion.node.cli.importer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.external.ExternalNatsConfig;
import io.stanchion.gateway.external.ExternalNatsConnection;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.ConnectResponse;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A client session at the old server that reads pages of messages. For one thread.
 *
 * <p>Each page is a subscription of its own, which is not durable and acknowledges nothing: its max in flight is the size of the page. So the
 * server never sends more than was asked for, and no subscription has to survive a failover.
 */
final class SourceSession implements AutoCloseable {
    /** An inbox drops what arrives beyond this, and the next page asks for it again. */
    static final long PAGE_BYTES_MAX = 16 << 20;

    private static final long REPLY_SECONDS = 10;
    private static final long CLOSE_SECONDS = 2;

    /** Much longer than a page takes, so that nothing is redelivered. */
    private static final int ACK_WAIT_SECONDS = 600;

    private final ExternalNatsConnection nats;
    private final String clientId;
    private ConnectResponse subjects = ConnectResponse.getDefaultInstance();

    private SourceSession(ExternalNatsConnection nats, String clientId) {
        this.nats = nats;
        this.clientId = clientId;
    }

    static SourceSession open(ExternalNatsConfig config, String clusterId, String clientId)
            throws SourceException, InterruptedException {
        SourceSession session;
        try {
            session = new SourceSession(
                    ExternalNatsConnection.connect(config, clientId, reason -> {}, MemoryPlan.ofWholeHeap()), clientId);
        } catch (IOException e) {
            throw new SourceException(String.valueOf(e.getMessage()), e);
        }
        try {
            session.register(clusterId);
            return session;
        } catch (SourceException | InterruptedException e) {
            session.close();
            throw e;
        }
    }

    private void register(String clusterId) throws SourceException, InterruptedException {
        Subject heartbeats = newInbox();
        nats.subscribe(heartbeats, null, SubscriptionScope.CLUSTER, this::onHeartbeat);
        ConnectRequest request = ConnectRequest.newBuilder()
                .setClientId(clientId)
                .setHeartbeatInbox(heartbeats.toString())
                .build();
        ConnectResponse response = request("_STAN.discover." + clusterId, request, ConnectResponse.parser());
        check("the connection", response.getError());
        subjects = response;
    }

    private boolean onHeartbeat(Message heartbeat) {
        Subject reply = heartbeat.reply();
        return reply != null && nats.publish(new Message(reply, null, 0, Unpooled.EMPTY_BUFFER));
    }

    /**
     * Reads consecutive messages, beginning with the first one that the server has at or after {@code from}. The page may end before
     * {@code to}. It is empty if the server delivers nothing.
     */
    List<StoredMessage> read(String channel, long from, long to) throws SourceException, InterruptedException {
        try (Inbox inbox = new Inbox()) {
            SubscriptionRequest subscribe = SubscriptionRequest.newBuilder()
                    .setClientId(clientId)
                    .setSubject(channel)
                    .setInbox(inbox.subject.toString())
                    .setMaxInFlight(Math.toIntExact(to - from + 1))
                    .setAckWaitInSecs(ACK_WAIT_SECONDS)
                    .setStartPosition(StartPosition.SequenceStart)
                    .setStartSequence(from)
                    .build();
            SubscriptionResponse subscribed =
                    request(subjects.getSubRequests(), subscribe, SubscriptionResponse.parser());
            check("a subscription", subscribed.getError());
            List<StoredMessage> page = receive(inbox, to);
            UnsubscribeRequest unsubscribe = UnsubscribeRequest.newBuilder()
                    .setClientId(clientId)
                    .setSubject(channel)
                    .setInbox(subscribed.getAckInbox())
                    .build();
            check(
                    "to end a subscription",
                    request(subjects.getUnsubRequests(), unsubscribe, SubscriptionResponse.parser())
                            .getError());
            return page;
        }
    }

    private static List<StoredMessage> receive(Inbox inbox, long to) throws SourceException, InterruptedException {
        List<StoredMessage> page = new ArrayList<>();
        long last = 0;
        while (last < to) {
            Message delivery = inbox.poll(REPLY_SECONDS);
            StoredMessage message = delivery == null ? null : parse(delivery);
            if (message == null || (last > 0 && message.sequence() != last + 1)) {
                break;
            }
            page.add(message);
            last = message.sequence();
        }
        return page;
    }

    private static StoredMessage parse(Message delivery) throws SourceException {
        byte[] content = ByteBufUtil.getBytes(delivery.content());
        try {
            return StoredMessage.parse(content, content.length);
        } catch (IOException e) {
            throw new SourceException("the old server has delivered a message that cannot be parsed", e);
        }
    }

    private <T> T request(String subject, MessageLite request, Parser<T> parser)
            throws SourceException, InterruptedException {
        Message reply = tryRequest(subject, request, REPLY_SECONDS);
        if (reply == null) {
            throw new SourceException("no streaming server answers on " + subject
                    + "; the login must be in its account, and may publish to _STAN.> and subscribe to _INBOX.>");
        }
        try {
            return parser.parseFrom(reply.content().nioBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new SourceException("the reply on " + subject + " is not from a streaming server", e);
        }
    }

    /** Returns null after a timeout, or if the NATS server reports that there are no responders. */
    private @Nullable Message tryRequest(String subject, MessageLite request, long seconds)
            throws SourceException, InterruptedException {
        try (Inbox inbox = new Inbox()) {
            nats.publish(
                    new Message(Subject.of(subject), inbox.subject, 0, Unpooled.wrappedBuffer(request.toByteArray())));
            Message reply = inbox.poll(seconds);
            return reply == null || reply.headerBytes() > 0 ? null : reply;
        }
    }

    private static void check(String what, String error) throws SourceException {
        if (!error.isEmpty()) {
            throw new SourceException("the old server refuses " + what + ": " + error);
        }
    }

    private static Subject newInbox() {
        return Subject.of("_INBOX." + UUID.randomUUID());
    }

    /** If the server does not get the request, it ends the session when heartbeats fail. */
    @Override
    public void close() throws InterruptedException {
        try {
            if (nats.isConnected() && !subjects.getCloseRequests().isEmpty()) {
                CloseRequest request =
                        CloseRequest.newBuilder().setClientId(clientId).build();
                tryRequest(subjects.getCloseRequests(), request, CLOSE_SECONDS);
            }
        } catch (SourceException e) {
            // The connection has just been closed.
        } finally {
            nats.close();
        }
    }

    /** Hands messages from the thread of the NATS client to the reader. */
    private final class Inbox implements AutoCloseable {
        private final Subject subject = newInbox();
        private final BlockingQueue<Message> messages = new LinkedBlockingQueue<>();
        private final AtomicLong arrivedBytes = new AtomicLong();
        private final SubscriptionHandle interest;
        private long takenBytes;

        Inbox() throws SourceException {
            try {
                interest = nats.subscribe(subject, null, SubscriptionScope.CLUSTER, this::onMessage);
            } catch (IllegalStateException e) {
                throw new SourceException("the old server has closed the connection", e);
            }
        }

        private boolean onMessage(Message message) {
            return arrivedBytes.getAndAdd(message.content().readableBytes()) < PAGE_BYTES_MAX && messages.add(message);
        }

        /** Returns null after a timeout, and at once if all further messages are dropped. */
        @Nullable
        Message poll(long seconds) throws InterruptedException {
            Message message = takenBytes < PAGE_BYTES_MAX ? messages.poll(seconds, TimeUnit.SECONDS) : null;
            takenBytes += message == null ? 0 : message.content().readableBytes();
            return message;
        }

        @Override
        public void close() {
            interest.close();
        }
    }
}

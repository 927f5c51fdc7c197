package io.stanchion.node.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.proto.stan.Ack;
import io.stanchion.proto.stan.CloseRequest;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.ConnectResponse;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.SubscriptionResponse;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A streaming client that does what most clients do: it publishes, synchronously and in batches, and subscribes. Used by one thread. */
final class StanTrainingClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_IN_FLIGHT = 64;
    private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[128]);

    /** One in this many messages is published synchronously. */
    private static final int SYNC_PUBLISH_EVERY = 4;

    private final Connection nats;
    private final String clientId;
    private final String channel;
    private final ConnectResponse session;
    private int lastGuid;

    private StanTrainingClient(Connection nats, String clientId, String cluster)
            throws IOException, InterruptedException, TimeoutException {
        this.nats = nats;
        this.clientId = clientId;
        this.channel = "orders." + clientId;
        String heartbeats = nats.createInbox();
        nats.createDispatcher(message -> nats.publish(message.getReplyTo(), null))
                .subscribe(heartbeats);
        this.session = ConnectResponse.parseFrom(request(
                "_STAN.discover." + cluster,
                ConnectRequest.newBuilder()
                        .setClientId(clientId)
                        .setHeartbeatInbox(heartbeats)
                        .build()));
        if (!session.getError().isEmpty()) {
            throw new IOException(session.getError());
        }
    }

    /** @param token empty if the server needs no login */
    static StanTrainingClient connect(int port, String token, String cluster)
            throws IOException, InterruptedException, TimeoutException {
        Connection nats = Nats.connect(Options.builder()
                .server("nats://" + (token.isEmpty() ? "" : token + "@") + "127.0.0.1:" + port)
                .noReconnect()
                .build());
        return new StanTrainingClient(nats, "client-" + port, cluster);
    }

    Connection connection() {
        return nats;
    }

    private byte[] request(String subject, MessageLite request) throws InterruptedException, TimeoutException {
        Message answer = nats.request(subject, request.toByteArray(), TIMEOUT);
        if (answer == null) {
            throw new TimeoutException("no answer on " + subject);
        }
        return answer.getData();
    }

    /** Publishes this many messages, and receives them: once while they are published, and once from the store. */
    void work(int messages) throws IOException, InterruptedException, TimeoutException {
        CountDownLatch live = new CountDownLatch(messages);
        String liveInbox = subscribe("durable", live);
        int alone = messages / SYNC_PUBLISH_EVERY;
        for (int i = 0; i < alone; i++) {
            request(session.getPubPrefix() + "." + channel, nextMessage());
        }
        publishInBulk(messages - alone);
        await(live);
        CountDownLatch stored = new CountDownLatch(messages);
        String storedInbox = subscribe("", stored);
        await(stored);
        end(liveInbox);
        end(storedInbox);
    }

    private void publishInBulk(int messages) throws InterruptedException, TimeoutException {
        Semaphore window = new Semaphore(MAX_IN_FLIGHT);
        String acks = nats.createInbox();
        Dispatcher dispatcher = nats.createDispatcher(ack -> window.release()).subscribe(acks);
        for (int i = 0; i < messages; i++) {
            take(window, 1);
            nats.publish(
                    session.getPubPrefix() + "." + channel, acks, nextMessage().toByteArray());
        }
        take(window, MAX_IN_FLIGHT);
        nats.closeDispatcher(dispatcher);
    }

    private static void take(Semaphore window, int permits) throws InterruptedException, TimeoutException {
        if (!window.tryAcquire(permits, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException("published messages were not acknowledged");
        }
    }

    private PubMsg nextMessage() {
        return PubMsg.newBuilder()
                .setClientId(clientId)
                .setGuid(clientId + "-" + ++lastGuid)
                .setSubject(channel)
                .setData(PAYLOAD)
                .build();
    }

    /** From the first message on. Returns the ack inbox. */
    private String subscribe(String durable, CountDownLatch received)
            throws IOException, InterruptedException, TimeoutException {
        String inbox = nats.createInbox();
        SubscriptionResponse[] subscription = new SubscriptionResponse[1];
        CountDownLatch subscribed = new CountDownLatch(1);
        nats.createDispatcher(delivery -> {
                    subscribed.await();
                    acknowledge(delivery, subscription[0].getAckInbox());
                    received.countDown();
                })
                .subscribe(inbox);
        subscription[0] = SubscriptionResponse.parseFrom(request(
                session.getSubRequests(),
                SubscriptionRequest.newBuilder()
                        .setClientId(clientId)
                        .setSubject(channel)
                        .setInbox(inbox)
                        .setMaxInFlight(MAX_IN_FLIGHT)
                        .setAckWaitInSecs((int) TIMEOUT.toSeconds())
                        .setDurableName(durable)
                        .setStartPosition(StartPosition.First)
                        .build()));
        subscribed.countDown();
        if (!subscription[0].getError().isEmpty()) {
            throw new IOException(subscription[0].getError());
        }
        return subscription[0].getAckInbox();
    }

    private void acknowledge(Message delivery, String ackInbox) {
        try {
            long sequence = MsgProto.parseFrom(delivery.getData()).getSequence();
            nats.publish(
                    ackInbox,
                    Ack.newBuilder()
                            .setSubject(channel)
                            .setSequence(sequence)
                            .build()
                            .toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void await(CountDownLatch received) throws InterruptedException, TimeoutException {
        if (!received.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException(received.getCount() + " messages were not delivered");
        }
    }

    private void end(String ackInbox) throws InterruptedException, TimeoutException {
        request(
                session.getSubCloseRequests(),
                UnsubscribeRequest.newBuilder()
                        .setClientId(clientId)
                        .setSubject(channel)
                        .setInbox(ackInbox)
                        .build());
    }

    @Override
    public void close() throws InterruptedException, TimeoutException {
        request(
                session.getCloseRequests(),
                CloseRequest.newBuilder().setClientId(clientId).build());
        nats.close();
    }
}

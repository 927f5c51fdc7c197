package io.stanchion.chaos.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.nats.streaming.protobuf.Ack;
import io.nats.streaming.protobuf.ConnectRequest;
import io.nats.streaming.protobuf.ConnectResponse;
import io.nats.streaming.protobuf.MsgProto;
import io.nats.streaming.protobuf.PubAck;
import io.nats.streaming.protobuf.PubMsg;
import io.nats.streaming.protobuf.SubscriptionRequest;
import io.nats.streaming.protobuf.SubscriptionResponse;
import io.nats.streaming.protobuf.UnsubscribeRequest;
import io.stanchion.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * A streaming client that needs far less CPU time than the client library. It answers PINGs and heartbeats, so it can run for hours. It does not
 * reconnect; {@link ClientLoop} does. Thread-safe.
 */
public final class LoadClient implements AutoCloseable {
    /** How long a request or a publish waits for its answer, as in the client libraries. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final NatsSocket nats;
    private final String clientId;
    private final String ackInbox;
    private final AtomicLong lastId = new AtomicLong();
    private final Map<String, CompletableFuture<Void>> unanswered = new ConcurrentHashMap<>();
    private final ConnectResponse subjects;

    /** A subscription, which ends with its connection at the latest. */
    public interface Subscription {
        void unsubscribe() throws IOException, InterruptedException;
    }

    private LoadClient(NatsSocket nats, String clusterId, String clientId) throws IOException, InterruptedException {
        this.nats = nats;
        this.clientId = clientId;
        this.ackInbox = "_STAN.acks." + clientId;
        nats.closed().thenAccept(reason -> unanswered.values().forEach(answer -> answer.completeExceptionally(reason)));
        String heartbeatInbox = newInbox();
        nats.subscribe(heartbeatInbox, (reply, payload) -> nats.publishEmpty(reply));
        nats.subscribe(ackInbox, (reply, payload) -> onPubAck(PubAck.parseFrom(payload)));
        ConnectRequest request = ConnectRequest.newBuilder()
                .setClientID(clientId)
                .setHeartbeatInbox(heartbeatInbox)
                .build();
        AtomicReference<ConnectResponse> response = new AtomicReference<>(ConnectResponse.getDefaultInstance());
        request(
                "_STAN.discover." + clusterId,
                request,
                (reply, payload) -> response.set(ConnectResponse.parseFrom(payload)));
        this.subjects = Objects.requireNonNull(response.get());
        throwIfRefused(subjects.getError());
    }

    static LoadClient open(NodeProcess node, String clusterId, String clientId)
            throws IOException, InterruptedException {
        NatsSocket nats = NatsSocket.open(node.host(), node.clientPort());
        try {
            return new LoadClient(nats, clusterId, clientId);
        } catch (IOException | InterruptedException e) {
            nats.close();
            throw e;
        }
    }

    /** Buffers a message until {@link #flush}. The result fails if the message is refused or the connection is closed. */
    CompletableFuture<Void> publish(String channel, ByteString payload) throws IOException {
        String guid = Long.toString(lastId.incrementAndGet());
        PubMsg message = PubMsg.newBuilder()
                .setClientID(clientId)
                .setGuid(guid)
                .setSubject(channel)
                .setData(payload)
                .build();
        CompletableFuture<Void> answer = new CompletableFuture<>();
        unanswered.put(guid, answer);
        checkOpen();
        nats.publish(subjects.getPubPrefix() + "." + channel, ackInbox, message);
        return answer;
    }

    void flush() throws IOException {
        nats.flush();
    }

    private void onPubAck(PubAck ack) {
        CompletableFuture<Void> answer = unanswered.remove(ack.getGuid());
        if (answer == null) {
            return;
        }
        if (ack.getError().isEmpty()) {
            answer.complete(null);
        } else {
            answer.completeExceptionally(new IOException(ack.getError()));
        }
    }

    /** A request for new messages, with the defaults of the client libraries. */
    public static SubscriptionRequest.Builder subscriptionTo(String channel) {
        return SubscriptionRequest.newBuilder()
                .setSubject(channel)
                .setMaxInFlight(1024)
                .setAckWaitInSecs(30);
    }

    /** @param handler runs on the reading thread, and returns whether to acknowledge the message */
    public Subscription subscribe(SubscriptionRequest.Builder options, Predicate<MsgProto> handler)
            throws IOException, InterruptedException {
        SubscriptionRequest request =
                options.setClientID(clientId).setInbox(newInbox()).build();
        AtomicReference<String> acks = new AtomicReference<>("");
        int sid = nats.subscribe(request.getInbox(), (reply, payload) -> {
            MsgProto message = MsgProto.parseFrom(payload);
            if (handler.test(message)) {
                Ack ack = Ack.newBuilder()
                        .setSubject(message.getSubject())
                        .setSequence(message.getSequence())
                        .build();
                nats.publish(Objects.requireNonNull(acks.get()), "", ack);
            }
        });
        request(
                subjects.getSubRequests(),
                request,
                (reply, payload) -> acks.set(accepted(payload).getAckInbox()));
        UnsubscribeRequest end = UnsubscribeRequest.newBuilder()
                .setClientID(clientId)
                .setSubject(request.getSubject())
                .setInbox(acks.get())
                .build();
        return () -> {
            request(subjects.getUnsubRequests(), end, (reply, payload) -> accepted(payload));
            nats.unsubscribe(sid);
        };
    }

    private static SubscriptionResponse accepted(byte[] payload) throws IOException {
        SubscriptionResponse response = SubscriptionResponse.parseFrom(payload);
        throwIfRefused(response.getError());
        return response;
    }

    /** The handler runs before any later message is read. If it throws, the connection is closed. */
    private void request(String subject, MessageLite request, NatsSocket.Handler handler)
            throws IOException, InterruptedException {
        String inbox = newInbox();
        CompletableFuture<Void> answer = new CompletableFuture<>();
        unanswered.put(inbox, answer);
        checkOpen();
        int sid = nats.subscribe(inbox, (reply, payload) -> {
            handler.onMessage(reply, payload);
            answer.complete(null);
        });
        nats.publish(subject, inbox, request);
        nats.flush();
        await(answer);
        unanswered.remove(inbox);
        nats.unsubscribe(sid);
    }

    /** @throws IOException if the answer is an error, or does not come within {@link #TIMEOUT} */
    static void await(CompletableFuture<?> answer) throws IOException, InterruptedException {
        try {
            answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + TIMEOUT.toSeconds() + " s", e);
        }
    }

    /** @throws IOException with the reason, if the connection is closed */
    public void checkOpen() throws IOException {
        if (nats.closed().isDone()) {
            throw nats.closed().join();
        }
    }

    /** Blocks until the connection is closed, and throws the reason. */
    public void keepOpen() throws IOException, InterruptedException {
        CountDownLatch closed = new CountDownLatch(1);
        nats.closed().thenRun(closed::countDown);
        closed.await();
        checkOpen();
    }

    /** For plain NATS and JetStream on the same connection. */
    public LoadInbox openInbox() throws IOException {
        return LoadInbox.open(nats, newInbox());
    }

    /** Subscribes with plain NATS. Answers each request with its own payload, and runs the callback for each other message. */
    public void echo(String subject, Runnable onMessage) throws IOException {
        nats.subscribe(subject, (reply, payload) -> {
            if (reply.isEmpty()) {
                onMessage.run();
            } else {
                nats.publish(reply, "", "", ByteString.copyFrom(payload));
                nats.flush();
            }
        });
        nats.flush();
    }

    private String newInbox() {
        return "_INBOX." + clientId + "." + lastId.incrementAndGet();
    }

    private static void throwIfRefused(String error) throws IOException {
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
    }

    /** Drops the connection. The session stays until it misses its heartbeats. */
    @Override
    public void close() {
        nats.close();
    }
}

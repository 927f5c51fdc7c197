package io.stanchion.gateway.jetstream;

import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.proto.Login;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.LeaderReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The acks of one user for one consumer that an event loop has read in its current iteration. They go to the leader as one request. Owned by
 * that event loop until then.
 */
final class AckBatch {
    private static final int ACKS_MAX = 4096;

    /** How long acks are collected while their subscriber is served from a prefetch buffer. */
    private static final long DELAY_MILLIS = 5;

    /** Finding the batch of an ack takes linear time. */
    private static final int BATCHES_MAX = 32;

    /** The heap that a waiting answer takes besides its subjects. */
    private static final int ANSWER_BYTES = 128;

    private static final FastThreadLocal<List<AckBatch>> OPEN = new FastThreadLocal<>() {
        @Override
        protected List<AckBatch> initialValue() {
            return new ArrayList<>();
        }
    };
    private static final Runnable SEND_ALL = AckBatch::sendAll;

    private final JetStreamContext context;
    private final ApiResponseSender responses;
    private final String stream;
    private final String consumer;
    private final String bufferKey;
    private final Login login;

    /** A link to a hub has the login of anonymous clients, but not their permissions. */
    private final Permissions permissions;

    private final MemoryCharge charge;
    private final boolean isPermitted;
    private final ConsumerRequest.Builder request = ConsumerRequest.newBuilder();
    private final List<Answer> answers = new ArrayList<>();
    private long[] plain = new long[4];
    private int plainCount;
    private boolean isDelayed;

    /** Null for MQTT, whose window bounds its acks. */
    private @Nullable AckBacklog backlog;

    private record Answer(ReplyAddress replyTo, Subject ackSubject, long sequence) {}

    private AckBatch(
            JetStreamContext context,
            ApiResponseSender responses,
            String stream,
            String consumer,
            PublishingClient sender) {
        this.context = context;
        this.responses = responses;
        this.stream = stream;
        this.consumer = consumer;
        this.bufferKey = PrefetchedDeliveries.keyOf(context.account(), stream, consumer);
        this.login = sender.login();
        this.permissions = sender.permissions();
        this.charge = context.newCharge(sender);
        this.isPermitted = context.channelAccess().mayConsume(sender.permissions(), stream, consumer);
        request.setRestrictedUser(ChannelAuthorizer.restrictedUser(login, sender.permissions(), consumer));
    }

    /** The open batch of this thread. The caller adds one ack, and then calls {@link #sendAllSoon} or {@link #sendLater}. */
    @SuppressWarnings("ReferenceEquality") // each account has one context, and each user one set of permissions
    static AckBatch of(
            JetStreamContext context,
            ApiResponseSender responses,
            String stream,
            String consumer,
            PublishingClient sender) {
        List<AckBatch> open = OPEN.get();
        Login login = sender.login();
        for (int i = open.size() - 1; i >= 0; i--) {
            AckBatch batch = open.get(i);
            if (batch.context == context
                    && batch.consumer.equals(consumer)
                    && batch.stream.equals(stream)
                    && batch.login.equals(login)
                    && batch.permissions == sender.permissions()
                    && batch.plainCount + batch.request.getAcksCount() < ACKS_MAX) {
                return batch;
            }
        }
        if (open.size() == BATCHES_MAX) {
            sendAll();
        }
        AckBatch batch = new AckBatch(context, responses, stream, consumer, sender);
        open.add(batch);
        return batch;
    }

    /** Sends the batches of this thread at the end of its iteration; at once if it is no event loop. */
    static void sendAllSoon() {
        if (!EventLoopIteration.runOnceAtEnd(SEND_ALL)) {
            sendAll();
        }
    }

    /** Sends the batches of this thread, so that its next request does not overtake them. */
    static void sendAll() {
        List<AckBatch> open = OPEN.get();
        while (!open.isEmpty()) {
            AckBatch batch = open.remove(0);
            batch.send();
            if (batch.isDelayed) {
                batch.context.resources().countDelayedAckBatches(-1);
            }
        }
    }

    /** Lets the acks of later iterations join this batch, unless {@link #sendAll} comes first. */
    void sendLater() {
        if (isDelayed) {
            return;
        }
        isDelayed = EventLoopIteration.runLater(DELAY_MILLIS, this::sendIfOpen);
        if (isDelayed) {
            context.resources().countDelayedAckBatches(1);
        } else {
            sendAll();
        }
    }

    private void sendIfOpen() {
        if (OPEN.get().contains(this)) {
            sendAll();
        }
    }

    /** Delivers the prefetched message that has waited for this ack. Returns whether the batch may wait some milliseconds. */
    boolean releaseNext(long acknowledged) {
        PrefetchedDeliveries.Release release =
                isPermitted ? context.prefetched().releaseNext(bufferKey, acknowledged) : null;
        if (release == null) {
            return false;
        }
        request.setPrefetch(release.bufferNumber()).setDeliveredUntil(release.sequence());
        return !release.isLow();
    }

    void countIn(AckBacklog ofStream) {
        backlog = ofStream;
    }

    void addPlain(long sequence) {
        if (plainCount == plain.length) {
            plain = Arrays.copyOf(plain, 2 * plainCount);
        }
        plain[plainCount++] = sequence;
    }

    void add(ConsumerAck ack) {
        request.addAcks(ack);
    }

    /** If the user has too many open requests, the ack counts without an answer. */
    void answerAfterCommit(ReplyAddress replyTo, Subject ackSubject, long sequence) {
        if (charge.tryResize(charge.bytes() + ANSWER_BYTES + replyTo.subject().heapBytes() + ackSubject.heapBytes())) {
            answers.add(new Answer(replyTo, ackSubject, sequence));
        }
    }

    private void send() {
        if (!isPermitted) {
            charge.release();
            return;
        }
        Arrays.sort(plain, 0, plainCount);
        int next = 0;
        while (next < plainCount) {
            long first = plain[next];
            long last = first;
            while (next < plainCount && plain[next] <= last + 1) {
                last = plain[next++];
            }
            request.addAcked(first).addAcked(last - first);
        }
        if (!answers.isEmpty() && request.getAcksCount() == 0) {
            request.addAcks(ConsumerAck.getDefaultInstance()); // makes the leader commit at once
        }
        AckBacklog counted = backlog;
        int acks = request.getAckedCount() / 2 + request.getAcksCount();
        Consumer<LeaderReply> onReply = answers.isEmpty() ? reply -> {} : this::answer;
        if (counted != null) {
            counted.add(acks);
            onReply = onReply.andThen(reply -> counted.add(-acks));
        }
        context.leader()
                .call(
                        context.newRequest(login)
                                .setConsumer(request.setStream(stream).setConsumer(consumer))
                                .build(),
                        onReply);
    }

    private void answer(LeaderReply reply) {
        charge.release();
        if (reply.getFailure() != LeaderReply.Failure.NONE) {
            return; // the outcome is unknown
        }
        for (Answer answer : answers) {
            if (reply.getConsumer().getNoResponders()) {
                responses.sendNoResponders(answer.replyTo, answer.ackSubject);
            } else if (answer.sequence <= reply.getConsumer().getDeliveredUntil()) {
                responses.send(answer.replyTo, new byte[0]);
            }
        }
    }
}

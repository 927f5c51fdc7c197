package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.core.memory.LargeMessageMemory.Reservation;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.SubjectTransform;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the stored messages of one stream as {@code republish} in its configuration asks. Used by one thread.
 */
public final class RepublishSender {
    private static final AuthorizedRecipient ANYONE = AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, false);

    /** Any user may have configured the stream, so a streaming inbox must not trust its messages. */
    private static final AuthorizedRecipient UNTRUSTED = AuthorizedRecipient.ofJetStream(Login.FOREIGN, false);

    /** A cycle ends after this many hops. Not at the first repeated stream: a message may return under another subject. */
    static final int HOPS_MAX = 8;

    /** A longer chain counts as a cycle, whatever its streams are. */
    static final int CHAIN_HOPS_MAX = 32;

    private static final String STREAM = "Nats-Stream: ";
    private static final String LAST_SEQUENCE = "Nats-Last-Sequence: ";

    private final Router router;
    private final RepublishWindow window;
    private StreamConfig config = StreamConfig.getDefaultInstance();
    private StreamSubjectTransform transform = StreamSubjectTransform.of(SubjectTransform.getDefaultInstance());

    /** A message without its data. */
    public record Copy(Subject subject, ByteString headers) {}

    RepublishSender(JetStreamContext context) {
        router = context.router();
        window = new RepublishWindow(context.log()::isSaturated);
    }

    /** The streams that have got copies, each as {@code account/name}. The caller may clear it. Any thread. */
    public Set<String> targets() {
        return window.targets();
    }

    /** Whether other streams have stored all copies. Any thread. */
    public boolean isIdle() {
        return window.bytes() == 0;
    }

    /** Whether further copies must wait until other streams have stored the earlier ones. Any thread. */
    public boolean waitsForStreams() {
        return window.isCongested();
    }

    /**
     * Returns null if the message is not republished, or if nobody listens.
     *
     * @param storedWith the configuration of the stream when it has stored the message
     * @param message without its data
     * @param previous the sequence of the message before it with the same subject
     */
    public @Nullable Copy tryPrepare(StreamConfig storedWith, StoredMessage message, long previous, int dataBytes) {
        if (!storedWith.equals(config)) {
            transform = StreamSubjectTransform.of(
                    storedWith.getRepublish().getSrc(),
                    storedWith.getRepublish().getDest());
        }
        config = storedWith;
        Subject stored = Subject.ofBytes(message.getSubject().toByteArray());
        Subject subject = transform.apply(stored);
        if (!StreamSourceValidator.republishes(config)
                || !transform.matches(stored)
                || !SubjectAuthorizer.isDeliverable(subject)
                || router.streaming().isRequest(subject)
                || !router.hasInterest(subject)) {
            return null;
        }
        String last = LAST_SEQUENCE + previous;
        List<String> added =
                config.getRepublish().getHeadersOnly() ? List.of(last, "Nats-Msg-Size: " + dataBytes) : List.of(last);
        return new Copy(subject, StoredHeaders.withPlace(config.getName(), message, added));
    }

    /**
     * Routes the message on this thread, so that each queue on its way reports to the caller's {@link ResumableJob}.
     *
     * @param release runs when the message no longer takes memory: for a large one, when all subscribers have read it
     */
    public void publish(Copy copy, ByteString data, Runnable release) {
        publish(copy, data, null, release);
    }

    /** The same for data in reserved memory. A slow link gets less time to read it if another account waits for that memory. */
    public void publish(Copy copy, ByteString data, Reservation reservation) {
        publish(copy, data, reservation, reservation::release);
    }

    private void publish(Copy copy, ByteString data, @Nullable Reservation reservation, Runnable release) {
        AuthorizedRecipient recipient = InboxPrefix.of(copy.subject) == null ? ANYONE : UNTRUSTED;
        ServerSender sender = new ServerSender(ServerSender.Kind.REPUBLISH, recipient.login(), window);
        window.onPublishing(copy.subject.length() + copy.headers.size() + data.size());
        ApiResponseSender.withBuffer(copy.headers.concat(data), reservation, release, content -> {
            try {
                router.publish(new Message(copy.subject, null, copy.headers.size(), content, null, sender, recipient));
            } catch (RuntimeException e) {
                router.limitCounters()
                        .faults()
                        .record(Unit.SUBSCRIBER, "a message has not reached all its subscribers", e);
            }
        });
    }

    /** Whether the message has made many hops, and one of them twice. Each hop adds a header with the name of its stream. */
    static boolean isInCycle(Message message) {
        List<String> hops = message.headers().lines().stream()
                .filter(line -> line.startsWith(STREAM) || line.startsWith(StoredHeaders.DELIVERED_TO))
                .toList();
        return hops.size() > CHAIN_HOPS_MAX || (hops.size() > HOPS_MAX && new HashSet<>(hops).size() < hops.size());
    }
}

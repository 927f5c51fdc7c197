package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.memory.MemoryBoundedMap;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.Limit;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes replies from the account of a service back to the account of the requester. Replaces the reply subject of each request with a
 * generated subject, and republishes replies on that subject to the original reply subject. Thread-safe.
 */
final class ImportReplyRouter implements AutoCloseable {
    static final int OPEN_MAX = 100_000;
    static final String PREFIX = InboxPrefix.OF_IMPORTS;

    private static final int PATH_BYTES = 32;
    private static final int RECIPIENT_BYTES = 96;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SECRETS_BYTES = 1024;

    private final Router here;
    private final Import.Responses rules;
    private final LongSupplier nanoTime;
    private final String prefix = PREFIX + Nuid.next() + ".";
    private final SubscriptionHandle interest;
    private final Object lock = new Object();

    /** Ordered by expiry. Guarded by the lock, like the next two fields. */
    private final MemoryBoundedMap<Path> open = new MemoryBoundedMap<>(OPEN_MAX, Path::heapBytes);

    private long number;

    /** Random bytes for the next subjects, generated in bulk because that costs little more than a few bytes. */
    private final ByteBuffer secrets = ByteBuffer.allocate(SECRETS_BYTES).limit(0);

    /** For replies that have a reply subject themselves; null for the reverse direction. */
    private final @Nullable ImportReplyRouter opposite;

    private volatile Consumer<Message> answerListener = answer -> {};

    /** @param recipient see {@link ReplyAuthorizer#exclusiveRecipient} */
    private record Path(Subject reply, @Nullable AuthorizedRecipient recipient, long untilNanos) {
        int heapBytes() {
            int recipientBytes = recipient == null
                    ? 0
                    : RECIPIENT_BYTES + 2 * recipient.login().user().length();
            return PATH_BYTES + reply.heapBytes() + recipientBytes;
        }
    }

    ImportReplyRouter(
            Router there,
            Router here,
            Import.Responses rules,
            Supplier<MemoryCharge> newCharge,
            LongSupplier nanoTime) {
        this(
                there,
                here,
                rules,
                newCharge.get(),
                nanoTime,
                new ImportReplyRouter(here, there, rules, newCharge.get(), nanoTime, null));
    }

    private ImportReplyRouter(
            Router there,
            Router here,
            Import.Responses rules,
            MemoryCharge charge,
            LongSupplier nanoTime,
            @Nullable ImportReplyRouter opposite) {
        open.reset(charge);
        this.here = here;
        this.rules = rules;
        this.nanoTime = nanoTime;
        this.opposite = opposite;
        this.interest = there.subscribe(
                Subject.of(prefix + (rules.latency() == null ? "*" : ">")),
                null,
                SubscriptionScope.CLUSTER,
                this::bringBack);
    }

    /** The listener sees each reply before the requester does. */
    void beforeEachAnswer(Consumer<Message> listener) {
        answerListener = listener;
    }

    /** Returns the reply subject for the service's account. If too many replies are pending, the oldest paths are evicted. */
    Subject open(Subject reply, @Nullable PublishingClient requester) {
        return open(reply, requester, "");
    }

    /** @param suffix further tokens, which mark a measured request */
    Subject open(Subject reply, @Nullable PublishingClient requester, String suffix) {
        AuthorizedRecipient recipient = ReplyAuthorizer.exclusiveRecipient(here, requester, reply);
        synchronized (lock) {
            Subject crossing = Subject.of(prefix + nextToken() + suffix);
            open.putReportingEviction(crossing, newPath(reply, recipient));
            return crossing;
        }
    }

    /**
     * The counter makes the token unique. The random part prevents other clients in the service's account from guessing the next reply
     * subject.
     */
    private String nextToken() {
        if (!secrets.hasRemaining()) {
            RANDOM.nextBytes(secrets.array());
            secrets.clear();
        }
        long secret = secrets.getLong() & Long.MAX_VALUE;
        return Long.toString(++number, Character.MAX_RADIX) + "-" + Long.toString(secret, Character.MAX_RADIX);
    }

    private Path newPath(Subject reply, @Nullable AuthorizedRecipient recipient) {
        return new Path(reply, recipient, nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(rules.millisMax()));
    }

    void removeExpired() {
        synchronized (lock) {
            long now = nanoTime.getAsLong();
            open.removeOldestWhile(path -> now - path.untilNanos >= 0);
        }
        if (opposite != null) {
            opposite.removeExpired();
        }
    }

    void close(Subject crossing) {
        take(crossing, true);
    }

    private boolean bringBack(Message answer) {
        if (answer.isPrivate()) {
            return false; // a client has named this subject as its inbox
        }
        Subject reply = answer.reply();
        // An empty reply ends a series, but a stored message may be empty too.
        boolean isLast = rules.isSingle()
                || (answer.content().readableBytes() == 0 && (reply == null || !JetStreamDelivery.isAckSubject(reply)));
        Path path = take(answer.subject(), isLast);
        if (path == null) {
            return false; // a duplicate or late reply
        }
        answerListener.accept(answer);
        PublishingClient sender = answer.sender();
        if (sender != null) {
            ImportPath hops = ImportPath.of(answer).tryExtend(null);
            if (hops == null) {
                return false;
            }
            sender = ImportedService.Requester.of(sender, hops, "", true, null);
        }
        Subject back = reply == null ? null : replyInImporter(reply, answer.sender());
        AuthorizedRecipient recipient = path.recipient != null || answer.recipient() == null
                ? path.recipient
                : AuthorizedRecipient.ofJetStream(Login.FOREIGN, false);
        Message returned =
                new Message(path.reply, back, answer.headerBytes(), answer.content(), answer.term(), sender, recipient);
        if (path.recipient != null) {
            reportIfWithheld(path.reply, path.recipient);
        }
        return Backpressure.tryExport(() -> here.publishOrQueue(returned));
    }

    /** An inbox without its requester is ordinary: the request has timed out. */
    private void reportIfWithheld(Subject reply, AuthorizedRecipient requester) {
        if (!InboxPrefix.isInbox(reply) && here.destination(reply, requester) == null && here.hasInterest(reply)) {
            here.limitCounters()
                    .record(
                            Limit.FORBIDDEN_SUBJECT,
                            "dropped the answer of an imported service; let the requester publish to its reply subject user={} subject={}",
                            requester.login().user(),
                            reply);
        }
    }

    /** Clients read the sequences from the ack subject of a pulled message, so it stays. As with nats-server, acks need an import of their own. */
    private @Nullable Subject replyInImporter(Subject reply, @Nullable PublishingClient responder) {
        if (JetStreamDelivery.isAckSubject(reply)) {
            return reply;
        }
        return opposite == null ? null : opposite.open(reply, responder);
    }

    private @Nullable Path take(Subject crossing, boolean isLast) {
        synchronized (lock) {
            Path path = open.remove(crossing);
            if (path != null && !isLast) {
                open.putReportingEviction(crossing, newPath(path.reply, path.recipient));
            }
            return path;
        }
    }

    @Override
    public void close() {
        interest.close();
        synchronized (lock) {
            open.reset(null);
        }
        if (opposite != null) {
            opposite.close();
        }
    }
}

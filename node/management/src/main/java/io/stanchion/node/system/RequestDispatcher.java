package io.stanchion.node.system;

import io.netty.buffer.ByteBuf;
import io.stanchion.fair.ConcurrencyLimits;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.Limit;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.thread.Threads;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes requests from the threads of the clients, and answers them on its own threads, because some answers take a while. Every node
 * receives each request, and answers directly to the client's inbox. Thread-safe.
 */
final class RequestDispatcher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RequestDispatcher.class);
    private static final RateLimitedLogger ERRORS = new RateLimitedLogger(log::error);

    /** Further requests of an account get no answer, so that a client can't fill the memory with them. */
    private static final int WAITING_MAX = 256;

    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final List<Subject> SERVER_PREFIXES =
            List.of(Subject.of("$JS."), Subject.of("$KV."), Subject.of("$O."));

    private final ServerEnvelopeWriter envelope;
    private final FairExecutor threads;
    private final BooleanSupplier open;
    private final Queue<SubscriptionHandle> interests = new ConcurrentLinkedQueue<>();

    /**
     * @param slots two or more, if a slow answer must not delay the others
     * @param open whether requests are accepted at present
     */
    RequestDispatcher(ServerEnvelopeWriter envelope, String name, ConcurrencyLimits slots, BooleanSupplier open) {
        this.envelope = envelope;
        this.open = open;
        this.threads = new FairExecutor(Threads.numberedDaemons(name), slots);
    }

    /** Serves the clients of an account, whichever node they are connected to. */
    void serve(Account account, String pattern, SystemService service) {
        interests.add(account.router()
                .subscribe(
                        Subject.of(pattern),
                        null,
                        SubscriptionScope.CLUSTER,
                        message -> accept(account, service, message)));
    }

    /**
     * A request names an inbox for the answer, and has a sender. Messages without a sender are from a node. Without this check, a client could
     * name the subject of a second request as its inbox, and the answer to the first one would do what the client itself may not.
     */
    private boolean accept(Account account, SystemService service, Message message) {
        Subject inbox = message.reply();
        PublishingClient sender = message.sender();
        if (inbox == null || sender == null || message.isPrivate() || !open.getAsBoolean()) {
            return false;
        }
        if (sender.login().isRestricted() && isServerSubject(account, inbox)) {
            return false;
        }
        byte[] body = body(message);
        String subject = message.subject().toString();
        String user = sender.user();
        if (threads.waiting(account.name()) < WAITING_MAX) {
            threads.execute(
                    account.name(), user, () -> reply(account.router(), inbox, answer(service, subject, user, body)));
        } else {
            account.router()
                    .limitCounters()
                    .record(
                            Limit.SYSTEM_REQUESTS,
                            "no answer to {}: too many requests of account {} wait",
                            subject,
                            account.name());
        }
        return true;
    }

    /** A server behind a link would take an answer on this subject for a request of the link. Only the client's own node knows its permissions. */
    private static boolean isServerSubject(Account account, Subject inbox) {
        return SERVER_PREFIXES.stream().anyMatch(inbox::startsWith)
                || account.router().streaming().isRequest(inbox);
    }

    private static byte[] body(Message message) {
        ByteBuf content = message.content();
        int start = content.readerIndex() + message.headerBytes();
        byte[] body = new byte[Math.min(content.writerIndex() - start, BODY_BYTES_MAX)];
        content.getBytes(start, body);
        return body;
    }

    private @Nullable String answer(SystemService service, String subject, String user, byte[] body) {
        try {
            RequestOptions options = RequestOptions.parse(body);
            return envelope.isAddressedBy(options)
                    ? service.answer(new SystemRequest(List.of(subject.split("\\.", -1)), options, user))
                    : null;
        } catch (FailedRequestException e) {
            return envelope.error(e.code(), e.reason());
        } catch (RuntimeException e) {
            ERRORS.write("cannot answer {}: {}", subject, e);
            log.debug("what happened", e);
            return envelope.error(FailedRequestException.FAILED, "this node cannot answer; its log says why");
        }
    }

    private static void reply(Router account, Subject inbox, @Nullable String answer) {
        if (answer != null) {
            EventPublisher.publish(account, inbox, null, answer);
        }
    }

    @Override
    public void close() {
        interests.forEach(SubscriptionHandle::close);
        threads.close();
    }
}

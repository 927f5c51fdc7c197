package io.stanchion.gateway.stan.partition;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.stan.ChannelNames;
import io.stanchion.gateway.stan.StanRequestDecoder;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.stan.ConnectRequest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a session from the other partitions, if this one has missed its connect: it was down, had no leader, or did not exist yet. The answer
 * is the client's connect request, and is checked like any other. nats-streaming-server does not take part. Thread-safe.
 *
 * <p>The question is a connect request, too. It has a connection ID, or a client ID with the heartbeat inbox of a session that is known to be
 * dead. Only a partition that knows the session answers.
 */
final class PartitionSessionSync {
    private final Subject subject;
    private final String account;
    private final MessageBus bus;
    private final RequestClient requests;
    private final SessionDirectory sessions;
    private final boolean isEnabled;

    /** Null unless the service runs. */
    private volatile @Nullable Subscriber connects;

    /** @param isEnabled whether this partition asks. It always answers */
    PartitionSessionSync(
            StanSubjects subjects,
            MessageBus bus,
            RequestClient requests,
            SessionDirectory sessions,
            boolean isEnabled) {
        this.subject = Subject.of(subjects.partitions() + ".sessions");
        this.account = subjects.account();
        this.bus = bus;
        this.requests = requests;
        this.sessions = sessions;
        this.isEnabled = isEnabled;
    }

    /** @param opener opens the sessions that are found */
    SubscriptionHandle start(Subscriber opener) {
        connects = opener;
        SubscriptionHandle questions = bus.subscribe(subject, null, SubscriptionScope.NODE, this::onQuestion);
        return () -> {
            connects = null;
            questions.close();
        };
    }

    boolean isEnabled() {
        return isEnabled;
    }

    /**
     * Asks the other partitions, and starts to open the session if one of them knows it.
     *
     * @param then runs on any thread when the answer has arrived, or the time is over
     */
    void ask(ConnectRequest question, long timeoutMillis, Runnable then) {
        if (!isEnabled || question.getConnId().size() > ChannelNames.LENGTH_MAX) {
            then.run();
            return;
        }
        requests.request(
                subject,
                Login.ANONYMOUS,
                Unpooled.wrappedBuffer(question.toByteArray()),
                timeoutMillis,
                (outcome, reply) -> {
                    ConnectRequest found = reply == null ? null : StanRequestDecoder.connect(reply);
                    if (found != null) {
                        open(found);
                    }
                    then.run();
                });
    }

    /** A session that has ended here stays ended: its subscriptions are gone, and its client must learn that. */
    private void open(ConnectRequest found) {
        Subscriber opener = connects;
        boolean isKnown = sessions.byClientId(found.getClientId())
                .filter(own -> own.getHeartbeatInbox().equals(found.getHeartbeatInbox()))
                .isPresent();
        if (opener != null && !isKnown && !sessions.hasEnded(found.getConnId())) {
            opener.deliver(message(subject, asSent(found)));
        }
    }

    /** Removes the account from the IDs. It ends with the first slash. */
    private static ConnectRequest asSent(ConnectRequest stored) {
        ByteString connId = stored.getConnId();
        int slash = connId.toString(StandardCharsets.ISO_8859_1).indexOf('/');
        return stored.toBuilder()
                .setClientId(QualifiedName.of(stored.getClientId()).name())
                .setConnId(connId.substring(slash + 1))
                .build();
    }

    private boolean onQuestion(Message message) {
        ConnectRequest question = StanRequestDecoder.connect(message);
        Subject reply = message.reply();
        if (question != null && reply != null) {
            find(question)
                    .filter(found ->
                            QualifiedName.of(found.getClientId()).account().equals(account))
                    .ifPresent(found -> bus.publish(message(reply, found)));
        }
        return true;
    }

    private Optional<ConnectRequest> find(ConnectRequest question) {
        return question.getConnId().isEmpty()
                ? sessions.byClientId(question.getClientId())
                        .filter(found -> !found.getHeartbeatInbox().equals(question.getHeartbeatInbox()))
                : sessions.byConnId(question.getConnId());
    }

    private static Message message(Subject to, ConnectRequest payload) {
        return new Message(to, null, 0, Unpooled.wrappedBuffer(payload.toByteArray()));
    }
}

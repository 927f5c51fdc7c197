package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ExportFanOutLimiter;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.gateway.core.trace.TraceAware;
import io.stanchion.limit.Limit;
import io.stanchion.proto.Login;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Messages of another account that the clients and streams of this account can subscribe to, under local subjects. Thread-safe. */
final class ImportedStream {
    private static final Logger log = LoggerFactory.getLogger(ImportedStream.class);

    /**
     * The node of the publisher chooses a member of each queue group, and names the group in the message. It cannot disconnect the clients of this
     * node, and forgetting 10 000 groups takes it seconds. So their number has a fixed limit.
     */
    private static final int GROUPS_MAX = 2048;

    /** With any other reply subject, a publisher could direct a PubAck to subscribers of this account beyond the import. */
    private static final Subject INBOXES = Subject.of("_INBOX.");

    private final Import definition;
    private final Account importer;
    private final SubjectMapping back;
    private final Account exportingAccount;
    private final Router exporter;
    private final AtomicBoolean hasWarnedOfAcks = new AtomicBoolean();

    /** The number of subscriptions in each queue group. Guarded by this. */
    private final Map<Subject, Integer> groupSizes = new ShrinkingMap<>();

    /** All subscribers of a message need the same subject. A thread that sees an old value only maps again. */
    private @Nullable Mapped last;

    private record Mapped(Subject exported, Subject local) {}

    ImportedStream(Import definition, Account importer, Account exporter) {
        this.importer = importer;
        this.definition = definition;
        this.back = definition.mapping().reversed();
        this.exportingAccount = exporter;
        this.exporter = exporter.router();
    }

    /** The part of this import that a client's pattern covers, as a pattern of the exporting account; null if there is no overlap. */
    @Nullable
    Subject exportedPattern(Subject pattern) {
        Subject common = pattern.intersect(definition.mapping().target());
        return common == null ? null : back.apply(common);
    }

    /**
     * Subscribes in the exporting account to the part of this import that a client's pattern covers.
     *
     * @return null if there is no overlap, or if the subscriber is not {@link #admit admitted}
     */
    @Nullable
    SubscriptionHandle subscribe(
            Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber) {
        Subject exported = exportedPattern(pattern);
        if (exported != null
                && scope.isService()
                && !namesFirstToken()
                && JetStreamDelivery.isAckSubject(exported)
                && !hasWarnedOfAcks.getAndSet(true)) {
            log.warn(
                    "account {} takes no JetStream acks through its import of {} from account {}; if clients there acknowledge its messages, export $JS.ACK.> to them as a service",
                    importer.name(),
                    definition.mapping().target(),
                    definition.exporter());
        }
        if (exported == null
                || ((scope.isService() || (MqttLinkSubjects.contains(pattern) && !MqttLinkSubjects.contains(exported)))
                        && !namesFirstToken())
                || !admit(subscriber.receiver(), queueGroup)) {
            return null;
        }
        SubscriptionHandle interest = exporter.subscribe(exported, queueGroup, scope, new Importing(subscriber, scope));
        if (queueGroup == null) {
            return interest;
        }
        AtomicBoolean isClosed = new AtomicBoolean();
        return () -> {
            if (!isClosed.getAndSet(true)) {
                interest.close();
                release(queueGroup);
            }
        };
    }

    /**
     * An import of all subjects must not reach a service. An ack in the exporter would also settle a message of a consumer with the same name here.
     * Nor may it turn an ordinary subject into that of an MQTT copy.
     */
    private boolean namesFirstToken() {
        Subject target = definition.mapping().target();
        int end = target.tokenEnd(0);
        return !target.isToken('*', 0, end) && !target.isToken('>', 0, end);
    }

    boolean canBringMqttCopies() {
        return Subject.of(MqttLinkSubjects.MESSAGES + ">")
                        .intersect(definition.mapping().target())
                != null;
    }

    /** Whether an import of this account brings the copy of an MQTT message too, for the same local subject. */
    @SuppressWarnings("ReferenceEquality") // each account has one router
    boolean bringsMqttCopyOf(Subject exported) {
        Subject copy = Subject.of(MqttLinkSubjects.MESSAGES.toString() + exported);
        Subject local = Subject.of(MqttLinkSubjects.MESSAGES.toString() + localSubject(exported));
        return importer.subscriptions().streamsOfMqttCopies().stream()
                .anyMatch(other -> other.exporter == exporter && Objects.equals(copy, other.exportedPattern(local)));
    }

    /** Whether a subscriber of an exporter stores a subject in this account, under this local subject. */
    static boolean storesAs(Subscriber subscriber, Subject exported, String account, Subject local) {
        return subscriber instanceof Importing importing && importing.storesAs(exported, account, local);
    }

    Import definition() {
        return definition;
    }

    synchronized boolean hasRoomFor(Subject queueGroup) {
        return groupSizes.size() < GROUPS_MAX || groupSizes.containsKey(queueGroup);
    }

    /** Counts a subscription until {@link #release}. Returns false, and disconnects the receiver, if its account may not add it now. */
    boolean admit(@Nullable SubscriptionOwner receiver, @Nullable Subject queueGroup) {
        boolean isAdmitted = (receiver == null || receiver.probation().trySubscribe())
                && (queueGroup == null || tryJoin(queueGroup));
        if (!isAdmitted && receiver != null) {
            receiver.disconnectForFanOut();
        }
        return isAdmitted;
    }

    private synchronized boolean tryJoin(Subject queueGroup) {
        boolean hasRoom = hasRoomFor(queueGroup);
        if (hasRoom) {
            groupSizes.merge(queueGroup, 1, Integer::sum);
        }
        return hasRoom;
    }

    synchronized void release(@Nullable Subject queueGroup) {
        if (queueGroup != null) {
            groupSizes.computeIfPresent(queueGroup, (name, size) -> size == 1 ? null : size - 1);
        }
    }

    Router exporter() {
        return exporter;
    }

    /**
     * Streaming traffic stays in the exporting account, because it belongs to that account's users. As in nats-server, a request that was
     * imported itself is not forwarded. Otherwise two accounts could send it back and forth.
     */
    boolean exports(Message message) {
        return !(message.sender() instanceof ImportedService.Requester)
                && !message.isPrivate()
                && !exporter.streaming().isRequest(message.subject());
    }

    /** The message under its subject in this account. */
    Message imported(Message message) {
        return message.withSubjects(localSubject(message.subject()), message.reply());
    }

    /** Records that a traced message enters this account. The result ends on this node, because the destination is in the exporter. */
    MessageTrace follow(MessageTrace trace, Message imported) {
        trace.onStreamExport(importer.name(), imported.subject());
        return definition.allowsTrace() ? trace.inAccount(importer.name(), null) : trace.unreported();
    }

    private Subject localSubject(Subject exported) {
        Mapped known = last;
        if (known == null || !known.exported.equals(exported)) {
            known = new Mapped(exported, definition.mapping().apply(exported));
            last = known;
        }
        return known.local;
    }

    /**
     * The subject in the exporter to which a further import maps this reply subject. The PubAck is published only there, so it reaches no
     * subscriber of this account. Null if there is no such import, or if a PubAck in an inbox of this account passes it anyway.
     */
    private @Nullable Subject replyInExporter(Subject reply) {
        for (Import each : importer.imports()) {
            if (each.kind() == Import.Kind.SERVICE
                    && each.exporter().equals(definition.exporter())
                    && each.mapping().target().matches(reply)) {
                return each.mapping().reversed().apply(reply);
            }
        }
        if (!reply.startsWith(INBOXES)) {
            for (ImportedStream each : exportingAccount.subscriptions().streams()) {
                if (each.exportingAccount.equals(importer) && each.back.target().matches(reply)) {
                    return each.definition.mapping().apply(reply);
                }
            }
        }
        return null;
    }

    private final class Importing implements Subscriber, TraceAware {
        private final Subscriber subscriber;
        private final SubscriptionScope scope;
        private final @Nullable SubscriptionOwner receiver;

        Importing(Subscriber subscriber, SubscriptionScope scope) {
            this.subscriber = subscriber;
            this.receiver = subscriber.receiver();
            this.scope = scope;
        }

        /** A stream checks the rights of the sender. It answers in this account, where the publisher listens only through a further import. */
        private Message forSubscriber(Message message) {
            if (scope == SubscriptionScope.CLUSTER) {
                // The sender tells an MQTT session whether its account has stored the message.
                return message.sender() == null || MqttLinkSubjects.copyOf(message) == null
                        ? imported(message)
                        : imported(message).withSender(new ExportingClient(ImportedStream.this, message, null));
            }
            Subject reply = message.reply();
            boolean keepsReply = reply != null && JetStreamDelivery.isAckSubject(reply);
            Subject inExporter = null;
            if (reply != null && !keepsReply && importer.router().hasInterest(reply)) {
                inExporter = scope == SubscriptionScope.STREAM ? replyInExporter(reply) : null;
                keepsReply = inExporter != null || reply.startsWith(INBOXES);
                if (!keepsReply && importer.router().destination(reply, null) != null) {
                    importer.router()
                            .limitCounters()
                            .record(
                                    Limit.IMPORTED_REPLIES,
                                    "account {} sends no JetStream response for a message that it imports from account {}; export the reply subject to that account, or import a service",
                                    importer.name(),
                                    definition.exporter());
                }
            }
            return message.withSubjects(localSubject(message.subject()), keepsReply ? reply : null)
                    .withSender(new ExportingClient(ImportedStream.this, message, inExporter));
        }

        @Override
        public boolean storesDeliveriesTo(Subject subject) {
            return subscriber.storesDeliveriesTo(localSubject(subject));
        }

        @Override
        public boolean deliver(Message message) {
            if (isDisconnected()) {
                return false;
            }
            ExportFanOutLimiter.onExported(message, receiver, 1);
            return exports(message) && Backpressure.tryExport(() -> subscriber.deliver(forSubscriber(message)));
        }

        @Override
        public boolean deliver(Message message, MessageTrace trace) {
            if (isDisconnected() || !exports(message)) {
                return false;
            }
            ExportFanOutLimiter.onExported(message, receiver, 1);
            Message imported = forSubscriber(message);
            MessageTrace inside = follow(trace, imported);
            return Backpressure.tryExport(() -> inside.deliver(subscriber, imported));
        }

        @Override
        public boolean deliver(MessagePage page) {
            if (isDisconnected()) {
                return false;
            }
            ExportFanOutLimiter.onExported(page, receiver, 1);
            return (page.recipient() == null || !page.recipient().isPrivate())
                    && Backpressure.tryExport(() -> subscriber.deliver(page.withSubject(localSubject(page.subject()))));
        }

        /** Each message of an import takes time of its own. */
        @Override
        public boolean takesPlainPages() {
            return false;
        }

        boolean storesAs(Subject exported, String account, Subject local) {
            return scope == SubscriptionScope.STREAM
                    && importer.name().equals(account)
                    && localSubject(exported).equals(local);
        }

        private boolean isDisconnected() {
            return receiver != null && receiver.isDisconnected();
        }

        @Override
        public void onFault() {
            subscriber.onFault();
        }

        @Override
        public Login login() {
            return Login.FOREIGN;
        }

        @Override
        public boolean isWritable() {
            return subscriber.isWritable();
        }

        @Override
        public @Nullable SubscriptionOwner receiver() {
            return receiver;
        }
    }
}

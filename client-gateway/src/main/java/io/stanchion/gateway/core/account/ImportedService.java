package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Relay;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.trace.HeaderBlocks;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.gateway.core.trace.TraceAware;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests that this node's clients publish in one account to a service of another account. Each node does that for its own
 * clients. Thread-safe.
 */
final class ImportedService implements Relay, TraceAware, AutoCloseable {
    /** Each server sends one event, when its streams have answered. */
    private static final Import.Responses TRACE_EVENTS = new Import.Responses(false, 30_000, false);

    private final String exporterName;
    private final String importerName;
    private final Router importer;
    private final Router exporter;
    private final SubjectMapping there;
    private final SubjectMapping back;
    private final Import.Responses rules;
    private final ImportReplyRouter replies;
    private final SubscriptionHandle requests;

    /** Brings back the events of other servers; null unless the export allows tracing. */
    private final @Nullable ImportReplyRouter traceEvents;

    /** Null unless the export has {@code latency}. */
    private final @Nullable LatencyTracker latency;

    /**
     * The requester as the exporting account sees it: a name without permissions. Its permissions refer to the subjects and channels of its
     * own account, and another account can use the same names. So the streaming service refuses requests from other accounts.
     *
     * @param path the path by which the request arrived
     * @param isOnBehalf whether the message may be a response or a delivery, whose subject somebody else has chosen
     * @param reply the reply subject in the importer; null if there is none, or if the message is a reply itself
     */
    record Requester(
            PublishingClient client,
            ImportPath path,
            String importer,
            boolean isOnBehalf,
            @Nullable Subject reply) implements CrossAccountSender {
        /** In a chain of imports, the first account remains the importer. */
        static Requester of(
                PublishingClient sender,
                ImportPath path,
                String importer,
                boolean isOnBehalf,
                @Nullable Subject reply) {
            if (!(sender instanceof Requester before)) {
                return new Requester(sender, path, importer, isOnBehalf, reply);
            }
            return before.importer.isEmpty()
                    ? new Requester(before.client, path, importer, isOnBehalf, reply)
                    : new Requester(before.client, path, before.importer, isOnBehalf, before.reply);
        }

        @Nullable
        RequesterInbox inbox() {
            return reply == null ? null : new RequesterInbox(importer, reply, true);
        }

        @Override
        public boolean mayPublishToAll(Subject pattern) {
            Subject published = path.toPublisher(pattern);
            return published != null && client.permissions().publish().permitsAllOf(published);
        }

        @Override
        public String user() {
            return client.user();
        }

        @Override
        public Login login() {
            return Login.FOREIGN;
        }

        @Override
        public long source() {
            return client.source();
        }

        @Override
        public Permissions permissions() {
            return Permissions.NONE;
        }

        @Override
        public boolean tryTakeResponsePermit(Subject subject) {
            return false;
        }

        @Override
        public void reserve(Subject inbox) {}

        @Override
        public PublishOrderBarrier publishOrder() {
            return PublishOrderBarrier.UNKNOWN;
        }

        @Override
        public String describe(boolean detailed) {
            String described = client.describe(detailed);
            return described.equals("{}") ? "{\"acc\":" + Json.quote(importer) + "}" : described;
        }
    }

    ImportedService(
            Import definition,
            String importerName,
            Router importer,
            Router exporter,
            Supplier<MemoryCharge> newCharge,
            LongSupplier nanoTime,
            @Nullable LatencyTracker latency) {
        this.importerName = importerName;
        this.importer = importer;
        this.exporter = exporter;
        this.there = definition.mapping().reversed();
        this.back = definition.mapping();
        this.rules = definition.responses();
        this.replies = new ImportReplyRouter(exporter, importer, rules, newCharge, nanoTime);
        this.latency = latency;
        if (latency != null) {
            replies.beforeEachAnswer(latency::onAnswer);
        }
        this.exporterName = definition.exporter();
        this.traceEvents = definition.allowsTrace()
                ? new ImportReplyRouter(exporter, importer, TRACE_EVENTS, newCharge, nanoTime)
                : null;
        this.requests = importer.subscribe(definition.mapping().target(), null, SubscriptionScope.IMPORT, this);
    }

    /**
     * Forwards the messages of clients and of a {@link ServerSender}, but no streaming requests. A request may return to an account,
     * but never passes the same import twice.
     *
     * @return false if the other account has no subscriber for the request. The client then receives the no-responders status.
     */
    @Override
    public boolean deliver(Message request) {
        return forward(request, null);
    }

    @Override
    public boolean deliver(Message request, MessageTrace trace) {
        return forward(request, trace);
    }

    @Override
    public Router target() {
        return exporter;
    }

    @Override
    public Subject targetSubject(Subject subject) {
        Subject exported = there.apply(subject);
        return Objects.requireNonNullElse(exporter.map(exported), exported);
    }

    private boolean forward(Message request, @Nullable MessageTrace trace) {
        PublishingClient sender = request.sender();
        if (sender == null || importer.streaming().isRequest(request.subject())) {
            return false;
        }
        if (sender instanceof LinkAsSender link && link.mayBeReplaced()) {
            return false;
        }
        ImportPath before = ImportPath.of(request);
        ImportPath path = before.contains(this) ? null : before.tryExtend(this);
        if (path == null) {
            return false;
        }
        if (request.headerBytes() > ChunkedBuffer.SMALL_BYTES_MAX) {
            return false; // rewriting them would take several times their size
        }
        Subject exported = there.apply(request.subject());
        if (MqttLinkSubjects.contains(exported) && !MqttLinkSubjects.areNamedBy(back.source())) {
            return false; // no permission was checked for the subject behind the prefix
        }
        Subject subject = exporter.map(exported);
        boolean isOnBehalf = isOnBehalf(request, sender);
        if (subject == null || (isOnBehalf && JetStreamControlSubjects.contains(subject))) {
            return false;
        }
        Subject reply = request.reply();
        Requester requester = Requester.of(sender, path, importerName, isOnBehalf, reply);
        String client = requester.describe(rules.sharesClientInfo());
        Subject crossing;
        if (reply != null && JetStreamDelivery.isAckSubject(reply)) {
            crossing = reply; // clients read the sequences from it
        } else if (ServerSender.isOriginOf(request)) { // never measured, or a latency metric could cause the next one
            crossing = reply == null ? null : replies.open(reply, null);
        } else if (latency != null && (trace == null || !trace.isOnly())) {
            crossing = latency.open(request, client, replies);
        } else {
            crossing = reply == null ? null : replies.open(reply, sender);
        }
        Message passedOn = passedOn(request, subject, crossing, requester, client);
        boolean isTaken;
        try {
            if (trace != null) {
                isTaken = publishTraced(request, passedOn, trace);
            } else if (ServerSender.isOriginOf(request)) {
                isTaken = exporter.publishOrQueue(passedOn);
            } else {
                Subject mqttCopy = MqttLinkSubjects.copyOf(passedOn);
                isTaken = mqttCopy == null ? exporter.publish(passedOn) : publishMqtt(request, passedOn, mqttCopy);
            }
        } finally {
            passedOn.content().release();
        }
        if (crossing != null && (!isTaken || (trace != null && trace.isOnly()))) {
            replies.close(crossing);
            if (latency != null) {
                latency.onNoResponders(crossing);
            }
        }
        return isTaken;
    }

    /** The exporter stores a message with QoS 1 or 2 for its MQTT sessions, so the message needs a copy there. */
    private boolean publishMqtt(Message request, Message passedOn, Subject copy) {
        HeaderBlock headers = request.headers();
        int qos = MqttLinkSubjects.qosOf(headers);
        boolean hasCopy = qos > 0
                && ((MqttLinkSubjects.hasCopy(headers, request.subject()) && isCopyImported(request, copy))
                        || publishWith(
                                new HeaderBlock(MqttLinkSubjects.headersOfCopy(
                                        qos, MqttLinkSubjects.messageIdOf(passedOn, headers))),
                                passedOn.withSubjects(copy, null)));
        return publishWith(
                hasCopy
                        ? MqttLinkSubjects.headersWithImportedCopy(passedOn)
                        : MqttLinkSubjects.headersWithoutCopy(passedOn),
                passedOn);
    }

    /** Whether an import of the importer's own copy leads to this subject of the exporter. */
    @SuppressWarnings("ReferenceEquality") // each account has one router
    private boolean isCopyImported(Message request, Subject exported) {
        Subject own = Subject.of(MqttLinkSubjects.MESSAGES.toString() + request.subject());
        List<Subscriber> subscribers = new ArrayList<>();
        importer.forEachPlain(own, subscribers::add);
        return subscribers.stream()
                .anyMatch(each -> ImportedStream.storesAs(each, own, exporterName, exported)
                        || (each instanceof ImportedService other
                                && other.exporter == exporter
                                && MqttLinkSubjects.areNamedBy(other.back.target())
                                && other.targetSubject(own).equals(exported)));
    }

    private boolean publishWith(HeaderBlock headers, Message message) {
        Message changed = HeaderBlocks.replace(message, headers);
        try {
            return exporter.publish(changed);
        } finally {
            changed.content().release();
        }
    }

    private static boolean isOnBehalf(Message message, PublishingClient sender) {
        if (JetStreamControlSubjects.contains(message.subject())) {
            return false; // no alias, so the checks of reply and deliver subjects have recognized it
        } else if (sender instanceof ServerSender) {
            return true;
        } else if (sender instanceof Requester before) {
            return before.isOnBehalf();
        } else if (sender instanceof LinkAsSender && JetStreamControlSubjects.mayBeFromServer(message.reply())) {
            return true;
        }
        Permissions user = sender.permissions();
        return user.responsesMax() != 0 && !user.publish().permits(message.subject());
    }

    /** The publisher has no right to its destination in the other account, so the destination crosses like a reply subject. */
    private boolean publishTraced(Message request, Message passedOn, MessageTrace trace) {
        trace.onServiceImport(exporterName, request.subject(), passedOn.subject());
        Subject destination = trace.destination();
        if (traceEvents == null || destination == null) {
            return trace.endAt(passedOn, exporter::publish);
        }
        MessageTrace inside = trace.inAccount(exporterName, traceEvents.open(destination, request.sender()));
        return inside.continueAt(passedOn, copy -> exporter.publish(copy, inside));
    }

    private Message passedOn(
            Message request, Subject subject, @Nullable Subject crossing, Requester requester, String client) {
        Message withInfo = RequestInfoHeader.add(
                request, client, JetStreamControlSubjects.mayBePull(subject) ? requester.reply() : null);
        return new Message(subject, crossing, withInfo.headerBytes(), withInfo.content(), null, requester);
    }

    /** The importer's pattern for a pattern of the exporter; null unless this import covers it. */
    @Nullable
    Subject toImporter(Subject exported) {
        if (!back.source().covers(exported)) {
            return null;
        }
        return back.source().isLiteral() ? back.target() : back.apply(exported);
    }

    void removeExpiredReplyPaths() {
        replies.removeExpired();
        if (latency != null) {
            latency.expireLater();
        }
        if (traceEvents != null) {
            traceEvents.removeExpired();
        }
    }

    @Override
    public void close() {
        requests.close();
        replies.close();
        if (latency != null) {
            latency.close();
        }
        if (traceEvents != null) {
            traceEvents.close();
        }
    }
}

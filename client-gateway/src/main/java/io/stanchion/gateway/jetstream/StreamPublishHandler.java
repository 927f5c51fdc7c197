package io.stanchion.gateway.jetstream;

import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.account.ExportingClient;
import io.stanchion.gateway.core.account.RequestInfoHeader;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.gateway.core.trace.TraceAware;
import io.stanchion.limit.Limit;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.SubjectTransform;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.StreamCommand;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the messages on the subjects of one stream to the log; there may be a hundred thousand a second. Runs on the thread of the publisher.
 * Thread-safe.
 */
final class StreamPublishHandler implements Subscriber, TraceAware {
    /** The message that this thread has last passed to a stream with changed subjects. */
    private static final FastThreadLocal<Message> LATEST = new FastThreadLocal<>();

    private final PublishContext context;
    private final StreamCommand command;
    private final String fullName;
    private final JetStreamPubAckEncoder acks;
    private volatile StreamConfig config;
    private volatile StreamSubjectTransform transform =
            StreamSubjectTransform.of(SubjectTransform.getDefaultInstance());
    private volatile boolean hasChangedSubjects;
    private volatile TimerHeaderValidator timers;
    private volatile List<Subject> inboxes = List.of();
    private List<String> subjects = List.of();

    StreamPublishHandler(PublishContext context, String name) {
        this(context, StreamCommand.newBuilder().setName(name));
    }

    StreamPublishHandler(PublishContext context, StreamCommand.Builder target) {
        String name = target.getName();
        this.context = context;
        this.command = target.setAccount(context.account()).build();
        this.timers = new TimerHeaderValidator(StreamConfig.getDefaultInstance(), context);
        this.fullName = context.account() + "/" + name;
        this.acks = new JetStreamPubAckEncoder(name, context.domain());
        this.config = StreamConfig.newBuilder().setName(name).build();
    }

    /** To be called by one thread at a time, before the subscriptions change. */
    void configure(StreamConfig config) {
        timers = new TimerHeaderValidator(config, context);
        if (!subjects.isEmpty() && !subjects.equals(config.getSubjectsList())) {
            hasChangedSubjects = true;
        }
        subjects = config.getSubjectsList();
        inboxes = subjects.stream()
                .flatMap(subject -> Stream.ofNullable(SubjectAuthorizer.inboxesOf(subject)))
                .toList();
        this.config = config;
        transform = StreamSubjectTransform.of(config.getSubjectTransform());
    }

    PublishContext context() {
        return context;
    }

    StreamCommand command() {
        return command;
    }

    /** For a large message, whose memory is charged to its publisher. */
    StreamCommand commandChargedTo(PublishingClient sender) {
        return command.toBuilder()
                .setUser(sender.user())
                .setSource(sender.source())
                .build();
    }

    String fullName() {
        return fullName;
    }

    /** The subject under which a message is stored. */
    Subject transform(Subject published) {
        return transform.apply(published);
    }

    JetStreamPubAckEncoder acks() {
        return acks;
    }

    @Override
    public boolean deliver(Message message) {
        return deliver(message, null);
    }

    @Override
    public boolean deliver(Message routed, @Nullable MessageTrace trace) {
        if (!isStorable(routed.subject()) || (ServerSender.isOriginOf(routed) && !admitsFromServer(routed))) {
            return false;
        }
        if (hasChangedSubjects && isRepeated(routed)) {
            return true;
        }
        Subject reply = routed.reply();
        boolean hasAckSubject = reply != null && JetStreamDelivery.isAckSubject(reply);
        Message message = hasAckSubject ? ofDelivery(routed) : routed;
        if (!hasAckSubject || routed.headerBytes() > HeaderBlock.STORED_BYTES_MAX) {
            rewriteAndTake(message, trace);
            return true;
        }
        Message counted = StoredHeaders.withHop(message, command.getName());
        try {
            if (checkHops(counted)) {
                rewriteAndTake(counted, trace);
            }
            return true;
        } finally {
            counted.content().release();
        }
    }

    private void rewriteAndTake(Message message, @Nullable MessageTrace trace) {
        Subject fastBatch = RequestInfoHeader.fastBatchReplyOf(message);
        Message rewritten = message.headerBytes() == 0 ? null : tryRewriteHeaders(message);
        if (rewritten != null) {
            try {
                take(rewritten, fastBatch, trace);
            } finally {
                rewritten.content().release();
            }
        } else {
            take(message, fastBatch, trace);
        }
    }

    private boolean isStorable(Subject subject) {
        return !SubjectAuthorizer.isReserved(subject)
                && (!SubjectAuthorizer.isInbox(subject) || inboxes.stream().anyMatch(own -> own.matches(subject)))
                && !context.router().streaming().isRequest(subject);
    }

    /** Without {@code strict_permissions}, any user can name any deliver subject. That must not be a way into a channel. */
    private boolean isAddressable(Subject subject) {
        return isStorable(subject) && !context.channelAccess().exposed().isExposed(subject.toString());
    }

    /** A stream on {@code _INBOX.>} must neither store its own deliveries again, nor use up the messages for a client that has left. */
    @Override
    public boolean storesDeliveriesTo(Subject subject) {
        return isAddressable(subject)
                && (!SubjectAuthorizer.isInbox(subject)
                        || config.getSubjectsList().contains(subject.toString()));
    }

    /** A consumer that feeds this stream waits for the log, as a client does. */
    @Override
    public boolean isWritable() {
        return !context.log().isSaturated();
    }

    private boolean checkHops(Message message) {
        if (RepublishSender.isInCycle(message)) {
            context.router()
                    .limitCounters()
                    .record(
                            Limit.REPUBLISH_CYCLE,
                            "stream {} does not store a message that streams have passed on in a cycle more than {} times, or more than {} times in all; change the republish destinations or deliver subjects",
                            fullName,
                            RepublishSender.HOPS_MAX,
                            RepublishSender.CHAIN_HOPS_MAX);
            return false;
        }
        return true;
    }

    private boolean admitsFromServer(Message message) {
        boolean isStatus = message.headerBytes() == message.content().readableBytes()
                && message.headers().toString().startsWith("NATS/1.0 ");
        return !isStatus
                && checkHops(message)
                && (!ServerSender.is(message.originalSender(), ServerSender.Kind.ADDRESSED)
                        || (message.reply() == null
                                ? isAddressable(message.subject())
                                : storesDeliveriesTo(message.subject())));
    }

    /** A delivery of a consumer is stored under its original subject, unless that could bypass a permission. A PubAck would be no ack, so none is sent. */
    private Message ofDelivery(Message delivery) {
        Subject original = JetStreamDelivery.forClient(delivery).subject();
        boolean isKept = !context.hasStrictPermissions().getAsBoolean()
                && config.getChannel().isEmpty()
                && original.isPattern()
                && original.isLiteral()
                && isAddressable(original)
                && !bypassesPermissions(delivery, original);
        return delivery.withSubjects(isKept ? original : delivery.subject(), null);
    }

    /** Another account or a link must not write to a subject of this stream, such as a key, to which it cannot publish. */
    private boolean bypassesPermissions(Message delivery, Subject original) {
        boolean mayBeForged = JetStreamDelivery.mayBeForged(delivery, original);
        if (mayBeForged && !config.getSubjectsList().contains(delivery.subject().toString())) {
            return true; // a push consumer does not deliver to a wildcard
        }
        return (delivery.sender() instanceof CrossAccountSender || mayBeForged)
                && (config.hasSubjectTransform()
                        || config.hasRepublish()
                        || config.getSourcesCount() > 0
                        || config.getSubjectsList().stream()
                                .anyMatch(own -> Subject.of(own).matches(original)));
    }

    /** A stored message must not be traced again when it is delivered. */
    private void take(Message message, @Nullable Subject fastBatch, @Nullable MessageTrace trace) {
        if (trace == null) {
            store(message, fastBatch, null);
        } else if (trace.isOnly()) {
            awaitedBy(trace, message).accept(predictError(message));
        } else {
            trace.endAt(message, copy -> {
                store(copy, fastBatch, trace);
                return true;
            });
        }
    }

    private Consumer<String> awaitedBy(MessageTrace trace, Message message) {
        return trace.awaitStream(command.getName(), transform(message.subject()));
    }

    /** Why the stream would refuse a message, as far as its configuration tells; empty if it would not. */
    private String predictError(Message message) {
        try {
            Permissions user = Objects.requireNonNull(message.sender()).permissions();
            ApiException.refuseIf(
                    !context.channelAccess().mayPublish(user, command.getName()), JetStreamError.CHANNEL_NOT_PERMITTED);
            ApiException.refuseIf(config.getSealed(), JetStreamError.STREAM_SEALED);
            int messageBytesMax = config.getMaxMsgSize();
            ApiException.refuseIf(
                    messageBytesMax > 0 && message.content().readableBytes() > messageBytesMax,
                    JetStreamError.MESSAGE_TOO_LARGE);
            PublishConditions.Builder conditions = check(message);
            ApiException.refuseIf(conditions != null && conditions.getWrongStream(), JetStreamError.WRONG_STREAM);
            return "";
        } catch (ApiException e) {
            return JetStreamError.describe(e.error());
        }
    }

    /** @param fastBatch the reply subject that the client has named, if it is that of a fast batch */
    private void store(Message message, @Nullable Subject fastBatch, @Nullable MessageTrace trace) {
        context.traffic().onPublish(message.content().readableBytes());
        ReplyAddress ackTo = config.getNoAck() ? null : ReplyAddress.of(message);
        try {
            PublishingClient sender = message.sender();
            ApiException.refuseIf(
                    sender != null && !context.channelAccess().mayPublish(sender.permissions(), command.getName()),
                    JetStreamError.CHANNEL_NOT_PERMITTED);
            AtomicBatches.Headers atomic =
                    message.headerBytes() > 0 && config.getAllowAtomic() ? AtomicBatches.Headers.read(message) : null;
            if (fastBatch != null || atomic != null) {
                addToBatch(message, fastBatch, atomic, ackTo);
            } else {
                PendingStreamPublication publication =
                        new PendingStreamPublication(this, message, ackTo, check(message));
                if (trace != null) {
                    publication.reportTo(awaitedBy(trace, message));
                }
                publication.submit();
                return;
            }
            if (trace != null) {
                awaitedBy(trace, message).accept(""); // the trace does not wait for the outcome of a batch
            }
        } catch (ApiException e) {
            if (trace != null) {
                awaitedBy(trace, message).accept(JetStreamError.describe(e.error()));
            }
            if (ackTo != null) {
                context.responses().send(ackTo, acks.refused(e.error()));
            }
        }
    }

    private void addToBatch(
            Message message,
            @Nullable Subject fastBatch,
            AtomicBatches.@Nullable Headers atomic,
            @Nullable ReplyAddress ackTo)
            throws ApiException {
        long level = RequestFields.requiredApiLevel(message);
        boolean isCopy = level >= 0 && message.headerBytes() <= HeaderBlock.STORED_BYTES_MAX;
        Message stored = isCopy ? StoredHeaders.withoutRequiredLevel(message) : message;
        try {
            if (fastBatch != null) {
                ApiException.refuseIf(!config.getAllowBatched(), JetStreamError.FAST_DISABLED);
                context.fastBatches().onMessage(this, stored, FastBatchControl.parse(fastBatch), level, ackTo);
            } else {
                context.atomicBatches().onMessage(this, stored, Objects.requireNonNull(atomic), level, ackTo);
            }
        } finally {
            if (isCopy) {
                stored.content().release();
            }
        }
    }

    /** Checks what needs no state. Returns what the headers ask of the stream; null if nothing. */
    PublishConditions.@Nullable Builder check(Message message) throws ApiException {
        PublishConditions.Builder conditions = message.headerBytes() == 0 ? null : PublishHeaders.read(message, config);
        if (conditions != null
                && context.hasStrictPermissions().getAsBoolean()
                && !ServerSender.is(message.sender(), ServerSender.Kind.REPUBLISH)) {
            PublishHeaders.authorize(Objects.requireNonNull(message.sender()), conditions, config);
        }
        if (conditions != null && conditions.hasTimers()) {
            timers.check(message, transform(message.subject()), conditions);
        }
        int dataBytes = message.content().readableBytes() - message.headerBytes();
        ApiException.refuseIf(
                dataBytes > LargeMessageReference.INLINE_BYTES_MAX
                        && (dataBytes > LargeMessageReference.DATA_BYTES_MAX
                                || !context.memory()
                                        .largeMessageProblem(dataBytes)
                                        .isEmpty()),
                JetStreamError.MESSAGE_TOO_LARGE);
        return conditions;
    }

    /** Returns a copy with the headers that are stored, whose content must be released; null if the headers stay as they are. */
    private @Nullable Message tryRewriteHeaders(Message message) {
        if (!RequestInfoHeader.isPresent(message)) {
            return timers.tryComplete(message);
        }
        Message original = RequestInfoHeader.remove(message);
        Message completed = timers.tryComplete(original);
        if (completed == null) {
            return original;
        }
        original.content().release();
        return completed;
    }

    /** During an update, a message can match both an old subject and a new one. The router then delivers the same object twice. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isRepeated(Message message) {
        Message latest = LATEST.getIfExists();
        LATEST.set(message);
        return latest == message
                || (latest != null
                        && message.sender() instanceof ExportingClient client
                        && client.isOfSamePublish(latest.sender()));
    }
}

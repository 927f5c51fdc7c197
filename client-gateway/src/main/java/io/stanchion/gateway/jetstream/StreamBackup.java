package io.stanchion.gateway.jetstream;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.jetstream.AdvisoryPublisher.TransferEvent;
import io.stanchion.gateway.jetstream.archive.ArchiveWriter;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ExportPage;
import io.stanchion.proto.jetstream.ExportQuery;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code STREAM.SNAPSHOT}: reads a stream from the leader page by page, and sends it as an archive in chunks, which the client
 * acknowledges. The leader keeps no state for it, so a backup continues across an election.
 */
final class StreamBackup extends StreamTransfer {
    private static final int CHUNK_BYTES_MIN = 1 << 10;
    private static final int CHUNK_BYTES_MAX = 128 << 10;
    private static final int WINDOW_BYTES_MAX = 2 << 20;
    private static final long POLL_MILLIS = 10;
    private static final long SUBSCRIBER_MILLIS_MAX = 2_000;

    /** The heap of a parsed consumer or configuration, for each byte of its encoding. */
    private static final int HEAP_FACTOR = 8;

    /** See {@link #newerMessagesLeft}. */
    private static final int NEWER_MESSAGES_MIN = 10_000;

    private final ReplyAddress receiver;
    private final int chunkBytes;
    private final int windowChunks;
    private final String ackPrefix;
    private final ExportPage head;
    private final SourceHeaders sources;
    private final Deque<ExportedConsumer> consumers = new ArrayDeque<>();
    private final AtomicInteger unacknowledged = new AtomicInteger();

    /** Null until the request is answered. */
    private @Nullable ArchiveWriter writer;

    private long heldBytes;
    private long chunks;
    private long nextSequence = 1;
    private int nextOffset;
    private boolean awaitsAck;

    /**
     * In a bucket, a put during the backup deletes the former value, maybe before it is read. So such a backup continues to the present end of the
     * stream. It stops after this many further messages, because the publishers may be faster.
     */
    private long newerMessagesLeft;

    record Request(String deliverSubject, boolean noConsumers, int chunkSize, int windowSize) {}

    record Response(StreamConfigJson config, StreamInfoJson.State state) {}

    record Started(StreamInfoJson.State state) {}

    record Completed(String start, String end, String error) {}

    private StreamBackup(ApiCall call, Request request, ExportPage head) {
        super(call);
        this.head = head;
        Subject subject = Subject.of(request.deliverSubject);
        receiver = new ReplyAddress(subject, call.recipient(call.permissions(), subject));
        chunkBytes = request.chunkSize == 0
                ? CHUNK_BYTES_MAX
                : Math.max(CHUNK_BYTES_MIN, Math.min(request.chunkSize, CHUNK_BYTES_MAX));
        windowChunks = Math.max(
                1,
                (request.windowSize == 0 ? WINDOW_BYTES_MAX : Math.min(request.windowSize, WINDOW_BYTES_MAX))
                        / chunkBytes);
        ackPrefix = "$JS.SNAPSHOT.ACK." + call.stream() + "." + Nuid.next() + ".";
        StreamConfig config = head.getInfo().getConfig();
        sources = new SourceHeaders(config);
        heldBytes = (long) HEAP_FACTOR * head.getSerializedSize();
        long messages = head.getInfo().getState().getMessages();
        newerMessagesLeft = messages > 0 && (config.getMaxMsgsPerSubject() > 0 || config.getAllowRollup())
                ? NEWER_MESSAGES_MIN + 2 * messages
                : 0;
    }

    static void start(ApiCall call) throws ApiException {
        ApiException.refuseIf(JsonFieldTypeValidator.isEmpty(call.body()), JetStreamError.BAD_REQUEST);
        Request request = ApiJson.read(call.body(), Request.class);
        call.query(
                Query.newBuilder().setExportPart(ExportQuery.newBuilder().setDescribe(ExportQuery.Lookup.ACTIVE)),
                reply -> {
                    Subject subject = Subject.of(request.deliverSubject);
                    ApiException.refuseIf(
                            !JetStreamFieldRules.isPattern(request.deliverSubject)
                                    || !subject.isLiteral()
                                    || !SubjectAuthorizer.isDeliverable(subject),
                            JetStreamError.INVALID_SNAPSHOT_SUBJECT);
                    StreamBackup backup = new StreamBackup(call, request, reply.getExported());
                    backup.execute(request.noConsumers ? backup::respond : backup::readConsumers);
                });
    }

    /** The archive begins with their number. They are read before the messages, so a message that is acknowledged meanwhile is at most repeated. */
    private void readConsumers() throws IOException {
        reserve(heldBytes);
        ask(
                ExportQuery.newBuilder()
                        .setConsumersAfter(
                                consumers.isEmpty() ? "" : consumers.getLast().getName()),
                page -> () -> {
                    heldBytes += (long) HEAP_FACTOR * page.getSerializedSize();
                    execute(consumers.addAll(page.getConsumersList()) ? this::readConsumers : this::respond);
                });
    }

    private void ask(ExportQuery.Builder query, Function<ExportPage, Step> next) {
        LeaderRequest request = service.newRequest(call.login())
                .setRead(Query.newBuilder()
                        .setStream(call.stream())
                        .setExportPart(query.setStreamId(head.getStreamId())))
                .build();
        service.leader()
                .call(
                        request,
                        reply -> execute(() -> {
                            ApiException.refuseIf(
                                    reply.getFailure() != LeaderReply.Failure.NONE, JetStreamError.UNAVAILABLE);
                            if (reply.getRead().hasError()) {
                                throw new ApiException(reply.getRead().getError());
                            }
                            next.apply(reply.getRead().getExported()).run();
                        }));
    }

    private void respond() throws IOException {
        reserve(heldBytes);
        StreamInfoJson.State state = StreamInfoJson.State.of(head.getInfo().getState().toBuilder()
                .setConsumerCount(consumers.size())
                .build());
        writer = new ArchiveWriter(
                ApiJson.tree(state),
                head.getPositionsList(),
                TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
        listen(ackPrefix + ">", this::onAck);
        call.respond(new Response(StreamConfigJson.of(head.getInfo().getConfig()), state));
        advise(TransferEvent.SNAPSHOT_CREATE, new Started(state));
        awaitSubscriber(SUBSCRIBER_MILLIS_MAX);
    }

    /** The {@code nats} command subscribes after the response. Until then, the wildcard of its request inbox would take the chunks and drop them. */
    private void awaitSubscriber(long millisLeft) throws IOException {
        if (millisLeft <= 0 || service.router().hasExactInterest(receiver.subject())) {
            proceed();
        } else {
            service.timers().schedule(POLL_MILLIS, () -> execute(() -> awaitSubscriber(millisLeft - POLL_MILLIS)));
        }
    }

    /** Runs on the thread that brings the ack. Surplus acks queue no task. */
    private boolean onAck(Message ack) {
        if (unacknowledged.getAndUpdate(count -> Math.max(0, count - 1)) > 0) {
            execute(() -> {
                if (awaitsAck) {
                    awaitsAck = false;
                    proceed();
                }
            });
        }
        return true;
    }

    private void proceed() throws IOException {
        ArchiveWriter archive = Objects.requireNonNull(writer);
        reserve(heldBytes + archive.available());
        if (archive.available() >= (nextSequence == 0 ? 1 : chunkBytes)) {
            sendChunk(archive);
        } else if (!consumers.isEmpty()) {
            ExportedConsumer consumer = consumers.remove();
            archive.writeConsumer(consumer, ApiJson.tree(ConsumerConfigJson.of(consumer.getConfig())));
            execute(this::proceed);
        } else if (nextSequence != 0) {
            ask(
                    ExportQuery.newBuilder().setMessagesFrom(nextSequence).setDataOffset(nextOffset),
                    page -> () -> write(page, archive));
        } else {
            end();
            call.context().responses().sendStatus(receiver, "204");
            adviseCompleted("");
        }
    }

    /** The last chunk waits for the acks of all others, so a backup that has lost one does not end as if it were complete. */
    private void sendChunk(ArchiveWriter archive) {
        Object destination = service.router().destination(receiver.subject(), receiver.recipient());
        boolean isLast = nextSequence == 0 && archive.available() <= chunkBytes;
        if (destination == null || !service.router().isWritable(receiver.subject(), destination)) {
            awaitClient();
            service.timers().schedule(POLL_MILLIS, () -> execute(this::proceed));
        } else if (unacknowledged.get() >= (isLast ? 1 : windowChunks)) {
            awaitClient();
            awaitsAck = true;
        } else {
            cancelTimeout();
            unacknowledged.incrementAndGet();
            byte[] chunk = archive.take(chunkBytes);
            chunks++;
            Subject ack = isLast ? null : Subject.of(ackPrefix + chunk.length + "." + chunks);
            service.router()
                    .publish(receiver.message(0, Unpooled.wrappedBuffer(chunk)).withSubjects(receiver.subject(), ack));
            execute(this::proceed);
        }
    }

    private void write(ExportPage page, ArchiveWriter archive) throws IOException {
        boolean isComplete = false;
        if (nextOffset > 0 && page.getLargeBytes() == 0) {
            throw new IOException(
                    "the large message " + nextSequence + " was deleted while it was read; repeat the backup");
        }
        for (StoredMessage message : page.getMessagesList()) {
            if (nextOffset > 0) {
                archive.write(message.getData());
            } else if (message.getSequence() <= head.getInfo().getState().getLastSeq() || newerMessagesLeft-- > 0) {
                archive.writeMessage(
                        sources.forBackup(message),
                        Math.max(page.getLargeBytes(), message.getData().size()));
            } else {
                isComplete = true;
            }
        }
        nextSequence = isComplete ? 0 : page.getNextSequence();
        nextOffset = page.getNextOffset();
        if (nextSequence == 0) {
            archive.writeEnd();
        }
        proceed();
    }

    @Override
    ApiError errorOf(String problem) {
        return JetStreamError.SNAPSHOT_FAILED.with(problem);
    }

    @Override
    void onFailure(ApiError error) {
        if (writer == null) {
            call.fail(error);
        } else {
            call.context().responses().sendStatus(receiver, "500 " + JetStreamError.describe(error));
            adviseCompleted(JetStreamError.describe(error));
        }
    }

    private void adviseCompleted(String error) {
        advise(TransferEvent.SNAPSHOT_COMPLETE, new Completed(startTime, JsonTimes.now(), error));
    }
}

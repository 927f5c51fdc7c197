package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.jetstream.AdvisoryPublisher.TransferEvent;
import io.stanchion.gateway.jetstream.archive.ArchiveReader;
import io.stanchion.gateway.jetstream.archive.ArchiveSink;
import io.stanchion.gateway.jetstream.archive.ArchivedState;
import io.stanchion.gateway.jetstream.archive.ConsumerPosition;
import io.stanchion.gateway.jetstream.archive.JsonFields;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code STREAM.RESTORE}: loads the chunks of an archive into a staged stream, with one command at a time in the log. A chunk is answered
 * when it is read, which paces the client. An empty chunk ends the archive; only then does the stream appear.
 */
final class StreamRestore extends StreamTransfer implements ArchiveSink {
    /** A few compressed bytes can hold millions of items that cause no command. Then other requests get a turn after this time. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final StreamConfig config;
    private final LoadCommandBuilder commands;
    private final ArchiveReader reader;
    private final ScheduleAuthorizer schedules;

    /** Whether a chunk is not answered yet. */
    private final AtomicBoolean isBusy = new AtomicBoolean();

    private final AtomicBoolean isOverrun = new AtomicBoolean();

    /** Of the last chunk; null before the first. */
    private @Nullable ReplyAddress replyTo;

    private boolean isRequestAnswered;
    private ArchivedState state;
    private long bufferBytes;
    private long receivedBytes;

    record Response(String deliverSubject) {}

    record Completed(String start, String end, @JsonInclude long bytes) {}

    private StreamRestore(ApiCall call, StreamCommand begin, StreamReply begun, ArchivedState announced) {
        super(call);
        config = begin.getLoad().getBegin().getConfig();
        commands = new LoadCommandBuilder(begin, begun);
        schedules = new ScheduleAuthorizer(
                service.channelAccess(),
                call.channelPermissions(),
                call.hasStrictPermissions() ? call.permissions() : Permissions.ALL);
        state = announced;
        reader = new ArchiveReader(announced, this, bytes -> {
            bufferBytes = bytes;
            reserve(bytes);
        });
    }

    static void start(ApiCall call) throws ApiException {
        ApiException.refuseIf(JsonFieldTypeValidator.isEmpty(call.body()), JetStreamError.BAD_REQUEST);
        try {
            StreamConfig config = LoadedConfigs.stream(
                    call.stream(), JsonFields.copyOf(call.body(), "config"), StreamApi.rules(call));
            StreamApi.checkChannels(call, config);
            ArchivedState announced = ArchivedState.read(JsonFields.copyOf(call.body(), "state"));
            StreamCommand.Builder begin = StreamApi.withOriginAccess(call, config)
                    .setLoad(LoadProto.newBuilder()
                            .setBegin(LoadProto.Begin.newBuilder().setConfig(config)));
            call.append(begin, begun -> {
                StreamRestore restore = new StreamRestore(call, begin.build(), begun, announced);
                restore.execute(restore::respond);
            });
        } catch (IOException e) {
            throw new ApiException(JetStreamError.INVALID_JSON, String.valueOf(e.getMessage()));
        }
    }

    private void respond() throws IOException {
        reserve(0);
        String subject = "$JS.SNAPSHOT.RESTORE." + call.stream() + "." + Nuid.next();
        listen(subject, this::onRequest);
        awaitClient();
        isRequestAnswered = true;
        call.respond(new Response(subject));
        advise(TransferEvent.RESTORE_CREATE);
    }

    /** Runs on the thread that brings the chunk. */
    private boolean onRequest(Message request) {
        ReplyAddress sender = ReplyAddress.of(request);
        if (sender != null
                && request.content().readableBytes() <= ChunkedBuffer.SMALL_BYTES_MAX
                && !isBusy.getAndSet(true)) {
            byte[] chunk = RequestFields.bodyOf(request);
            execute(() -> read(chunk, sender));
        } else if (!isOverrun.getAndSet(true)) {
            execute(() -> {
                replyTo = sender;
                throw new IOException("send each chunk as a request of at most 1 MB, and wait for its response");
            });
        }
        return true;
    }

    private void read(byte[] chunk, ReplyAddress sender) throws ApiException, IOException {
        replyTo = sender;
        cancelTimeout();
        if (chunk.length > 0) {
            receivedBytes += chunk.length;
            reader.add(chunk);
        } else {
            reader.requireEnd();
            commands.add(LoadProto.newBuilder()
                    .setFinish(LoadProto.Finish.newBuilder()
                            .setLast(state.last())
                            .setLastTimeNanos(state.lastTimeNanos())
                            .addAllPositions(state.positions())));
        }
        proceed();
    }

    private void proceed() throws ApiException, IOException {
        for (long endNanos = System.nanoTime() + TURN_NANOS; System.nanoTime() - endNanos < 0; ) {
            CommandProto command = commands.poll();
            if (command != null) {
                propose(command);
                return;
            } else if (!reader.step()) {
                awaitClient();
                isBusy.set(false);
                answer(new byte[0]);
                return;
            }
        }
        execute(this::proceed);
    }

    private void propose(CommandProto command) throws ApiException, IOException {
        reserve(bufferBytes + command.getSerializedSize());
        Refusal.Code refusal = service.log().publishRefusal();
        if (refusal == Refusal.Code.DISK_FULL) {
            throw new ApiException(JetStreamError.ofRefusal(Refusals.of(refusal)));
        }
        append(
                command,
                reply -> execute(() -> {
                    LoadProto step = command.getStream().getLoad();
                    ApiError error = commands.onReply(command, reply);
                    if (error != null && step.hasConsumer()) {
                        throw new IOException(
                                "consumer " + step.getConsumer().getName() + ": " + JetStreamError.describe(error));
                    } else if (error != null) {
                        throw new ApiException(error);
                    } else if (step.hasFinish()) {
                        onFinished(reply.getStream());
                    } else {
                        proceed();
                    }
                }));
    }

    private void append(CommandProto command, Consumer<ReplyProto> onReply) {
        service.log()
                .append(new QualifiedName(service.account(), ReplicatedLog.NO_CHANNEL).toString(), command, onReply);
    }

    private void onFinished(StreamReply reply) {
        call.afterCatalogUpdate(updated -> {
            end();
            StreamApi.advise(call, Advisory.Kind.STREAM_CREATED);
            adviseCompleted();
            answer(ApiJson.write(ApiEndpoint.STREAM_CREATE.type(), StreamApi.infoOf(call, config, reply)));
        });
    }

    private void answer(byte[] response) {
        if (replyTo != null) {
            call.context().responses().send(replyTo, response);
        }
    }

    @Override
    ApiError errorOf(String problem) {
        return JetStreamError.RESTORE_FAILED.with(
                problem + " (after " + reader.offset() + " bytes of content); nothing was restored");
    }

    /** The name is free when the client gets the error. If the log refuses the discard, a tick discards the stream. */
    @Override
    void onFailure(ApiError error) {
        ApiResponseSender responses = call.context().responses();
        ReplyAddress sender = replyTo;
        append(commands.discard(), reply -> {
            if (sender != null) {
                responses.send(sender, ApiEndpoint.STREAM_CREATE.failure(error));
            }
        });
        if (isRequestAnswered) {
            adviseCompleted();
        } else {
            call.fail(error);
        }
    }

    private void adviseCompleted() {
        advise(TransferEvent.RESTORE_COMPLETE, new Completed(startTime, JsonTimes.now(), receivedBytes));
    }

    // The content of the archive

    @Override
    public void onState(ArchivedState archived) {
        state = archived;
    }

    /** The restoring user becomes the owner, so an archive can make JetStream publish only where a new consumer of that user could. */
    @Override
    public void onConsumer(String name, byte[] configJson, ConsumerPosition position) throws IOException {
        ConsumerConfig consumer =
                LoadedConfigs.consumer(name, configJson, service.settings().get());
        if (consumer != null) {
            try {
                ConsumerApi.checkDeadLetters(call, name, consumer);
            } catch (ApiException e) {
                throw new IOException("consumer " + GoQuote.quote(name) + ": " + e.getMessage(), e);
            }
            AuthorizedRecipient recipient = ConsumerApi.recipientOf(call, consumer);
            commands.add(LoadProto.newBuilder()
                    .setConsumer(position.toProto(name, consumer, Math.max(state.last(), commands.last())))
                    .setRequester(recipient.toRequester()));
        }
    }

    @Override
    public void onMessage(StoredMessage message, int dataBytes) throws IOException {
        String problem = problemOf(message, dataBytes);
        if (!problem.isEmpty()) {
            throw new IOException("message " + message.getSequence() + ": " + problem);
        }
        commands.addMessage(message, dataBytes);
    }

    /** Empty if the message may be stored. The headers do not count for {@code max_payload}, because servers add some. */
    private String problemOf(StoredMessage message, int dataBytes) {
        if (dataBytes > service.payloadMaxBytes().getAsInt()) {
            return "it has " + dataBytes + " bytes; raise max_payload";
        }
        if (config.getAllowMsgSchedules()) {
            try {
                schedules.checkStored(HeaderBlock.of(message.getHeaders()));
            } catch (ApiException e) {
                return JetStreamError.describe(e.error());
            }
        }
        return service.resources().plan().largeMessageProblem(dataBytes);
    }

    @Override
    public void onChunk(ByteString data) {
        commands.addChunk(data);
    }

    @Override
    public void onDeleted(long first, long last) {
        commands.remove(first, last);
    }
}

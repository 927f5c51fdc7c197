package io.stanchion.node.admin;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.gateway.jetstream.JetStreamAdminClient;
import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.DeleteConsumerRequest;
import io.stanchion.proto.admin.DeleteStreamRequest;
import io.stanchion.proto.admin.LimitStreamRequest;
import io.stanchion.proto.admin.MoveConsumerRequest;
import io.stanchion.proto.admin.PauseConsumerRequest;
import io.stanchion.proto.admin.PurgeStreamRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.jetstream.PauseConsumerProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.ConvertChannelProto;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.model.view.ChannelStatus;
import java.util.concurrent.TimeUnit;

/**
 * The admin operations that change or delete streams, their messages and their consumers. They need no login to the account, and also work while
 * JetStream is off. Each returns a sentence that says what was done. Thread-safe; the methods block.
 */
final class StreamCommands {
    private static final long AGE_MILLIS_MIN = 100;
    private static final long PAUSE_MILLIS_MAX = TimeUnit.DAYS.toMillis(3_650);

    private final StreamQueries queries;
    private final JetStreamView view;
    private final Log log;

    /** Appends a command, and waits for its reply. */
    @FunctionalInterface
    interface Log {
        /** @throws AdminException if the log refuses it */
        ReplyProto append(CommandProto.Builder command) throws AdminException, InterruptedException;
    }

    StreamCommands(StreamInventory inventory, Log log) {
        this.queries = new StreamQueries(inventory);
        this.view = inventory.view();
        this.log = log;
    }

    String deleteStream(DeleteStreamRequest request) throws AdminException, InterruptedException {
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        append(stream, StreamCommand.newBuilder().setDelete(DeleteStreamProto.getDefaultInstance()));
        view.clientOf(stream.account()).ifPresent(client -> client.announceDeletion(stream.name()));
        return "deleted stream " + stream.qualifiedName() + " with "
                + count(stream.state().getMessages(), "message") + " and "
                + count(stream.state().getConsumerCount(), "consumer");
    }

    /** @param nanosMax after this time the purge stops, and the answer is marked as unfinished */
    String purge(PurgeStreamRequest request, long nanosMax, AdminReply.Builder answer)
            throws AdminException, InterruptedException {
        if (!request.getAll() && request.getUpTo() <= 0) {
            throw new AdminException(Refused.INVALID, "specify which messages to delete: all, or up to a sequence");
        } else if (!request.getSubject().isEmpty() && !JetStreamAdminClient.isPattern(request.getSubject())) {
            throw new AdminException(Refused.INVALID, "the subject is invalid; use one like orders.eu or orders.>");
        }
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        PurgeProto.Builder purge = PurgeProto.newBuilder()
                .setFilter(request.getSubject())
                .setSequence(request.getUpTo() <= 0 ? 0 : Math.min(request.getUpTo(), Long.MAX_VALUE - 1) + 1);
        long end = System.nanoTime() + nanosMax;
        long messages = 0;
        StreamReply reply;
        do {
            reply = append(stream, StreamCommand.newBuilder().setPurge(purge));
            messages += reply.getPurged();
            purge.setResume(reply.getResume());
        } while (reply.hasResume() && System.nanoTime() - end < 0);
        answer.setUnfinished(reply.hasResume());
        return "deleted " + count(messages, "message") + " of stream " + stream.qualifiedName()
                + (reply.hasResume() ? ", and more are to follow" : "");
    }

    /** @param nanosMax as for {@link #purge} */
    String convert(ChannelStatus channel, String account, long nanosMax, AdminReply.Builder answer)
            throws AdminException, InterruptedException {
        StreamCommand.Builder step = StreamCommand.newBuilder()
                .setAccount(account)
                .setName(ExposedNames.streamOf(QualifiedName.of(channel.name()).name()))
                .setExpectedStreamId(channel.id())
                .setConvertChannel(ConvertChannelProto.getDefaultInstance());
        long end = System.nanoTime() + nanosMax;
        StreamReply reply;
        do {
            reply = log.append(CommandProto.newBuilder().setStream(step)).getStream();
        } while (reply.hasIndexed() && System.nanoTime() - end < 0);
        String title = "channel " + channel.name();
        if (reply.hasError()) {
            throw conversionRefusal(title, reply.getError());
        }
        answer.setUnfinished(reply.hasIndexed());
        return reply.hasIndexed()
                ? "indexed " + count(reply.getIndexed(), "message") + " of " + title + ", and more are to follow"
                : "converted " + title + " into stream " + step.getName();
    }

    private static AdminException conversionRefusal(String title, ApiError error) {
        String reason = title + ": " + JetStreamError.describe(error);
        return switch (JetStreamError.of(error)) {
            case STREAM_NOT_FOUND ->
                new AdminException(
                        Refused.INVALID, title + " is a view, or is not exposed; add it to jetstream.expose first");
            case CHANNEL_IN_USE, DURABLE_NAME_TOO_LONG -> new AdminException(Refused.IN_USE, reason);
            default ->
                new AdminException(
                        Refused.OTHER,
                        reason + "; raise the storage limits of JetStream, or set max_bytes with \"limit-channel\"");
        };
    }

    String deleteConsumer(DeleteConsumerRequest request) throws AdminException, InterruptedException {
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        DeleteConsumerProto.Builder delete = DeleteConsumerProto.newBuilder()
                .setAccount(stream.account())
                .setStream(stream.name())
                .setExpectedStreamId(stream.id())
                .setName(request.getName());
        ReplyProto reply = log.append(CommandProto.newBuilder().setDeleteConsumer(delete));
        String consumer = "consumer " + request.getName() + " of stream " + stream.qualifiedName();
        if (reply.getConsumer().hasError()) {
            throw refusal(consumer, reply.getConsumer().getError());
        }
        return "deleted " + consumer;
    }

    /** Updates the configuration as a client does, so the limits of the account apply. */
    String limit(LimitStreamRequest request) throws AdminException, InterruptedException {
        if (!request.hasMaxMsgs() && !request.hasMaxBytes() && !request.hasMaxAgeMillis()) {
            throw new AdminException(Refused.INVALID, "specify the limits to set");
        }
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        String title = "stream " + stream.qualifiedName();
        if (!stream.config().getChannel().isEmpty()) {
            throw new AdminException(
                    Refused.INVALID,
                    title + " is the channel " + stream.config().getChannel() + "; \"limit-channel\" sets its limits");
        } else if (stream.config().getSealed()) {
            throw refusal(title, JetStreamError.STREAM_SEALED.toProto());
        }
        StreamConfig wanted = withLimits(stream.config(), request);
        append(stream, StreamCommand.newBuilder().setUpdate(wanted));
        return "set limits of " + title
                + LimitsChange.describe(EffectiveLimits.describe(stream.config()), EffectiveLimits.describe(wanted));
    }

    private static StreamConfig withLimits(StreamConfig present, LimitStreamRequest request) throws AdminException {
        StreamConfig.Builder config = present.toBuilder();
        if (request.hasMaxMsgs()) {
            config.setMaxMsgs(limitOf(request.getMaxMsgs()));
        }
        if (request.hasMaxBytes()) {
            config.setMaxBytes(limitOf(request.getMaxBytes()));
        }
        if (request.hasMaxAgeMillis()) {
            long nanos = LimitsChange.nanos(request.getMaxAgeMillis());
            if (nanos > 0 && request.getMaxAgeMillis() < AGE_MILLIS_MIN) {
                throw new AdminException(
                        Refused.INVALID, "max_age must be at least " + AGE_MILLIS_MIN + "ms; 0 is unlimited");
            }
            config.setMaxAgeNanos(nanos);
            if (nanos > 0) { // otherwise the next update of a client would be invalid
                config.setDuplicateWindowNanos(Math.min(nanos, config.getDuplicateWindowNanos()));
            }
        }
        return config.build();
    }

    private static long limitOf(long limit) throws AdminException {
        return LimitsChange.checked(limit) == 0 ? AccountLimits.NO_LIMIT : limit;
    }

    String moveConsumer(MoveConsumerRequest request) throws AdminException, InterruptedException {
        StreamCommand.Builder move = StreamCommand.newBuilder().setMoveConsumer(PositionChange.of(request));
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        StreamReply reply = append(stream, move);
        return "moved consumer " + request.getName() + " of stream " + stream.qualifiedName() + " from message "
                + reply.getMovedFrom() + " to message " + reply.getMovedTo();
    }

    String pauseConsumer(PauseConsumerRequest request) throws AdminException, InterruptedException {
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        long millis = request.getForMillis();
        if (millis < 0 || millis > PAUSE_MILLIS_MAX) {
            throw new AdminException(
                    Refused.INVALID, "a pause lasts at most " + HumanFormat.duration(PAUSE_MILLIS_MAX));
        }
        PauseConsumerProto.Builder pause = PauseConsumerProto.newBuilder()
                .setName(request.getName())
                .setUntilNanos(millis == 0 ? 0 : TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis() + millis));
        append(stream, StreamCommand.newBuilder().setPauseConsumer(pause));
        String consumer = "consumer " + request.getName() + " of stream " + stream.qualifiedName();
        return millis == 0 ? "resumed " + consumer : "paused " + consumer + " for " + HumanFormat.duration(millis);
    }

    private StreamReply append(StoredStream stream, StreamCommand.Builder command)
            throws AdminException, InterruptedException {
        command.setAccount(stream.account()).setName(stream.name()).setExpectedStreamId(stream.id());
        StreamReply reply =
                log.append(CommandProto.newBuilder().setStream(command)).getStream();
        if (reply.hasError()) {
            throw refusal("stream " + stream.qualifiedName(), reply.getError());
        }
        return reply;
    }

    private static AdminException refusal(String what, ApiError error) {
        JetStreamError kind = JetStreamError.of(error);
        boolean isUnknown = kind == JetStreamError.STREAM_NOT_FOUND || kind == JetStreamError.CONSUMER_NOT_FOUND;
        return new AdminException(
                isUnknown ? Refused.UNKNOWN : Refused.OTHER, what + ": " + JetStreamError.describe(error));
    }
}

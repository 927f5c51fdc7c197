package io.stanchion.node.admin.stream;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.node.admin.AdminException;
import io.stanchion.node.admin.HumanFormat;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.DeleteConsumerRequest;
import io.stanchion.proto.admin.DeleteStreamRequest;
import io.stanchion.proto.admin.PurgeStreamRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import java.util.List;

/**
 * The admin operations that delete streams, their messages and their consumers. They need no login to the account, and also work while
 * JetStream is off. Each returns a sentence that says what was done. Thread-safe; the methods block.
 */
public final class StreamCommands {
    private final StreamQueries queries;
    private final Log log;

    /** Appends a command, and waits for its reply. */
    @FunctionalInterface
    public interface Log {
        /** @throws AdminException if the log refuses it */
        ReplyProto append(CommandProto.Builder command) throws AdminException, InterruptedException;
    }

    public StreamCommands(StreamInventory inventory, Log log) {
        this.queries = new StreamQueries(inventory);
        this.log = log;
    }

    public String deleteStream(DeleteStreamRequest request) throws AdminException, InterruptedException {
        StoredStream stream = find(request.getStream(), request.getStreamId());
        append(stream, StreamCommand.newBuilder().setDelete(DeleteStreamProto.getDefaultInstance()));
        return "deleted stream " + stream.qualifiedName() + " with "
                + count(stream.state().getMessages(), "message") + " and "
                + count(stream.state().getConsumerCount(), "consumer");
    }

    /** @param nanosMax after this time the purge stops, and the answer is marked as unfinished */
    public String purge(PurgeStreamRequest request, long nanosMax, AdminReply.Builder answer)
            throws AdminException, InterruptedException {
        if (!request.getAll() && request.getUpTo() <= 0) {
            throw new AdminException(Refused.INVALID, "specify which messages to delete: all, or up to a sequence");
        }
        StoredStream stream = find(request.getStream(), request.getStreamId());
        PurgeProto.Builder purge = PurgeProto.newBuilder()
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

    public String deleteConsumer(DeleteConsumerRequest request) throws AdminException, InterruptedException {
        StoredStream stream = find(request.getStream(), request.getStreamId());
        DeleteConsumerProto.Builder delete = DeleteConsumerProto.newBuilder()
                .setAccount(stream.account())
                .setStream(stream.name())
                .setName(request.getName());
        ReplyProto reply = log.append(CommandProto.newBuilder().setDeleteConsumer(delete));
        String consumer = "consumer " + request.getName() + " of stream " + stream.qualifiedName();
        if (reply.getConsumer().hasError()) {
            throw refusal(consumer, reply.getConsumer().getError());
        }
        return "deleted " + consumer;
    }

    /** @param id 0 for the present stream of that name */
    private StoredStream find(String name, long id) throws AdminException {
        if (name.isEmpty()) {
            throw new AdminException(Refused.INVALID, "name a stream");
        }
        List<StoredStream> named = queries.find(name);
        if (named.size() > 1) {
            throw new AdminException(
                    Refused.INVALID,
                    ambiguity(name, named.stream().map(StoredStream::account).toList()));
        } else if (id != 0 && id != named.get(0).id()) {
            throw new AdminException(
                    Refused.UNKNOWN,
                    "stream " + name + " was deleted in the meantime, so nothing was changed; check the current state");
        }
        return named.get(0);
    }

    static String ambiguity(String name, List<String> accounts) {
        return "the accounts " + HumanFormat.list(accounts) + " have a stream " + name + "; write ACCOUNT/" + name;
    }

    private StreamReply append(StoredStream stream, StreamCommand.Builder command)
            throws AdminException, InterruptedException {
        command.setAccount(stream.account()).setName(stream.name());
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

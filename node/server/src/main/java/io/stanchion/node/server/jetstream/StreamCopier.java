package io.stanchion.node.server.jetstream;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.proto.LargeRecord;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.Upload;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.stream.CopyStep;
import io.stanchion.raftsm.store.codec.MessageReader;
import io.stanchion.raftsm.store.stream.StreamEntry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies messages to mirrors and to streams with sources while this node leads. It keeps no position: each step is planned from the applied
 * state, and a stream has one step at a time in the log. Thread-safe; the steps run on the thread {@code jetstream-copy}.
 */
final class StreamCopier implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StreamCopier.class);

    /** Of all streams together. Limits the memory, and the share of the log. */
    private static final int OPEN_COMMANDS_MAX = 8;

    private static final long RETRY_MILLIS_MIN = 50;
    private static final long RETRY_MILLIS_MAX = 5_000;

    private final JetStreamParts parts;
    private final Semaphore openCommands = new Semaphore(OPEN_COMMANDS_MAX);
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, new DefaultThreadFactory("jetstream-copy", true), new ThreadPoolExecutor.DiscardPolicy());

    /** The IDs of the streams with a step under way, and whether one has become due since it was planned. */
    private final Map<Long, Boolean> active = new ConcurrentHashMap<>();

    private volatile boolean isLeading;

    StreamCopier(JetStreamParts parts) {
        this.parts = parts;
    }

    void onLeaderReady() {
        isLeading = true;
        onDue(parts.machine().streams().all().stream()
                .filter(stream -> !StreamSources.of(stream.config()).isEmpty())
                .map(StreamEntry::id)
                .toList());
    }

    void onNotLeader() {
        isLeading = false;
    }

    void onDue(List<Long> streamIds) {
        for (long id : streamIds) {
            if (isLeading && active.put(id, true) == null) {
                schedule(id, 0);
            }
        }
    }

    private void schedule(long id, long delayMillis) {
        var unused = thread.schedule(() -> run(id, delayMillis), delayMillis, TimeUnit.MILLISECONDS);
    }

    private void run(long id, long delayMillis) {
        long retryMillis = Math.min(RETRY_MILLIS_MAX, Math.max(RETRY_MILLIS_MIN, 2 * delayMillis));
        try {
            active.put(id, false);
            CopyStep step = isLeading ? parts.machine().streams().nextCopy(id) : null;
            if (step == null) {
                if (!active.remove(id, false)) {
                    schedule(id, 0);
                }
            } else if (!tryPropose(
                    step,
                    reply ->
                            schedule(id, reply.hasRefusal() || reply.getStream().hasError() ? retryMillis : 0))) {
                schedule(id, retryMillis);
            }
        } catch (RuntimeException e) {
            if (!CorruptDataException.reasonIn(e).isEmpty()) {
                parts.onLeaderFault().accept("a stream cannot be copied", e);
            } else if (isLeading) {
                log.warn("a step of a mirror or a source has failed and is repeated, stream ID {}", id, e);
            }
            schedule(id, RETRY_MILLIS_MAX);
        }
    }

    /** Returns false if the log takes no messages now, or if a large message was deleted while it was read. */
    private boolean tryPropose(CopyStep step, Consumer<ReplyProto> onReply) {
        if (parts.log().publishRefusal() != Refusal.Code.NONE) {
            return false;
        }
        MessageReader messages = parts.machine().messages();
        CopyBatch batch = new CopyBatch(step);
        batch.read(messages);
        CommandProto.Builder command = batch.command();
        LargeRecord large = batch.large();
        if (large != null) {
            Upload upload = Upload.of(large.dataBytes());
            AtomicInteger offset = new AtomicInteger();
            if (!messages.readData(
                    large, chunk -> propose(upload.chunk(offset.getAndAdd(chunk.size()), chunk), reply -> {}))) {
                return false;
            }
            command.setUpload(upload.toProto());
        }
        propose(command.build(), onReply);
        return true;
    }

    /** Waits while too many commands are open. */
    private void propose(CommandProto command, Consumer<ReplyProto> onReply) {
        try {
            openCommands.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node stops; the next leader plans the step again
            return;
        }
        parts.log().append(ReplicatedLog.NO_CHANNEL, command, reply -> {
            openCommands.release();
            onReply.accept(reply);
        });
    }

    @Override
    public void close() {
        isLeading = false;
        thread.shutdownNow();
    }
}

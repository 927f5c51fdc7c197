package io.stanchion.node.monitor;

import io.netty.channel.ChannelHandlerContext;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The connections on which the server waits for the client: for its request, or until it has read the answer. When the limit of connections is
 * reached, the server closes the one that has waited longest. A client may open many connections and send nothing; liveness probes still get a
 * connection then. Owned by the event loop of the monitoring port.
 */
final class IdleConnections {
    /** Answers up to this size are not counted, so that a probe never aborts a download. The limit of connections bounds their memory. */
    static final int SMALL_ANSWER_BYTES_MAX = 16 << 10;

    /** Limit for all answers that clients have not read yet. A single answer may be larger. */
    private final long answerBytesMax;

    /** In the order in which the server began to wait. */
    private final Set<ChannelHandlerContext> waiting = new LinkedHashSet<>();

    private final LimitCounters limitCounters;

    /** The sizes of the unread answers, in the same order. */
    private final Map<ChannelHandlerContext, Integer> answers = new LinkedHashMap<>();

    private long answerBytes;

    IdleConnections(MemoryPlan plan) {
        this.answerBytesMax = plan.bytes(MemoryPool.HTTP_RESPONSES);
        this.limitCounters = plan.limitCounters();
    }

    void begin(ChannelHandlerContext connection) {
        end(connection);
        if (connection.channel().isActive()) {
            waiting.add(connection);
        }
    }

    void end(ChannelHandlerContext connection) {
        waiting.remove(connection);
        Integer bytes = answers.remove(connection);
        answerBytes -= bytes == null ? 0 : bytes;
    }

    /**
     * Called after {@link #begin} if the server waits until an answer is read. Frees memory for the answer by closing the connections with
     * the oldest answers.
     */
    void holdAnswer(ChannelHandlerContext connection, int bytes) {
        if (bytes <= SMALL_ANSWER_BYTES_MAX || !waiting.contains(connection)) {
            return;
        }
        while (!answers.isEmpty() && answerBytes + bytes > answerBytesMax) {
            limitCounters.record(Limit.HTTP_MEMORY, "closed a monitoring connection that has not read its answer");
            close(answers.keySet().iterator().next());
        }
        answers.put(connection, bytes);
        answerBytes += bytes;
    }

    /** Closes a connection whose request finds the queue for its page full. */
    void reject(ChannelHandlerContext connection) {
        limitCounters.record(
                Limit.HTTP_CONNECTIONS,
                "closed a monitoring connection: too many requests wait, or this node is stopping");
        close(connection);
    }

    /** Returns false if every connection is being served. The caller then closes the new one. */
    boolean closeOne() {
        limitCounters.record(Limit.HTTP_CONNECTIONS, "closed a monitoring connection, because too many are open");
        if (waiting.isEmpty()) {
            return false;
        }
        close(waiting.iterator().next());
        return true;
    }

    private void close(ChannelHandlerContext connection) {
        end(connection);
        connection.close();
    }
}

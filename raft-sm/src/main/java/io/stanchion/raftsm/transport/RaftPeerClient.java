package io.stanchion.raftsm.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.stanchion.raftsm.transport.RaftConnection.Listener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outgoing connections to one other server. There are two connections. One is for the log: a leader sends entries
 * on it, and a follower the proposals of its own clients. The other one is for heartbeats and votes, which must not
 * wait behind megabytes of entries.
 *
 * <p>Both are closed when the other server stops answering. Otherwise a connection that broke with the network would
 * depend on the kernel's retransmissions, whose interval doubles each time, and would stay silent long after the
 * network has recovered.
 *
 * <p>Each connection belongs to an event loop. One loop has the connections for the log of all links, so nothing on it
 * may wait for a disk.
 */
final class RaftPeerClient {
    private static final Logger log = LoggerFactory.getLogger(RaftPeerClient.class);
    private static final long POLL_MILLIS = 500;
    private static final long SILENT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** Writing entries to a slow disk may take this long. */
    private static final long WRITING_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final int POLLS_BETWEEN_PINGS = 10;

    private final String name;
    private final RaftConnection urgent;
    private final RaftConnection entries;
    private final BooleanSupplier isMember;
    private final LongSupplier electionMillisMax;
    private int polls;

    /**
     * @param address the present address of the other server
     * @param bootstrap opens a connection without the handler for replies
     * @param urgentLoop for heartbeats and votes
     * @param logLoop for entries
     * @param isMember whether the other server still belongs to the group; idle connections to former members end
     * @param electionMillisMax the longest election timeout at present. A connection may be silent for at least that long
     */
    RaftPeerClient(
            String name,
            Supplier<InetSocketAddress> address,
            Bootstrap bootstrap,
            EventLoop urgentLoop,
            EventLoop logLoop,
            BooleanSupplier isMember,
            LongSupplier electionMillisMax) {
        this.name = name;
        this.isMember = isMember;
        this.electionMillisMax = electionMillisMax;
        this.urgent = new RaftConnection(bootstrap, urgentLoop, address, opening -> {});
        this.entries = new RaftConnection(
                bootstrap, logLoop, address, opening -> callIdly(opening, RaftCallType.OPEN_LOG_CONNECTION));
        urgentLoop.execute(() -> callIdly(urgent, RaftCallType.PING));
        urgentLoop.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The event loop for the log. */
    EventLoop loop() {
        return entries.loop();
    }

    /** Any thread. The future fails with an IOException. */
    <Q extends MessageLite, A extends MessageLite> CompletableFuture<A> request(RaftCallType<Q, A> call, Q request) {
        return request(urgent, call, request);
    }

    /**
     * Sends work for the log to the leader. Any thread; requests of one thread arrive in their order.
     *
     * @return completes on the event loop when the leader has applied the request; fails with an IOException if the outcome is unknown
     */
    CompletableFuture<RaftClientReplyProto> submit(RaftClientRequestProto request) {
        return request(entries, RaftCallType.SUBMIT, request);
    }

    private static <Q extends MessageLite, A extends MessageLite> CompletableFuture<A> request(
            RaftConnection connection, RaftCallType<Q, A> call, Q request) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        Listener<A> listener = (reply, failure) -> {
            if (reply != null) {
                answer.complete(reply);
            } else {
                answer.completeExceptionally(failure);
            }
        };
        try {
            connection.loop().execute(() -> {
                try {
                    connection.call(call, request, listener);
                } catch (RuntimeException | OutOfMemoryError e) { // there may be no memory for the frame
                    answer.completeExceptionally(new IOException("the request could not be sent", e));
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(new IOException("this server is stopping", e));
        }
        return answer;
    }

    /** On the event loop for the log, on which the listener is called too. */
    <Q extends MessageLite, A extends MessageLite> void sendUrgently(
            RaftCallType<Q, A> call, Q request, Listener<A> listener) {
        urgent.loop()
                .execute(() -> urgent.call(
                        call, request, (reply, failure) -> loop().execute(() -> listener.accept(reply, failure))));
    }

    /** On the event loop for the log. */
    <Q extends MessageLite, A extends MessageLite> void send(RaftCallType<Q, A> call, Q request, Listener<A> listener) {
        entries.call(call, request, listener);
    }

    private void poll() {
        long electionNanos = TimeUnit.MILLISECONDS.toNanos(electionMillisMax.getAsLong());
        boolean isSilent = urgent.silentNanos() > Math.max(SILENT_NANOS_MAX, electionNanos);
        boolean isPingDue = ++polls % POLLS_BETWEEN_PINGS == 0 && isMember.getAsBoolean();
        maintain(urgent, isSilent, isPingDue);
        loop().execute(() -> maintain(
                entries, isSilent || entries.silentNanos() > WRITING_NANOS_MAX, isPingDue && entries.isOpen()));
    }

    /**
     * Sends a ping if one is due. The other server closes a connection on which nothing arrives for 30 s, and an election must not wait until a
     * new one is open. A connection that does not answer is closed, and the next call opens a new one.
     */
    private void maintain(RaftConnection connection, boolean isSilent, boolean isPingDue) {
        if (isSilent) {
            log.debug("{} is silent; opening a new connection to it", name);
            connection.close();
        } else if (connection.hasOldAddress()) {
            connection.close(); // another server may answer there now
        }
        if (isPingDue) {
            callIdly(connection, RaftCallType.PING);
        }
    }

    /** For calls whose replies are ignored. */
    private static void callIdly(RaftConnection connection, RaftCallType<RaftRpcRequestProto, RaftRpcReplyProto> call) {
        connection.call(call, RaftRpcRequestProto.getDefaultInstance(), RaftPeerClient::onIdleReply);
    }

    private static void onIdleReply(@Nullable MessageLite reply, @Nullable IOException failure) {
        if (failure != null) {
            log.trace("no answer", failure);
        }
    }
}

package io.stanchion.node.cluster;

import io.stanchion.node.raft.RaftNode;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;

/** Sends membership changes and leadership transfers to Ratis, and translates its replies. */
final class RatisAdminClient {
    private RatisAdminClient() {}

    /**
     * Returns the local division, which must be the leader.
     *
     * @throws RaftAdmin.NotLeaderException if this node does not lead, or was only just elected
     */
    static RaftServer.Division leading(RaftNode node) throws RaftAdmin.NotLeaderException {
        RaftServer.Division running = node.division();
        if (running == null || !running.getInfo().isLeaderReady()) {
            throw new RaftAdmin.NotLeaderException();
        }
        return running;
    }

    /**
     * Waits for the answer.
     *
     * @param ifLate the message of the exception on timeout
     * @throws IOException if Ratis refuses the request, too; the message tells an operator what to do
     */
    static RaftClientReply await(CompletableFuture<RaftClientReply> reply, long millis, String ifLate)
            throws IOException {
        RaftClientReply answer;
        try {
            answer = reply.get(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the group was being changed", e);
        } catch (ExecutionException e) {
            throw refused(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            throw new IOException(ifLate, e);
        }
        if (!answer.isSuccess()) {
            throw refused(answer.getException());
        }
        return answer;
    }

    /** Translates an error of Ratis into one that tells an operator what to do. */
    static IOException refused(Throwable cause) {
        if (cause instanceof ReconfigurationTimeoutException) {
            return new IOException(
                    "the new member does not answer, or does not catch up, and nothing was changed; start it with an empty data"
                            + " directory, and see that the leader reaches its Raft port",
                    cause);
        }
        if (cause instanceof org.apache.ratis.protocol.exceptions.NotLeaderException
                || cause instanceof LeaderSteppingDownException
                || cause instanceof LeaderNotReadyException) {
            return new RaftAdmin.NotLeaderException();
        }
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof ReconfigurationInProgressException || message.contains("reconfiguration in progress")) {
            return new IOException(
                    "a change of the members is under way, perhaps a node is still catching up; until it is done there can be no"
                            + " other, and leadership cannot be transferred; see \"stanchion cluster status\"",
                    cause);
        }
        if (cause instanceof SetConfigurationException) {
            return new IOException(
                    "another request has just changed the members; see \"stanchion cluster status\", and try again",
                    cause);
        }
        return new IOException(message, cause);
    }
}

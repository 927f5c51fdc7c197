package io.stanchion.raftsm.correction;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JavaUtils;

/**
 * Asks Ratis for a snapshot. When the time of a request is up, Ratis fails the request that is pending then, even if that is a later one. So
 * after a timeout the snapshot may have been taken or not.
 */
public final class SnapshotRequests {
    private SnapshotRequests() {}

    /** Repeats the request after each timeout, as long as a snapshot is due. */
    public static CompletableFuture<RaftClientReply> send(
            RaftServer server, SnapshotManagementRequest request, BooleanSupplier isDue) {
        return server.snapshotManagementAsync(request)
                .exceptionallyCompose(
                        failure -> JavaUtils.unwrapCompletionException(failure) instanceof TimeoutIOException
                                        && isDue.getAsBoolean()
                                ? send(server, request, isDue)
                                : CompletableFuture.failedFuture(failure));
    }
}

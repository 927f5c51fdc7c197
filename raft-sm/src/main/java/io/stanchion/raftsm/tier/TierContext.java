package io.stanchion.raftsm.tier;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.limits.TierPolicy;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.raftsm.store.TierReader;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What the leader's work on tiered storage needs from its node.
 *
 * @param log appends commands in the order of the calls; a reply follows when the command is applied or refused
 * @param leaderTerm 0 while this node does not lead
 * @param clockNanos the log's clock
 */
public record TierContext(
        TierPolicy policy,
        RemoteStorage storage,
        Function<CommandProto, Future<ReplyProto>> log,
        LongSupplier leaderTerm,
        LongSupplier clockNanos,
        TierMetrics metrics) {

    /** Without a prefix of its own, a cluster could delete the objects of another one. */
    static long ownerOf(TierReader store) throws IOException {
        long owner = store.query(Tiers::summary).owner();
        if (owner == 0) {
            throw new IOException("the log of this cluster has no entry yet");
        }
        return owner;
    }

    static <T> T await(Future<T> result) throws IOException, InterruptedException {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        }
    }
}

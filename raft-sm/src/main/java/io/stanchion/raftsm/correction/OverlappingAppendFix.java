package io.stanchion.raftsm.correction;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a follower's configuration equal to the last one in its log. Ratis loses configurations when a request overlaps the log:
 *
 * <ul>
 *   <li>It adds the configurations of the request, then truncates conflicting entries, and with them removes what it has just added. So a
 *       request that replaces entries is passed to Ratis twice.
 *   <li>It removes all configurations from the first entry of the request on, even if it truncates nothing. So entries that the log has
 *       already are not passed to Ratis.
 * </ul>
 *
 * <p>The caller holds the lock of Ratis, so that no election sees the configuration between two calls. Ratis must change its log before a call
 * returns, see {@link RatisRequirements#configure}.
 */
final class OverlappingAppendFix {
    private OverlappingAppendFix() {}

    /** Passes a request with entries to the server. */
    static CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, RaftLog raftLog, AppendEntriesRequestProto request) throws IOException {
        AppendEntriesRequestProto rest = withoutKnownEntries(request, raftLog);
        if (rest.getEntriesCount() == 0) {
            return server.appendEntriesAsync(rest)
                    .thenApply(reply -> confirmUpTo(rest.getPreviousLog().getIndex(), reply));
        }
        // Ratis refuses to see committed entries again. The next request brings the commit index.
        AppendEntriesRequestProto repeatable =
                rest.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
        CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(repeatable);
        if (contains(raftLog, rest.getEntries(0))) {
            var unused = server.appendEntriesAsync(repeatable);
        }
        return reply;
    }

    private static AppendEntriesRequestProto withoutKnownEntries(AppendEntriesRequestProto request, RaftLog raftLog) {
        List<LogEntryProto> entries = request.getEntriesList();
        int known = 0;
        while (known < entries.size() && contains(raftLog, entries.get(known))) {
            known++;
        }
        return known == 0
                ? request
                : request.toBuilder()
                        .setPreviousLog(
                                TermIndex.valueOf(entries.get(known - 1)).toProto())
                        .clearEntries()
                        .addAllEntries(entries.subList(known, entries.size()))
                        .build();
    }

    private static boolean contains(RaftLog raftLog, LogEntryProto entry) {
        return TermIndex.valueOf(entry).equals(raftLog.getTermIndex(entry.getIndex()));
    }

    /** Turns the reply to a heartbeat into the reply to the entries that end with its previous entry. */
    private static AppendEntriesReplyProto confirmUpTo(long index, AppendEntriesReplyProto reply) {
        return reply.getResult() == AppendResult.SUCCESS
                ? reply.toBuilder()
                        .setIsHearbeat(false)
                        .setMatchIndex(index)
                        .setNextIndex(index + 1)
                        .build()
                : reply;
    }
}

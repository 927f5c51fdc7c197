package io.stanchion.raftsm.ratis;

import io.stanchion.raftsm.store.CorruptMessageException;
import io.stanchion.raftsm.store.CorruptStoreException;
import io.stanchion.raftsm.store.Store;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether a failure means corrupt data on disk, or has another cause. */
public final class CorruptionClassifier {
    /** The exceptions that Ratis throws for unreadable entries. */
    private static final Set<String> IN_LOG = Set.of(
            "org.apache.ratis.protocol.exceptions.ChecksumException",
            "org.apache.ratis.server.raftlog.RaftLogIOException",
            "org.apache.ratis.io.CorruptedFileException",
            "org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException");

    private CorruptionClassifier() {}

    /** Whether the failure or one of its causes reports corrupt data in the Raft log or the database. False for null. */
    public static boolean isCorruption(@Nullable Throwable failure) {
        return find(failure) != null;
    }

    /** Returns a short description of the failure. */
    public static String reason(Throwable failure) {
        Throwable found = find(failure);
        Throwable reported = found == null ? failure : found;
        return reported.getMessage() == null ? reported.toString() : reported.getMessage();
    }

    private static @Nullable Throwable find(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CorruptMessageException
                    || cause instanceof CorruptStoreException
                    || IN_LOG.contains(cause.getClass().getName())
                    || Store.isUnreadable(cause)) {
                return cause;
            }
        }
        return null;
    }
}

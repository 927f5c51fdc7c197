package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.PayloadCipher;
import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.stan.MsgProto;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The messages of one channel in the entries of an old Raft log. They are read on demand, because a log can be larger than the heap. */
final class OldLogMessages implements Closeable {
    private final @Nullable RaftLog log;
    private final NavigableMap<Long, Long> entries;
    private @Nullable BoltFile open;
    private long cachedIndex;
    private List<MsgProto> cached = List.of();

    /** @param entries the index of each entry, by the sequence of its first message */
    OldLogMessages(@Nullable RaftLog log, NavigableMap<Long, Long> entries) {
        this.log = log;
        this.entries = entries;
    }

    static OldLogMessages none() {
        return new OldLogMessages(null, new TreeMap<>());
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    Path file() {
        return Objects.requireNonNull(log).file();
    }

    /** Returns null if the log does not have this message. */
    @Nullable
    StoredMessage read(long sequence) throws IOException {
        Map.Entry<Long, Long> entry = entries.floorEntry(sequence);
        if (log == null || entry == null) {
            return null;
        }
        if (entry.getValue() != cachedIndex) {
            open = open == null ? log.open() : open;
            RaftLog.Logged found = log.read(open, entry.getValue());
            cached = found == null ? List.of() : found.operation().getPublish().getMessagesList();
            cachedIndex = entry.getValue();
        }
        long offset = sequence - entry.getKey();
        boolean isThere = offset < cached.size() && cached.get((int) offset).getSequence() == sequence;
        return isThere
                ? StoredMessage.of(cached.get((int) offset), log.isEncrypted() ? PayloadCipher.OVERHEAD : 0)
                : null;
    }

    @Override
    public void close() throws IOException {
        if (open != null) {
            open.close();
        }
    }
}

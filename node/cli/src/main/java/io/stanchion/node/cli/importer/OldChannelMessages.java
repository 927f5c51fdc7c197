package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.proto.LargeMessageReference;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one channel, in order and without gaps. Each message comes from any directory that has it, or else from the Raft log. A
 * message that is in no source counts as corruption. If corruption is skipped, an empty message replaces it, also at the end: otherwise new
 * messages would get sequences that the old server has used.
 */
final class OldChannelMessages implements Closeable {
    /** The most data that a message can have, whatever {@code max_payload} of the cluster is. */
    static final int MESSAGE_BYTES_MAX = LargeMessageReference.DATA_BYTES_MAX;

    /** Without a limit, one false sequence such as 2^60 would produce empty messages for years. A lost file of 64 MB has at most 3 million. */
    private static final long LOST_MAX = 10_000_000;

    private final String place;
    private final List<OldMessageReader> copies;
    private final OldLogMessages logged;
    private final ReadOptions options;
    private final Consumer<String> notes;

    /** The old server has used all sequences up to this one. */
    private long usedUntil;

    private long end = Long.MAX_VALUE;
    private long next = 1;
    private long lastNanos;
    private long lost;
    private long bytesRead;
    private boolean isInGap;
    private boolean isComparedWithLog;

    /**
     * @param place of the channel, for error messages
     * @param copies one for each directory that has the channel
     */
    OldChannelMessages(
            String place,
            List<OldMessageReader> copies,
            OldLogMessages logged,
            ReadOptions options,
            Consumer<String> notes) {
        this.place = place;
        this.copies = copies;
        this.logged = logged;
        this.options = options;
        this.notes = notes;
    }

    /**
     * Reads everything that is on disk, including messages that the limits of the old server have deleted.
     *
     * @param first earlier messages are known to be deleted
     * @param last is known to have been stored; 0 if nothing is known
     */
    void selectAll(long first, long last) throws IOException {
        usedUntil = last;
        OldMessageReader oldest = oldestCopy();
        StoredMessage start = oldest == null ? null : oldest.seek(1);
        if (oldest != null && start != null && start.sequence() > first) {
            next = start.sequence();
            if (oldest.beginsCorrupt() && !(options.skipsCorrupt() && logged.isEmpty())) {
                next = first; // the corrupt messages must be found elsewhere
            }
        } else {
            next = Math.max(1, first);
        }
        for (OldMessageReader copy : copies) {
            usedUntil = Math.max(usedUntil, copy.lastIndexed());
            next = Math.max(next, copy.deletedUntil() + 1);
        }
        if (start == null && logged.isEmpty()) {
            next = Math.max(next, usedUntil); // one empty message is enough to keep the sequence
        }
    }

    /** Reads these messages only. */
    void select(OldMessageRange messageRange) {
        next = messageRange.first();
        usedUntil = messageRange.last();
        end = messageRange.last();
    }

    /** The copy that reaches back furthest without a gap. A node that was far behind ends before the files of the others begin. */
    private @Nullable OldMessageReader oldestCopy() throws IOException {
        NavigableMap<Long, List<OldMessageReader>> byFirst = new TreeMap<>();
        for (OldMessageReader copy : copies) {
            StoredMessage first = copy.seek(1);
            if (first != null) {
                byFirst.computeIfAbsent(first.sequence(), none -> new ArrayList<>())
                        .add(copy);
            }
        }
        OldMessageReader oldest = null;
        long start = 0;
        for (Map.Entry<Long, List<OldMessageReader>> entry :
                byFirst.descendingMap().entrySet()) {
            for (OldMessageReader copy : entry.getValue()) {
                boolean isBetter = entry.getKey() == start ? !copy.beginsCorrupt() : copy.lastIndexed() >= start - 1;
                if (oldest == null || isBetter) {
                    oldest = copy;
                    start = entry.getKey();
                }
            }
        }
        return oldest;
    }

    /** The next message; null behind the last. */
    @Nullable
    StoredMessage next() throws IOException {
        StoredMessage found = find();
        if (next > end || (found == null && next > usedUntil)) {
            return null;
        }
        if (found == null) {
            if (!isInGap) {
                options.skipOrThrow(missing(), notes);
            }
            isInGap = true;
            return step(replacement());
        }
        isInGap = false;
        if (found.data().length > MESSAGE_BYTES_MAX) {
            String size = "message " + next + " has " + found.data().length
                    + " bytes, and Stanchion stores messages up to 64 MB";
            options.skipOrThrow(new CorruptFileException(place, size), notes);
            return step(replacement());
        }
        return step(found);
    }

    private StoredMessage replacement() throws IOException {
        if (lost == LOST_MAX) {
            throw new IOException(place + ": more than " + LOST_MAX + " messages before the sequence " + usedUntil
                    + " are missing, too many to replace by empty ones. Name the directory of another node,"
                    + " or import a copy without the files on one side of the gap");
        }
        lost++;
        return StoredMessage.lost(next, lastNanos);
    }

    private StoredMessage step(StoredMessage message) {
        next++;
        lastNanos = message.timestampNanos();
        bytesRead += RecordFile.HEADER_LENGTH + message.recordBytes();
        return message;
    }

    private @Nullable StoredMessage find() throws IOException {
        StoredMessage found = null;
        String source = place;
        for (OldMessageReader copy : copies) {
            StoredMessage candidate = copy.seek(next);
            if (candidate != null) {
                usedUntil = Math.max(usedUntil, candidate.sequence());
            }
            if (candidate != null && candidate.sequence() == next) {
                found = found == null ? candidate : agreed(found, source, candidate, copy.place());
                source = copy.place();
            }
        }
        if (found == null) {
            return logged.read(next);
        }
        if (!isComparedWithLog || found.data().length == 0) {
            StoredMessage inLog = logged.read(next);
            if (inLog != null) {
                isComparedWithLog = true;
                return agreed(found, source, inLog, logged.file().toString());
            }
        }
        return found;
    }

    /** A node fills a gap in its own files with empty messages, so an empty message contradicts no other one. */
    private StoredMessage agreed(StoredMessage one, String source, StoredMessage other, String otherSource)
            throws IOException {
        if (one.data().length == 0) {
            return other;
        } else if (other.data().length > 0 && one.timestampNanos() != other.timestampNanos()) {
            throw new IOException(source + " and " + otherSource + " have different messages with the sequence " + next
                    + ". Name directories of one cluster only, and their Raft logs in the same order");
        }
        return one;
    }

    private CorruptFileException missing() {
        String cause = copies.stream()
                .map(OldMessageReader::firstCorruption)
                .filter(Objects::nonNull)
                .findFirst()
                .map(corruption -> " (" + corruption.getMessage() + ")")
                .orElse("");
        return new CorruptFileException(
                place,
                "message " + next + " is missing, although the old server has used the sequences up to " + usedUntil
                        + cause);
    }

    /** The sequence of the next message. */
    long position() {
        return next;
    }

    /** How many messages were missing or corrupt, and are empty now. */
    long lost() {
        return lost;
    }

    long bytesRead() {
        return bytesRead;
    }

    @Override
    public void close() throws IOException {
        for (OldMessageReader copy : copies) {
            copy.close();
        }
        logged.close();
    }
}

package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.node.oldstore.StoredMessage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Walks through the messages of one channel on both sides, by sequence, and compares timestamps and payloads. */
final class MessageComparison {
    private final String channel;
    private final TargetReader target;
    private final Consumer<String> differences;
    private final Deque<io.stanchion.proto.admin.StoredMessage> page = new ArrayDeque<>();
    private final List<Range> missing = new ArrayList<>();
    private final List<Range> surplus = new ArrayList<>();
    private long nextHere = 1;
    private long previousNanos;
    private long compared;

    /** The messages of the old server, in order. */
    interface Originals {
        /** Null behind the last. */
        @Nullable
        StoredMessage next() throws IOException, InterruptedException;
    }

    record Range(long first, long last) {
        @Override
        public String toString() {
            return first == last ? "message " + first + " is" : "messages " + first + " to " + last + " are";
        }
    }

    /** @param differences receives a sentence for each message that both sides have, with different content */
    MessageComparison(String channel, TargetReader target, Consumer<String> differences) {
        this.channel = channel;
        this.target = target;
        this.differences = differences;
    }

    void run(Originals originals) throws IOException, InterruptedException {
        StoredMessage original = originals.next();
        var copy = nextCopy();
        while (original != null || copy != null) {
            if (original != null && (copy == null || original.sequence() <= copy.getSequence())) {
                if (copy != null && original.sequence() == copy.getSequence()) {
                    compare(original, copy.getTimeNanos(), copy.getData());
                    copy = nextCopy();
                } else {
                    add(missing, original.sequence());
                }
                original = originals.next();
            } else if (copy != null) {
                add(surplus, copy.getSequence());
                copy = nextCopy();
            }
        }
    }

    private io.stanchion.proto.admin.StoredMessage nextCopy() throws IOException {
        if (page.isEmpty()) {
            page.addAll(target.messages(channel, nextHere));
        }
        var copy = page.poll();
        nextHere = copy == null ? nextHere : copy.getSequence() + 1;
        return copy;
    }

    /** If a timestamp goes back a little at the old server, the copy has the timestamp of the message before. */
    private void compare(StoredMessage original, long nanos, ByteString payload) {
        if (!payload.equals(UnsafeByteOperations.unsafeWrap(original.data()))) {
            differences.accept("message " + original.sequence() + " has another payload: " + payload.size()
                    + " bytes here, " + original.data().length + " at the old server");
        } else if (nanos != Math.max(original.timestampNanos(), previousNanos) && nanos != original.timestampNanos()) {
            differences.accept("message " + original.sequence() + " has another timestamp: " + time(nanos) + " here, "
                    + time(original.timestampNanos()) + " at the old server");
        }
        previousNanos = nanos;
        compared++;
    }

    private static Instant time(long nanos) {
        return Instant.EPOCH.plusNanos(nanos);
    }

    private static void add(List<Range> ranges, long sequence) {
        int end = ranges.size() - 1;
        if (end >= 0 && ranges.get(end).last == sequence - 1) {
            ranges.set(end, new Range(ranges.get(end).first, sequence));
        } else {
            ranges.add(new Range(sequence, sequence));
        }
    }

    /** Messages that only the old server has, from this sequence on. */
    List<Range> missingFrom(long sequence) {
        return within(missing, sequence, Long.MAX_VALUE);
    }

    /** Messages that only the cluster has, between these sequences. */
    List<Range> surplusWithin(long first, long last) {
        return within(surplus, first, last);
    }

    private static List<Range> within(List<Range> ranges, long first, long last) {
        return ranges.stream()
                .map(range -> new Range(Math.max(range.first, first), Math.min(range.last, last)))
                .filter(range -> range.first <= range.last)
                .toList();
    }

    /** How many messages both sides have. */
    long compared() {
        return compared;
    }
}

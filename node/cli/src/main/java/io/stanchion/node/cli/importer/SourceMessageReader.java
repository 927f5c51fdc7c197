package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one channel of a running server, in order. A sequence is skipped only if the server has deleted that message and all earlier
 * ones. Any other gap is filled with empty messages, as {@link io.stanchion.node.cli.importer.OldChannelMessages} does.
 */
final class SourceMessageReader {
    /** Pages grow from here, because the average size says little about the next messages. */
    private static final long FIRST_PAGE_MESSAGES = 64;

    private static final long PAGE_MESSAGES_MAX = 4_096;

    private final SourceChannel channel;
    private final Pages pages;
    private final Deque<StoredMessage> page = new ArrayDeque<>();
    private long next;
    private long pageMessages;
    private boolean isPlaceholder;

    /** The server's side of one channel. */
    interface Pages {
        /** See {@link SourceSession#read}. */
        List<StoredMessage> read(long first, long last) throws SourceException, InterruptedException;

        /** The oldest message that the server has now. */
        long firstSequence() throws SourceException, InterruptedException;
    }

    SourceMessageReader(SourceChannel channel, long from, Pages pages) {
        this.channel = channel;
        this.pages = pages;
        this.next = Math.max(from, channel.first());
        this.pageMessages = Math.min(FIRST_PAGE_MESSAGES, fitting(channel.bytes() / Math.max(1, channel.messages())));
    }

    /** The next message; null behind the last. */
    @Nullable
    StoredMessage next() throws SourceException, InterruptedException {
        while (page.isEmpty() && next <= channel.last()) {
            fill();
        }
        if (next > channel.last()) {
            return null;
        }
        isPlaceholder = page.element().sequence() > next;
        StoredMessage message =
                isPlaceholder ? StoredMessage.lost(next, page.element().timestampNanos()) : page.remove();
        next++;
        return message;
    }

    /** Whether the message that {@link #next} has just returned fills a gap. */
    boolean isPlaceholder() {
        return isPlaceholder;
    }

    private void fill() throws SourceException, InterruptedException {
        List<StoredMessage> read = read();
        long begin = beginOf(read);
        if (begin != next) {
            long first = pages.firstSequence();
            if (first > next) {
                next = Math.min(first, begin);
            } else if (read.isEmpty() || begin < next) {
                throw new SourceException("the old server does not deliver message " + next + "; see its log");
            } else if (beginOf(read()) != begin) {
                return; // NATS has dropped deliveries. Only a gap that shows twice is in the store
            } else {
                page.addAll(read);
            }
        }
        if (begin == next) {
            page.addAll(read);
        }
    }

    private List<StoredMessage> read() throws SourceException, InterruptedException {
        List<StoredMessage> read = pages.read(next, Math.min(channel.last(), next + pageMessages - 1));
        int largest =
                read.stream().mapToInt(message -> message.data().length).max().orElse(0);
        pageMessages = Math.min(4 * pageMessages, fitting(largest));
        return read;
    }

    private static long beginOf(List<StoredMessage> read) {
        return read.isEmpty() ? Long.MAX_VALUE : read.get(0).sequence();
    }

    /** How many messages of this size fill half a page. */
    private static long fitting(long messageBytes) {
        return Math.max(1, Math.min(PAGE_MESSAGES_MAX, SourceSession.PAGE_BYTES_MAX / 2 / Math.max(1, messageBytes)));
    }
}

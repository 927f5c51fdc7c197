package io.stanchion.node.admin;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.SearchRequest;
import io.stanchion.proto.admin.StoredMessage;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.store.MessageReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * One page of a search for messages. It ends when the page is full or its time is over, and says where the next page continues.
 *
 * <p>The index and the store are read only forwards. So the search takes one window of sequences after the other, from either end of its range.
 * A window is halved if it is too much for one step, and doubled otherwise. So a long gap takes few steps.
 */
final class MessageSearch {
    private static final int WINDOW_MESSAGES_MAX = 256;

    private final SearchRequest request;
    private final MessageSource source;
    private final MessageReader reader;
    private final Predicate<String> hasText;

    // The sequences that are still to be examined.
    private long first;
    private long last;

    MessageSearch(SearchRequest request, MessageSource source, MessageReader reader) {
        this.request = request;
        this.source = source;
        this.reader = reader;
        this.hasText = containing(request.getText());
        first = Math.max(Math.max(1, source.first()), request.getFrom());
        last = request.getTo() == 0 ? source.last() : Math.min(source.last(), request.getTo());
        if (request.getSinceTimeMillis() > 0) {
            first = Math.max(first, source.firstSince(TimeUnit.MILLISECONDS.toNanos(request.getSinceTimeMillis())));
        }
        if (request.getBeforeTimeMillis() > 0) {
            last = Math.min(last, source.firstSince(TimeUnit.MILLISECONDS.toNanos(request.getBeforeTimeMillis())) - 1);
        }
    }

    /** Ignores case. {@code toLowerCase} would take quadratic time for some texts. */
    static Predicate<String> containing(String text) {
        return Pattern.compile(text, Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE)
                .asPredicate();
    }

    /** Examines at least one sequence, so that repeated requests come to an end. */
    void run(int count, BooleanSupplier isTimeOver, AdminReply.Builder reply) {
        StoredMessageDecoder page =
                new StoredMessageDecoder(reader, request.getOffset(), request.getBytes(), reply::addMessages);
        BooleanSupplier isDone = () -> page.messages() >= count || page.isFull() || isTimeOver.getAsBoolean();
        long width = 1;
        while (first <= last) {
            width = Math.min(width, last - first + 1);
            long from = request.getOldestFirst() ? first : last - width + 1;
            boolean isExamined = tryExamine(from, from + width - 1, page, isDone);
            width = isExamined ? 2 * Math.min(width, Long.MAX_VALUE / 2) : Math.max(1, width / 2);
            if (isDone.getAsBoolean()) {
                break;
            }
        }
        reply.setLastSequence(source.last()).setChannelId(source.id());
        if (first <= last) {
            reply.setNextSequence(request.getOldestFirst() ? first : last);
        }
    }

    /** Returns false if the window is too large. */
    private boolean tryExamine(long from, long to, StoredMessageDecoder page, BooleanSupplier isDone) {
        FilterMatches window = source.matches(from, to, WINDOW_MESSAGES_MAX);
        List<Long> found = new ArrayList<>();
        if (window.scannedUntil() < to || !trySelect(window.ranges(), found)) {
            return false;
        }
        if (!request.getOldestFirst()) {
            Collections.reverse(found);
        }
        for (long sequence : found) {
            reader.read(source.id(), sequence, sequence, page);
            if (isDone.getAsBoolean()) {
                pass(sequence);
                return true;
            }
        }
        pass(request.getOldestFirst() ? to : from);
        return true;
    }

    private void pass(long sequence) {
        if (request.getOldestFirst()) {
            first = sequence + 1;
        } else {
            last = sequence - 1;
        }
    }

    /** Adds the sequences of the messages that have the text. Returns false if the messages have too many bytes for one step. */
    private boolean trySelect(SequenceRanges stored, List<Long> found) {
        StoredMessageDecoder scan = new StoredMessageDecoder(reader, 0, 0, message -> {
            if (matches(message)) {
                found.add(message.getSequence());
            }
        });
        for (int i = 0; i < stored.ranges() && !scan.isFull(); i++) {
            if (request.getText().isEmpty()) {
                LongStream.rangeClosed(stored.first(i), stored.last(i)).forEach(found::add);
            } else {
                reader.read(source.id(), stored.first(i), stored.last(i), scan);
            }
        }
        return !scan.isFull() || scan.messages() == stored.size();
    }

    private boolean matches(StoredMessage message) {
        return hasText.test(message.getSubject())
                || hasText.test(message.getHeaders().toStringUtf8())
                || hasText.test(message.getData().toStringUtf8());
    }
}

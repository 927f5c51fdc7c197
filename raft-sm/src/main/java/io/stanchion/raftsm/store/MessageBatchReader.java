package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.BatchQuery;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.WorkBudget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Reads one page of a direct get of several messages. It searches a read view, and may wait for the disk. Used by one thread, for one query. */
final class MessageBatchReader {
    /** As in nats-server, {@code multi_last} may match this many subjects. */
    private static final int SUBJECTS_MAX = 1_024;

    private static final int PAGE_MESSAGES_MAX = 256;
    private static final int PAGE_BYTES = 256 << 10;

    /** Larger, because only one page is certain to show all subjects at one moment. */
    private static final int MULTI_LAST_PAGE_BYTES = 1 << 20;

    /** After this time, a page of {@code multi_last} waits for no further object. */
    private static final long FETCH_NANOS_MAX = 1_000_000_000L;

    /** If a whole page is removed during each of these counts, the last count stands. */
    private static final int COUNTS_MAX = 2;

    private final long begunNanos = System.nanoTime();
    private final StreamReader reader;
    private final long id;
    private final BatchQuery query;
    private final SubjectFilter filter;
    private final WorkBudget work;
    private final boolean isMultiLast;

    // What the previous search has found. A repetition must be short, or apply could outdate each one.
    private Set<ByteString> subjects = Set.of();
    private long searchedUntil;
    private long count;
    private int counts;

    /** @param sequences ascending. With {@code multi_last}, also those before the start */
    private record Selection(List<Long> sequences, long count, long upTo) {}

    MessageBatchReader(StreamReader reader, long id, MessageQuery get, WorkBudget work) {
        this.reader = reader;
        this.id = id;
        this.work = work;
        query = get.getBatch();
        isMultiLast = query.getMultiLastCount() > 0;
        filter = isMultiLast ? SubjectFilter.of(query.getMultiLastList()) : SubjectFilter.of(get.getNextBySubject());
    }

    /** Apply may remove a selected message before it is loaded. Then the search is repeated, and only the changed messages are loaded again. */
    QueryReply read(long from) {
        if (query.getStreamId() != 0 && query.getStreamId() != id) {
            return failure(JetStreamError.NO_MESSAGE_FOUND);
        }
        long bound = upperBound();
        Map<Long, StoredMessage> loaded = new HashMap<>();
        while (true) {
            Selection selection =
                    reader.readSnapshot(id, content -> select(content, from, bound < 0 ? content.last() : bound));
            if (selection == null) {
                return failure(JetStreamError.STREAM_NOT_FOUND);
            } else if (selection.sequences.size() > SUBJECTS_MAX) {
                return failure(JetStreamError.TOO_MANY_RESULTS);
            } else if (selection.sequences.isEmpty() && query.getStreamId() == 0) {
                return failure(isMultiLast ? JetStreamError.NO_RESULTS : JetStreamError.NO_MESSAGE_FOUND);
            }
            MessageBatch.Builder page = MessageBatch.newBuilder()
                    .setStreamId(id)
                    .setSelected(selection.count)
                    .setUpToSeq(selection.upTo);
            if (tryLoad(selection.sequences, from, loaded, page)) {
                return QueryReply.newBuilder().setBatch(page).build();
            }
            loaded.clear();
            page.getMessagesList().forEach(message -> loaded.put(message.getSequence(), message));
        }
    }

    /** Negative for the end of the stream. */
    private long upperBound() {
        if (query.hasUpToTimeNanos()) {
            return reader.firstSince(id, query.getUpToTimeNanos()) - 1;
        }
        return query.getUpToSeq() > 0 ? query.getUpToSeq() : -1;
    }

    private Selection select(StreamContent content, long from, long upTo) {
        List<Long> found = new ArrayList<>();
        if (isMultiLast) {
            found.addAll(lastPerSubject(content, upTo).keySet());
            Collections.sort(found);
            return new Selection(
                    found, found.stream().filter(sequence -> sequence >= from).count(), upTo);
        }
        int wanted = (int) Math.min(query.getMaxMessages(), PAGE_MESSAGES_MAX);
        SequenceRanges ranges = content.matches(filter, Math.max(from, searchedUntil), upTo, wanted, work)
                .ranges();
        for (int i = 0; i < ranges.ranges(); i++) {
            LongStream.rangeClosed(ranges.first(i), ranges.last(i)).forEach(found::add);
        }
        if (found.isEmpty()) {
            return new Selection(found, 0, upTo);
        }
        searchedUntil = found.get(0);
        if (query.getStreamId() == 0) {
            count = counts++ < COUNTS_MAX ? content.count(filter, from, work) : Math.max(count, found.size());
        }
        return new Selection(found, count, upTo);
    }

    private Map<Long, ByteString> lastPerSubject(StreamContent content, long upTo) {
        Map<Long, ByteString> found = new HashMap<>();
        if (searchedUntil == 0) {
            found.putAll(content.lastPerSubjectUpTo(filter, upTo, SUBJECTS_MAX, work));
        } else {
            Consumer<ByteString> select = subject -> {
                if (found.size() <= SUBJECTS_MAX && filter.matches(subject)) {
                    found.putAll(content.lastPerSubjectUpTo(SubjectFilter.literal(subject), upTo, 1, work));
                }
            };
            subjects.forEach(select);
            content.forEachSubjectSince(searchedUntil + 1, work, subject -> {
                if (!subjects.contains(subject)) {
                    select.accept(subject);
                }
            });
        }
        subjects = Set.copyOf(found.values());
        searchedUntil = content.last();
        return found;
    }

    /** Returns false if the search must be repeated. Only {@code multi_last} needs all of its selection. */
    private boolean tryLoad(
            List<Long> sequences, long from, Map<Long, StoredMessage> loaded, MessageBatch.Builder page) {
        long bytesMax = Math.min(query.getMaxBytes(), isMultiLast ? MULTI_LAST_PAGE_BYTES : PAGE_BYTES);
        boolean isComplete = true;
        for (long sequence : sequences) {
            if (sequence < from || page.getBytes() >= bytesMax || page.getMessagesCount() >= query.getMaxMessages()) {
                continue;
            }
            work.checkInterrupted();
            // A page that waited for many objects would time out, so it ends early if it can.
            boolean mayEnd =
                    page.getMessagesCount() > 0 && (!isMultiLast || System.nanoTime() - begunNanos > FETCH_NANOS_MAX);
            StreamReader source = mayEnd ? reader.waiting(WaitingReader.Policy.NEVER) : reader;
            StoredMessage message;
            try {
                message = loaded.containsKey(sequence) ? loaded.get(sequence) : source.load(id, sequence);
            } catch (NotFetchedException miss) {
                if (mayEnd) {
                    break;
                }
                throw miss;
            }
            if (message == null) {
                reader.requireDeleted(id, sequence, sequence);
                isComplete = false;
            } else {
                page.addMessages(message)
                        .setBytes(page.getBytes()
                                + message.getSubject().size()
                                + message.getHeaders().size()
                                + message.getData().size());
            }
        }
        return isComplete || (!isMultiLast && page.getMessagesCount() > 0);
    }

    private static QueryReply failure(JetStreamError error) {
        return QueryReply.newBuilder().setError(error.toProto()).build();
    }
}

package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.Wildcards;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ExportPage;
import io.stanchion.proto.jetstream.ExportQuery;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.proto.jetstream.SubjectCount;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.CopyStep;
import io.stanchion.raftsm.model.ExportedConsumers;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.RemoteOrigin;
import io.stanchion.raftsm.model.ScheduleStep;
import io.stanchion.raftsm.model.SourcePositions;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.StreamSchedules;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.raftsm.model.view.ListPage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the streams of one open database, with everything that it has applied. Thread-safe; any call but {@link #lastIfCached} may wait for the disk.
 *
 * <p>A short query runs between two entries. A query whose cost depends on the size of a stream runs on a read view, while apply continues.
 * Payloads are always read while apply continues.
 */
public final class StreamReader {
    /** The subjects in one page of {@link #details}, and the listed holes. */
    private static final int DETAILS_MAX = 100_000;

    private static final int SUBJECT_BYTES_MAX = 8 << 20;
    private static final int STAGED_NAMES_MAX = 1_024;
    private static final int RANGE_MESSAGES = 1 << 20;

    /** Apply waits while this many streams of a list are described. */
    private static final int LIST_STEP = 256;

    private final MachineState state;
    private final ReentrantLock changing;

    /** Readers queue here before they take {@link #changing}. With seven busy readers, apply would otherwise wait for seven steps in each batch. */
    private final ReentrantLock turnstile;

    private final IndexTable table;
    private final RunStore messages;
    private final BooleanSupplier isInterrupted;
    private final WaitingReader.Policy fetching;

    /** @param total the subjects that match the filter, on all pages */
    public record Details(StreamInfo info, long total) {}

    /** @param changing held while the state changes, and until the messages of an entry can be read */
    StreamReader(MachineState state, ReentrantLock changing, IndexTable table, RunStore messages) {
        this(state, changing, new ReentrantLock(true), table, messages, () -> false, WaitingReader.Policy.NEVER);
    }

    private StreamReader(
            MachineState state,
            ReentrantLock changing,
            ReentrantLock turnstile,
            IndexTable table,
            RunStore messages,
            BooleanSupplier isInterrupted,
            WaitingReader.Policy fetching) {
        this.state = state;
        this.changing = changing;
        this.turnstile = turnstile;
        this.table = table;
        this.messages = messages;
        this.isInterrupted = isInterrupted;
        this.fetching = fetching;
    }

    /** A reader whose lists, details and searches for a message are {@link WorkBudget#until interrupted} by this condition. */
    public StreamReader until(BooleanSupplier condition) {
        return new StreamReader(state, changing, turnstile, table, messages, condition, fetching);
    }

    /** A reader that waits for offloaded messages. Other readers throw a {@link NotFetchedException} at once. */
    public StreamReader waiting(WaitingReader.Policy policy) {
        return new StreamReader(state, changing, turnstile, table, messages, isInterrupted, policy);
    }

    /** The streams of all accounts. */
    public List<StreamDescriptor> all() {
        return locked(
                () -> state.streams().all().stream().map(StreamReader::entryOf).toList());
    }

    /** The streams of all accounts, each with the names of the consumers that a list shows. */
    public List<Map.Entry<StreamDescriptor, List<String>>> allWithConsumers() {
        return locked(() -> state.streams().all().stream()
                .map(stream -> Map.entry(entryOf(stream), stream.consumers().listedNames()))
                .toList());
    }

    public @Nullable StreamDescriptor find(String account, String name) {
        return query(() -> state.streams().get(account, name), StreamReader::entryOf);
    }

    private static StreamDescriptor entryOf(Stream stream) {
        return new StreamDescriptor(stream.account(), stream.channel().id(), stream.config());
    }

    /** One page for a backup; null if there is no such stream. */
    public @Nullable ExportPage export(String account, String name, ExportQuery query) {
        long id = query.getStreamId();
        ExportPage.Builder page = ExportPage.newBuilder();
        return switch (query.getPartCase()) {
            case DESCRIBE ->
                query(
                        () -> lookUp(account, name, query.getDescribe()),
                        stream -> page.setStreamId(stream.channel().id())
                                .setInfo(stream.info())
                                .addAllPositions(SourcePositions.of(stream))
                                .setIsStaged(stream.load().getStaged())
                                .setLoadedUntil(stream.load().getLoadedUntil())
                                .build());
            case CONSUMERS_AFTER ->
                query(
                        () -> state.streams().byId(id),
                        stream -> page.addAllConsumers(ExportedConsumers.page(stream, query.getConsumersAfter()))
                                .build());
            case MESSAGES_FROM -> new MessagePageExporter(this, messages, fetching, query, subjectOfChannel(id)).read();
            case STAGED_AFTER ->
                page.addAllStaged(locked(() -> state.streams()
                                .staged()
                                .importedAfter(account, query.getStagedAfter(), STAGED_NAMES_MAX)))
                        .build();
            case PART_NOT_SET -> null;
        };
    }

    private @Nullable Stream lookUp(String account, String name, ExportQuery.Lookup among) {
        Stream staged = among == ExportQuery.Lookup.ACTIVE_OR_STAGED
                ? state.streams().staged().get(account, name)
                : null;
        return staged != null ? staged : state.streams().get(account, name);
    }

    public AccountUsage usage(String account) {
        return locked(() -> state.streams().usage(account));
    }

    /** Whether no other account has a stream, a channel or a session. */
    public boolean isOnlyAccount(String account, String homeAccount) {
        List<String> names = account.equals(homeAccount) ? List.of(account, QualifiedName.HOME) : List.of(account);
        return locked(() -> state.budget().hasOnlyAccounts(names));
    }

    public @Nullable StreamInfo info(String account, String name) {
        return query(() -> state.streams().get(account, name), Stream::info);
    }

    /**
     * One page of the streams of an account, ordered by name. A stream that is deleted meanwhile may still count in the total.
     *
     * @param subject only streams with a subject that overlaps this pattern; empty for all
     * @param withInternal whether the {@link InternalStreams} count
     */
    public ListPage<StreamInfo> list(String account, String subject, boolean withInternal, int offset, int limit) {
        List<String> patterns = List.of(subject.isEmpty() ? ">" : subject);
        List<StreamDescriptor> candidates = locked(() -> state.streams().candidatesFor(account, patterns).stream()
                .filter(stream -> withInternal
                        || !InternalStreams.contains(stream.config().getName()))
                .map(StreamReader::entryOf)
                .toList());
        List<StreamDescriptor> found = subject.isEmpty()
                ? candidates
                : candidates.stream().filter(overlapping(subject)).toList();
        List<StreamDescriptor> wanted = found.stream()
                .skip(Math.max(0, offset))
                .limit(Math.max(0, limit))
                .toList();
        List<StreamInfo> page = new ArrayList<>();
        for (int from = 0; from < wanted.size(); from += LIST_STEP) {
            List<StreamDescriptor> step = wanted.subList(from, Math.min(wanted.size(), from + LIST_STEP));
            page.addAll(locked(() -> step.stream()
                    .flatMap(stream -> Optional.ofNullable(state.streams().byId(stream.id())).stream())
                    .map(Stream::info)
                    .toList()));
        }
        return new ListPage<>(page, found.size());
    }

    private Predicate<StreamDescriptor> overlapping(String pattern) {
        Predicate<ByteString> overlaps = Wildcards.overlapping(ByteString.copyFromUtf8(pattern));
        WorkBudget work = WorkBudget.until(isInterrupted);
        return stream -> {
            work.checkInterrupted();
            for (String own : stream.config().getSubjectsList()) {
                if (overlaps.test(ByteString.copyFromUtf8(own))) {
                    return true;
                }
            }
            return false;
        };
    }

    /**
     * As {@link #info}, with details that are read from the index.
     *
     * @param withDeleted whether to list the first holes
     * @param subjectsFilter lists one page of the subjects that match; empty for none
     */
    public @Nullable Details details(
            String account, String name, boolean withDeleted, String subjectsFilter, int offset) {
        if (!withDeleted && subjectsFilter.isEmpty()) {
            return query(() -> state.streams().get(account, name), stream -> new Details(stream.info(), 0));
        }
        return onReadView(() -> state.streams().get(account, name), (info, content) -> {
            StreamState.Builder details = info.getState().toBuilder();
            WorkBudget work = WorkBudget.until(isInterrupted);
            if (withDeleted) {
                addHoles(content, work, details);
            }
            SubjectFilter filter = SubjectFilter.of(subjectsFilter);
            SubjectPage page = new SubjectPage(offset, () -> content.tryCountSubjects(filter, work));
            if (!subjectsFilter.isEmpty()) {
                content.forEachSubject(filter, ByteString.EMPTY, work, page::add);
            }
            page.subjects.sort(Comparator.comparing(SubjectCount::getSubject));
            details.addAllSubjects(page.subjects);
            return new Details(info.toBuilder().setState(details).build(), Math.max(page.seen, page.counted));
        });
    }

    private static final class SubjectPage {
        private final List<SubjectCount> subjects = new ArrayList<>();
        private final int offset;
        private final LongSupplier counter;
        private long seen;
        private long bytes;

        /** The total by the zones, which are asked when the page is full; 0 until then. If they do not know it, all subjects must be read. */
        private long counted;

        private SubjectPage(int offset, LongSupplier counter) {
            this.offset = offset;
            this.counter = counter;
        }

        private boolean add(ByteString subject, long messages) {
            seen++;
            if (subjects.size() >= DETAILS_MAX || bytes >= SUBJECT_BYTES_MAX) {
                counted = counted == 0 ? counter.getAsLong() : counted;
            } else if (seen > offset) {
                bytes += subject.size();
                subjects.add(SubjectCount.newBuilder()
                        .setSubject(subject.toStringUtf8())
                        .setMessages(messages)
                        .build());
            }
            return counted <= 0;
        }
    }

    private static void addHoles(StreamContent content, WorkBudget work, StreamState.Builder details) {
        long wanted = Math.min(DETAILS_MAX, content.holes());
        long next = content.first();
        while (details.getDeletedCount() < wanted) {
            work.checkInterrupted();
            FilterMatches stored =
                    content.matches(SubjectFilter.ALL, next, content.last(), RANGE_MESSAGES, WorkBudget.step());
            SequenceRanges ranges = stored.ranges();
            for (int i = 0; i <= ranges.ranges(); i++) {
                long end = i < ranges.ranges() ? ranges.first(i) : stored.scannedUntil() + 1;
                while (next < end && details.getDeletedCount() < wanted) {
                    details.addDeleted(next++);
                }
                next = i < ranges.ranges() ? ranges.last(i) + 1 : end;
            }
        }
    }

    // Messages. The results are null if there is no such message, or no such stream.

    public @Nullable StoredMessage message(long id, long sequence) {
        return find(id, (content, removed, work) -> content.contains(sequence) ? sequence : 0);
    }

    /** The last message that matches. */
    public @Nullable StoredMessage last(long id, SubjectFilter filter) {
        return find(id, (content, removed, work) -> content.lastOf(filter, work));
    }

    /**
     * As {@link #last}, but it waits neither for apply nor for the disk. The result is also null if it would have to wait, or if the subject
     * has wildcards.
     */
    public @Nullable StoredMessage lastIfCached(String account, String name, ByteString subject) {
        // The apply thread holds the lock in the middle of an entry.
        if (!SubjectFilter.isLiteral(subject) || changing.isHeldByCurrentThread() || !changing.tryLock()) {
            return null;
        }
        long id;
        long last;
        try {
            Stream stream = state.streams().get(account, name);
            if (stream == null) {
                return null;
            }
            id = stream.channel().id();
            last = stream.content().lastIfCached(subject);
        } finally {
            changing.unlock();
        }
        List<StoredMessage> found = new ArrayList<>(1);
        if (last != 0) {
            messages.readIfCached(id, last, collector(found, () -> subject));
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** The first message from this sequence on that matches. */
    public @Nullable StoredMessage next(long id, SubjectFilter filter, long from) {
        return find(id, (content, removed, work) -> {
            FilterMatches found = content.matches(
                    filter, from < 0 ? Long.MAX_VALUE : Math.max(from, removed), content.last(), 1, work);
            if (found.ranges().ranges() > 0) {
                return found.ranges().first(0);
            }
            return found.scannedUntil() < content.last() ? WorkBudget.UNFINISHED : 0;
        });
    }

    /** One page of a query with a batch, from this sequence on, or an error. */
    public QueryReply batch(long id, MessageQuery query, long from) {
        return new MessageBatchReader(this, id, query, WorkBudget.until(isInterrupted)).read(from);
    }

    /** The first sequence with this timestamp or a later one; after the last sequence if there is none, and 0 without the stream. */
    public long firstSince(long id, long timestampNanos) {
        return Objects.requireNonNullElse(read(id, content -> content.firstSince(timestampNanos)), 0L);
    }

    /**
     * The sequences of up to {@code count} stored messages, in ascending order; none without the stream.
     *
     * @param from 0 for the newest messages
     */
    public List<Long> sequences(long id, long from, int count) {
        return Objects.requireNonNullElse(
                readSnapshot(
                        id, content -> sequences(content, from == 0 ? firstOfNewest(content, count) : from, count)),
                List.of());
    }

    private static List<Long> sequences(StreamContent content, long from, int count) {
        List<Long> found = new ArrayList<>();
        for (long next = from; found.size() < count && next <= content.last(); ) {
            FilterMatches stored = content.matches(
                    SubjectFilter.ALL, next, content.last(), count - found.size(), WorkBudget.unlimited());
            for (int i = 0; i < stored.ranges().ranges(); i++) {
                LongStream.rangeClosed(stored.ranges().first(i), stored.ranges().last(i))
                        .forEach(found::add);
            }
            next = stored.scannedUntil() + 1;
        }
        return found;
    }

    /** A binary search, because holes can have any length. */
    private static long firstOfNewest(StreamContent content, int count) {
        long low = content.first();
        long high = content.last();
        while (low < high) {
            long middle = high - (high - low) / 2;
            if (sequences(content, middle, count).size() == count) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Gives the sequence of a stored message, 0, or {@link WorkBudget#UNFINISHED}. */
    @FunctionalInterface
    private interface Search {
        /** @param removed the previous result, or 0. A forward search continues there, or apply could outdate each repetition */
        long in(StreamContent content, long removed, WorkBudget work);
    }

    /** Apply may remove the message before its payload is read. Then the search is repeated, and must have another result. */
    private @Nullable StoredMessage find(long id, Search search) {
        long missing = 0;
        while (true) {
            long removed = missing;
            Long sequence = read(id, content -> search.in(content, removed, WorkBudget.step()));
            if (sequence != null && sequence == WorkBudget.UNFINISHED) {
                sequence = readSnapshot(id, content -> search.in(content, removed, WorkBudget.until(isInterrupted)));
            }
            if (sequence == null || sequence == 0) {
                return null;
            } else if (sequence == missing) {
                throw lost(id, sequence);
            }
            StoredMessage message = load(id, sequence);
            if (message != null) {
                return message;
            }
            missing = sequence;
        }
    }

    /**
     * Checks messages that an earlier read of the store has not found.
     *
     * @throws CorruptMessageException if the stream still has one of them
     */
    public void requireDeleted(long id, long first, long last) {
        FilterMatches stored =
                read(id, content -> content.matches(SubjectFilter.ALL, first, last, 1, WorkBudget.step()));
        if (stored != null && stored.ranges().ranges() > 0) {
            throw lost(id, stored.ranges().first(0));
        }
    }

    private static CorruptMessageException lost(long id, long sequence) {
        return new CorruptMessageException("message " + sequence + " of channel " + id + " is missing");
    }

    private ByteString subjectOfChannel(long id) {
        return Objects.requireNonNullElse(
                query(() -> state.streams().byId(id), stream -> stream.channel().subject()), ByteString.EMPTY);
    }

    @Nullable
    StoredMessage load(long id, long wanted) {
        List<StoredMessage> found = new ArrayList<>(1);
        new WaitingReader(messages, fetching).read(id, wanted, wanted, collector(found, () -> subjectOfChannel(id)));
        return found.isEmpty() ? null : found.get(0);
    }

    private static MessageReader.Sink collector(List<StoredMessage> found, Supplier<ByteString> defaultSubject) {
        return (sequence, timestampNanos, record) -> {
            StreamRecordCursor.Fields fields = StreamRecordCursor.parse(record);
            found.add(StoredMessage.newBuilder()
                    .setSequence(sequence)
                    .setTimeNanos(timestampNanos)
                    .setSubject(fields.subject().isEmpty() ? defaultSubject.get() : fields.subject())
                    .setHeaders(fields.headers())
                    .setData(fields.data())
                    .build());
        };
    }

    /** What a stream should copy next from its mirror or its sources; null if there is nothing. */
    public @Nullable CopyStep nextCopy(long id) {
        return locked(() -> Optional.ofNullable(state.streams().byId(id))
                        .map(stream -> stream.origins().nextStep()))
                .orElse(null);
    }

    /** The schedules of a stream that are due by the time of the log; null if there is nothing to do. */
    public @Nullable ScheduleStep nextSchedules(long id) {
        return locked(() -> Optional.ofNullable(state.streams().byId(id))
                        .map(stream -> new StreamSchedules(stream).nextStep(state.clockNanos())))
                .orElse(null);
    }

    /** The origins of a stream that are read through consumers; none without the stream. */
    public List<RemoteOrigin> remoteOrigins(long id) {
        return Objects.requireNonNullElse(
                query(() -> state.streams().byId(id), stream -> stream.origins().remote()), List.of());
    }

    // Queries of the caller. The results are null if there is no such stream.

    /** Runs a query between two entries. It blocks apply, so its {@link WorkBudget} must be bounded. */
    public <T> @Nullable T read(long id, Function<StreamContent, T> query) {
        return query(() -> state.streams().byId(id), stream -> query.apply(stream.content()));
    }

    /** Runs a query of any length on a read view. */
    public <T> @Nullable T readSnapshot(long id, Function<StreamContent, T> query) {
        return onReadView(() -> state.streams().byId(id), (info, content) -> query.apply(content));
    }

    private <T> @Nullable T onReadView(
            Supplier<@Nullable Stream> lookup, BiFunction<StreamInfo, StreamContent, T> query) {
        record Opened(IndexTable.ReadView view, StreamInfo info, StreamContent content) {}
        Opened opened = query(lookup, stream -> {
            IndexTable.ReadView view = table.readView();
            return new Opened(view, stream.info(), stream.content().readView(view.rows()));
        });
        if (opened == null) {
            return null;
        }
        try {
            return query.apply(opened.info(), opened.content());
        } finally {
            opened.view().close();
        }
    }

    private <T> @Nullable T query(Supplier<@Nullable Stream> lookup, Function<Stream, T> query) {
        return locked(() -> Optional.ofNullable(lookup.get()).map(query)).orElse(null);
    }

    private <T> T locked(Supplier<T> query) {
        if (changing.isHeldByCurrentThread()) {
            return excludingApply(query); // the reader in the turnstile may wait for this thread
        }
        turnstile.lock();
        try {
            return excludingApply(query);
        } finally {
            turnstile.unlock();
        }
    }

    private <T> T excludingApply(Supplier<T> query) {
        changing.lock();
        try {
            T result = query.get();
            state.changeLog().index().commit(); // the query may have filled the cache
            return result;
        } finally {
            changing.unlock();
        }
    }
}

package io.stanchion.raftsm.model;

import io.stanchion.proto.stream.ContentRow;
import io.stanchion.proto.stream.TimersRow;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexRow;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import io.stanchion.raftsm.model.row.IndexSpace;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The TTLs and schedules of the messages of one stream. They are rows of its index, so their number takes no heap, and a purge drops them with
 * the messages. Owned by the owner of the index.
 *
 * <p>The times in the fields are lower bounds. So removing a message needs no search for the next deadline.
 */
final class MessageTimers {
    static final long NONE = Long.MAX_VALUE;

    // The kinds of rows: by sequence, by time and sequence (two queues), and by the ID of a subject.
    private static final char TIMER = 't';
    private static final char EXPIRY = 'e';
    private static final char DUE = 'd';
    private static final char SCHEDULE_OF_SUBJECT = 'c';

    private static final int PAGE_ROWS = 32;

    private final StreamRowCache index;
    private final IndexSpace space;

    /** The number of {@link Timer} rows. */
    private long messages;

    // As in TimersRow
    long expiryNanos = NONE;
    long dueNanos = NONE;
    long agingFrom;
    long agingSinceNanos;
    private long adjustFrom;

    /** What the headers of one message have asked for. */
    static final class Timer extends IndexRow {
        final long sequence;

        /** 0 without a TTL; {@link #NONE} if the message is exempt from {@code max_age}. */
        long expiryNanos;

        /** 0 unless the message has a TTL that ends. */
        private long ttlNanos;

        final boolean isMarker;

        /** 0 unless the message is a schedule that has not ended. */
        long dueNanos;

        /** Until the leader has computed the first time of a schedule, the schedule is due at the time of its message. */
        boolean isPlanned;

        /** When {@link #dueNanos} was set. */
        private long plannedNanos;

        private Timer(IndexSpace space, IndexKey key, long sequence, long expiryNanos, boolean isMarker) {
            super(space, key);
            this.sequence = sequence;
            this.expiryNanos = expiryNanos;
            this.isMarker = isMarker;
        }

        private Timer(IndexSpace space, IndexKey key, IndexRowReader value) {
            this(space, key, value.number(), value.number(), value.number() != 0);
            dueNanos = value.number();
            isPlanned = value.number() != 0;
            plannedNanos = value.number();
            ttlNanos = value.number();
        }

        /** When the TTL ends according to the present age of the message. */
        long endOfTtl(StreamContent content, RunManifest run) {
            return Math.max(1, content.agingSinceNanos(sequence, run.timestampNanos())) + ttlNanos;
        }

        @Override
        protected void encode(IndexRowWriter value) {
            value.number(sequence).number(expiryNanos).number(isMarker ? 1 : 0);
            value.number(dueNanos)
                    .number(isPlanned ? 1 : 0)
                    .number(plannedNanos)
                    .number(ttlNanos);
        }

        @Override
        protected int heapBytes() {
            return 6 * Long.BYTES;
        }
    }

    /** A row of a secondary index of the timers. */
    static final class Reference extends IndexRow {
        /** A time, or the ID of a subject. */
        final long position;

        final long sequence;

        private Reference(IndexSpace space, IndexKey key, long position, long sequence) {
            super(space, key);
            this.position = position;
            this.sequence = sequence;
        }

        private Reference(IndexSpace space, IndexKey key, IndexRowReader value) {
            this(space, key, value.number(), value.number());
        }

        @Override
        protected void encode(IndexRowWriter value) {
            value.number(position).number(sequence);
        }

        @Override
        protected int heapBytes() {
            return 2 * Long.BYTES;
        }
    }

    MessageTimers(StreamRowCache index, IndexSpace space, TimersRow stored) {
        this.index = index;
        this.space = space;
        messages = stored.getMessages();
        if (messages > 0) {
            expiryNanos = stored.getExpiryNanos();
            dueNanos = stored.getDueNanos();
            agingFrom = stored.getAgingFrom();
            adjustFrom = stored.getAdjustFrom();
            agingSinceNanos = stored.getAgingSinceNanos();
        }
    }

    ContentRow.Builder addTo(ContentRow.Builder row) {
        return isEmpty()
                ? row
                : row.setTimers(TimersRow.newBuilder()
                        .setMessages(messages)
                        .setExpiryNanos(expiryNanos)
                        .setDueNanos(dueNanos)
                        .setAdjustFrom(adjustFrom)
                        .setAgingFrom(agingFrom)
                        .setAgingSinceNanos(agingSinceNanos));
    }

    boolean isEmpty() {
        return messages == 0;
    }

    @Nullable
    Timer of(long sequence) {
        return isEmpty() ? null : index.get(space, IndexKey.of(space, TIMER, sequence), Timer::new);
    }

    /** A subject has at most one schedule. */
    @Nullable
    Timer scheduleOf(SubjectRow subject) {
        Reference found = isEmpty() ? null : index.get(space, keyOf(subject), Reference::new);
        return found == null ? null : of(found.sequence);
    }

    /** The first TTLs to end. */
    List<Reference> firstExpiries(int max) {
        return scan(EXPIRY, expiryNanos, max);
    }

    /** The first schedules to become due. */
    List<Reference> firstSchedules(int max) {
        return scan(DUE, dueNanos, max);
    }

    private List<Reference> scan(char queue, long fromNanos, int max) {
        IndexKey end = IndexKey.of(space, queue).prefixEnd();
        return index.scan(space, IndexKey.of(space, queue, fromNanos), end, Order.ASCENDING, max, Reference::new);
    }

    /** @param endNanos see {@link Timer#expiryNanos} */
    Timer add(long sequence, long storedNanos, long endNanos, boolean isMarker) {
        Timer timer = new Timer(space, IndexKey.of(space, TIMER, sequence), sequence, endNanos, isMarker);
        timer.ttlNanos = endNanos == 0 || endNanos == NONE ? 0 : endNanos - storedNanos;
        index.add(timer);
        messages++;
        enqueue(EXPIRY, endNanos, sequence);
        expiryNanos = endNanos == 0 ? expiryNanos : Math.min(expiryNanos, endNanos);
        return timer;
    }

    /** The subject must have no schedule. */
    void beginSchedule(Timer timer, SubjectRow subject, long storedNanos) {
        index.add(new Reference(space, keyOf(subject), subject.id, timer.sequence));
        timer.plannedNanos = storedNanos;
        setDue(timer, storedNanos);
    }

    void reschedule(Timer schedule, long nextNanos, long nowNanos) {
        if (nextNanos > schedule.dueNanos) {
            schedule.isPlanned = true;
            schedule.plannedNanos = nowNanos;
            setDue(schedule, nextNanos);
        }
    }

    /** The message stays. */
    void endSchedule(Timer schedule, SubjectRow subject) {
        removeReference(keyOf(subject));
        setDue(schedule, 0);
    }

    private void setDue(Timer timer, long nanos) {
        dequeue(DUE, timer.dueNanos, timer.sequence);
        enqueue(DUE, nanos, timer.sequence);
        timer.dueNanos = nanos;
        index.changed(timer);
        dueNanos = nanos == 0 ? dueNanos : Math.min(dueNanos, nanos);
    }

    void setExpiry(Timer timer, long nanos) {
        if (nanos != timer.expiryNanos) {
            dequeue(EXPIRY, timer.expiryNanos, timer.sequence);
            enqueue(EXPIRY, nanos, timer.sequence);
            timer.expiryNanos = nanos;
            index.changed(timer);
            expiryNanos = Math.min(expiryNanos, nanos);
        }
    }

    /** The log's clock was set back. There may be millions of timers, so the next ticks {@link #adjust} them. */
    void beginAdjusting() {
        adjustFrom = 1;
    }

    boolean isAdjusting() {
        return adjustFrom != 0;
    }

    /**
     * Brings timers back from the future, as far as the work allows. A schedule is planned again only if it would miss a whole period, so an hourly
     * schedule does not fire twice after a step of one minute.
     */
    void adjust(StreamContent content, long nowNanos, WorkBudget work) {
        IndexKey end = IndexKey.of(space, TIMER).prefixEnd();
        while (isAdjusting() && work.isLeft()) {
            List<Timer> page = index.scan(
                    space, IndexKey.of(space, TIMER, adjustFrom), end, Order.ASCENDING, PAGE_ROWS, Timer::new);
            work.spend(WorkBudget.ROW * (1 + 4L * page.size()));
            for (Timer scanned : page) {
                Timer timer = Objects.requireNonNull(of(scanned.sequence));
                if (timer.ttlNanos != 0) {
                    setExpiry(timer, timer.endOfTtl(content, content.runOf(timer.sequence)));
                }
                if (timer.dueNanos > nowNanos && timer.plannedNanos - nowNanos > timer.dueNanos - timer.plannedNanos) {
                    timer.isPlanned = false;
                    timer.plannedNanos = nowNanos;
                    setDue(timer, nowNanos);
                }
            }
            adjustFrom = page.size() < PAGE_ROWS ? 0 : page.get(PAGE_ROWS - 1).sequence + 1;
        }
    }

    /** A message of the stream was removed. */
    void onRemoved(long sequence, SubjectRow subject, WorkBudget work) {
        work.spend(WorkBudget.ROW);
        Timer timer = of(sequence);
        if (timer == null) {
            return;
        }
        if (timer.dueNanos != 0) {
            work.spend(2L * WorkBudget.ROW);
            endSchedule(timer, subject);
        }
        work.spend(WorkBudget.ROW);
        dequeue(EXPIRY, timer.expiryNanos, sequence);
        index.remove(timer);
        if (--messages == 0) {
            expiryNanos = NONE;
            dueNanos = NONE;
            adjustFrom = 0;
            agingFrom = 0;
            agingSinceNanos = 0;
        }
    }

    private void enqueue(char queue, long nanos, long sequence) {
        if (nanos != 0 && nanos != NONE) {
            index.add(new Reference(space, IndexKey.of(space, queue, nanos, sequence), nanos, sequence));
        }
    }

    private void dequeue(char queue, long nanos, long sequence) {
        if (nanos != 0 && nanos != NONE) {
            removeReference(IndexKey.of(space, queue, nanos, sequence));
        }
    }

    private void removeReference(IndexKey key) {
        index.remove(Objects.requireNonNull(index.get(space, key, Reference::new)));
    }

    private IndexKey keyOf(SubjectRow subject) {
        return IndexKey.of(space, SCHEDULE_OF_SUBJECT, subject.id);
    }
}

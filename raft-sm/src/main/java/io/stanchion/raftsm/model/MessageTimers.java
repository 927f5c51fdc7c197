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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The TTLs and schedules of the messages of one stream. They are rows of its index, so their number takes no heap, and a purge drops them with
 * the messages. Owned by the owner of the index.
 *
 * <p>A row has the timers of {@value #PAGE_SEQUENCES} consecutive sequences. Two queues list these pages by time, once for each distinct time in a
 * page. So messages that were published together, and are due together, share their rows.
 *
 * <p>The times in the fields are lower bounds. So removing a message needs no search for the next deadline.
 */
final class MessageTimers {
    static final long NONE = Long.MAX_VALUE;

    // The kinds of rows: the pages by sequence, and the two queues by time and sequence.
    private static final char PAGE = 't';
    private static final char EXPIRY = 'e';
    private static final char DUE = 'd';

    private static final int PAGE_SEQUENCES = 16;

    private final StreamRowCache index;
    private final IndexSpace space;

    /** The number of timers. */
    private long messages;

    // As in TimersRow
    long expiryNanos = NONE;
    long dueNanos = NONE;
    long agingFrom;
    long agingSinceNanos;
    private long adjustFrom;

    /** What the headers of one message have asked for. As a part of an {@link IndexRow}, it must not be kept. */
    static final class Timer {
        private static final int HEAP_BYTES = 72;

        private final Page page;
        final long sequence;

        /** The first sequence of the run of the message. Saves a backward seek. */
        final long run;

        /** 0 without a TTL; {@link #NONE} if the message is exempt from {@code max_age}. */
        long expiryNanos;

        /** 0 unless the message has a TTL that ends. */
        private long ttlNanos;

        final boolean isMarker;

        /** 0 unless the message is a schedule that has not ended. */
        long dueNanos;

        /** Until the first time of a schedule is known, the schedule is due at the time of its message. */
        boolean isPlanned;

        /** When {@link #dueNanos} was set. */
        private long plannedNanos;

        private Timer(Page page, long sequence, long run, boolean isMarker) {
            this.page = page;
            this.sequence = sequence;
            this.run = run;
            this.isMarker = isMarker;
        }

        private Timer(Page page, IndexRowReader value) {
            this.page = page;
            sequence = page.first + value.number();
            run = sequence - value.number();
            expiryNanos = value.number();
            isMarker = value.number() != 0;
            dueNanos = value.number();
            isPlanned = value.number() != 0;
            plannedNanos = value.number();
            ttlNanos = value.number();
        }

        /** When the TTL ends according to the present age of the message. */
        long endOfTtl(StreamContent content, RunManifest manifest) {
            return Math.max(1, content.agingSinceNanos(sequence, manifest.timestampNanos())) + ttlNanos;
        }

        private long nanosIn(char queue) {
            return queue == EXPIRY ? expiryNanos : dueNanos;
        }

        private void encode(IndexRowWriter value) {
            value.number(sequence - page.first).number(sequence - run);
            value.number(expiryNanos).number(isMarker ? 1 : 0);
            value.number(dueNanos).number(isPlanned ? 1 : 0);
            value.number(plannedNanos).number(ttlNanos);
        }
    }

    /** Never empty. */
    private static final class Page extends IndexRow {
        private final long first;
        private final @Nullable Timer[] timers = new Timer[PAGE_SEQUENCES];
        private int size;

        private Page(IndexSpace space, IndexKey key, long first) {
            super(space, key);
            this.first = first;
        }

        private Page(IndexSpace space, IndexKey key, IndexRowReader value) {
            this(space, key, value.number());
            while (value.hasMore()) {
                add(new Timer(this, value));
            }
        }

        private void add(Timer timer) {
            timers[offsetOf(timer.sequence)] = timer;
            size++;
        }

        /** Whether another timer needs the same row of a queue. */
        private boolean sharesTime(Timer timer, char queue) {
            for (Timer other : timers) {
                if (other != null && other != timer && other.nanosIn(queue) == timer.nanosIn(queue)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        protected void encode(IndexRowWriter value) {
            value.number(first);
            for (Timer timer : timers) {
                if (timer != null) {
                    timer.encode(value);
                }
            }
        }

        @Override
        protected int heapBytes() {
            return 96 + Timer.HEAP_BYTES * size;
        }
    }

    /** A row of a queue: the page that begins at this sequence has timers for this time. */
    static final class Deadline extends IndexRow {
        final long nanos;
        private final long page;

        private Deadline(IndexSpace space, IndexKey key, long nanos, long page) {
            super(space, key);
            this.nanos = nanos;
            this.page = page;
        }

        private Deadline(IndexSpace space, IndexKey key, IndexRowReader value) {
            this(space, key, value.number(), value.number());
        }

        @Override
        protected void encode(IndexRowWriter value) {
            value.number(nanos).number(page);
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
        Page page = pageOf(sequence);
        return page == null ? null : page.timers[offsetOf(sequence)];
    }

    private @Nullable Page pageOf(long sequence) {
        return isEmpty() ? null : index.get(space, keyOf(sequence), Page::new);
    }

    private IndexKey keyOf(long sequence) {
        return IndexKey.of(space, PAGE, sequence - offsetOf(sequence));
    }

    private static int offsetOf(long sequence) {
        return (int) sequence & (PAGE_SEQUENCES - 1);
    }

    /** A subject has at most one schedule. */
    @Nullable
    Timer scheduleOf(SubjectRow subject) {
        return subject.schedule == 0 ? null : of(subject.schedule);
    }

    /** The first TTLs to end. */
    List<Deadline> firstExpiries(int max) {
        return scan(EXPIRY, expiryNanos, max);
    }

    /** The first schedules to become due. */
    List<Deadline> firstSchedules(int max) {
        return scan(DUE, dueNanos, max);
    }

    private List<Deadline> scan(char queue, long fromNanos, int max) {
        IndexKey end = IndexKey.of(space, queue).prefixEnd();
        return index.scan(space, IndexKey.of(space, queue, fromNanos), end, Order.ASCENDING, max, Deadline::new);
    }

    /** The first timer that is left of a result of {@link #firstExpiries}; null if there is none. */
    @Nullable
    Timer expiringAt(Deadline deadline) {
        Page page = pageOf(deadline.page);
        if (page != null) {
            for (Timer timer : page.timers) {
                if (timer != null && timer.expiryNanos == deadline.nanos) {
                    return timer;
                }
            }
        }
        return null;
    }

    /** The timers of a result of {@link #firstSchedules}. */
    List<Timer> dueAt(Deadline deadline) {
        List<Timer> due = new ArrayList<>();
        for (Timer timer : Objects.requireNonNull(pageOf(deadline.page)).timers) {
            if (timer != null && timer.dueNanos == deadline.nanos) {
                due.add(timer);
            }
        }
        return due;
    }

    /** @param endNanos see {@link Timer#expiryNanos} */
    Timer add(long sequence, long run, long storedNanos, long endNanos, boolean isMarker) {
        Page page = offsetOf(sequence) == 0 ? null : pageOf(sequence);
        if (page == null) {
            page = new Page(space, keyOf(sequence), sequence - offsetOf(sequence));
            index.add(page);
        }
        Timer timer = new Timer(page, sequence, run, isMarker);
        timer.expiryNanos = endNanos;
        timer.ttlNanos = endNanos == 0 || endNanos == NONE ? 0 : endNanos - storedNanos;
        page.add(timer);
        index.changed(page);
        messages++;
        enqueue(timer, EXPIRY);
        expiryNanos = endNanos == 0 ? expiryNanos : Math.min(expiryNanos, endNanos);
        return timer;
    }

    /**
     * The subject must have no schedule.
     *
     * @param firstNanos when the schedule fires first; unless that is after {@code storedNanos}, the leader evaluates the schedule at once
     */
    void beginSchedule(Timer timer, SubjectRow subject, long storedNanos, long firstNanos) {
        subject.schedule = timer.sequence;
        index.changed(subject);
        timer.isPlanned = firstNanos > storedNanos;
        timer.plannedNanos = storedNanos;
        setDue(timer, Math.max(storedNanos, firstNanos));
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
        subject.schedule = 0;
        index.changed(subject);
        setDue(schedule, 0);
    }

    private void setDue(Timer timer, long nanos) {
        dequeue(timer, DUE);
        timer.dueNanos = nanos;
        enqueue(timer, DUE);
        index.changed(timer.page);
        dueNanos = nanos == 0 ? dueNanos : Math.min(dueNanos, nanos);
    }

    void setExpiry(Timer timer, long nanos) {
        if (nanos != timer.expiryNanos) {
            dequeue(timer, EXPIRY);
            timer.expiryNanos = nanos;
            enqueue(timer, EXPIRY);
            index.changed(timer.page);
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
        IndexKey end = IndexKey.of(space, PAGE).prefixEnd();
        while (isAdjusting() && work.isLeft()) {
            work.spend(WorkBudget.ROW);
            Page page = index.first(space, keyOf(adjustFrom), end, Order.ASCENDING, Page::new);
            if (page == null) {
                adjustFrom = 0;
                return;
            }
            work.spend(4L * WorkBudget.ROW * page.size);
            for (Timer timer : page.timers) {
                if (timer != null) {
                    adjust(timer, content, nowNanos);
                }
            }
            adjustFrom = page.first + PAGE_SEQUENCES;
        }
    }

    private void adjust(Timer timer, StreamContent content, long nowNanos) {
        if (timer.ttlNanos != 0) {
            setExpiry(timer, timer.endOfTtl(content, content.run(timer.run)));
        }
        if (timer.dueNanos > nowNanos && timer.plannedNanos - nowNanos > timer.dueNanos - timer.plannedNanos) {
            timer.isPlanned = false;
            timer.plannedNanos = nowNanos;
            setDue(timer, nowNanos);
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
            work.spend(WorkBudget.ROW);
            endSchedule(timer, subject);
        }
        if (dequeue(timer, EXPIRY)) {
            work.spend(WorkBudget.ROW);
        }
        timer.page.timers[offsetOf(sequence)] = null;
        if (--timer.page.size == 0) {
            index.remove(timer.page);
        } else {
            index.changed(timer.page);
        }
        if (--messages == 0) {
            expiryNanos = NONE;
            dueNanos = NONE;
            adjustFrom = 0;
            agingFrom = 0;
            agingSinceNanos = 0;
        }
    }

    private void enqueue(Timer timer, char queue) {
        Deadline own = ownDeadline(timer, queue);
        if (own != null) {
            index.addImmutable(own);
        }
    }

    /** Returns whether that has deleted a row. */
    private boolean dequeue(Timer timer, char queue) {
        Deadline own = ownDeadline(timer, queue);
        if (own != null) {
            index.removeImmutable(own);
        }
        return own != null;
    }

    /** The row that a queue has for this timer alone; null if there is none. */
    private @Nullable Deadline ownDeadline(Timer timer, char queue) {
        long nanos = timer.nanosIn(queue);
        Page page = timer.page;
        return nanos == 0 || nanos == NONE || page.sharesTime(timer, queue)
                ? null
                : new Deadline(space, IndexKey.of(space, queue, nanos, page.first), nanos, page.first);
    }
}

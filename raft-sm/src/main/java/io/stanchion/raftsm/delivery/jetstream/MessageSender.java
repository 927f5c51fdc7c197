package io.stanchion.raftsm.delivery.jetstream;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamProgress;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.delivery.PrefetchBuffer;
import io.stanchion.raftsm.delivery.PullMember;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the next messages of a JetStream member, and sends them to its clients: about one page in each turn, redeliveries first. It reads
 * only what is in memory. Owned by the leader's thread.
 */
final class MessageSender implements JetStreamSink.RecordVisitor {
    private static final int TURN_BYTES = 128 * 1024;
    private static final int TURN_READS_MAX = 64;

    /** One read covers at most this many sequences, and one load from the disk this many times more. */
    private static final int READ_SEQUENCES_MAX = 1_024;

    private static final int READS_PER_LOAD = 16;

    /** A read ends at a longer gap between two matches. Loading the messages in between would cost more than another load. */
    private static final int READ_GAP_MAX = 128;

    private static final int PREFETCHED_BYTES_MAX = 4 * 1024;

    /** A delivery after such a pause is reported at once. Its worker probably has long jobs, for which a repeat after a crash costs most. */
    private static final long QUIET_NANOS = 250_000_000L;

    private final PullMember member;
    private final JetStreamSink sink;
    private final Parts parts;
    private final OutgoingMessage message;
    private final RoutedDeliveries routed;

    /** Null without order per key. With it, all messages are pending before they are sent, and take the path of redeliveries. */
    private final @Nullable KeyOrder order;

    private ConsumerConfig config;

    /** Copies of dead letters for other consumers. They are passed like deleted messages. */
    private SequenceRanges skipped = SequenceRanges.EMPTY;

    /** How many of the next messages an earlier leader may have delivered. */
    private long maybeDelivered;

    /** With cumulative acks, the ack of a newer message would settle a delivery that was lost with its leader. So those in doubt come first. */
    private boolean mustRepeatInDoubt;

    private long deliveredNanos;

    /** Whether the last turn ended with a load. The next read happens in any case, so that a small cache cannot stop the consumer. */
    private boolean isLoaded;

    private int averageBytes = TURN_BYTES / 16;

    // The state of one turn.
    private long nowNanos;
    private int bytesLeft;
    private boolean isStopped;

    // The state of one read.
    private SequenceSpan wanted = SequenceSpan.of(0, 0);
    private @Nullable Range due;
    private final PendingMessages redelivered = new PendingMessages();
    private long lastRead;
    private long lastDone;
    private int deliveries;
    private long following;

    /** The sequences with new matches that one read has passed without sending them. */
    private List<Range> passed = List.of();

    /** The collaborators of one member. */
    record Parts(
            MatchCursor cursor,
            ConsumerSequences sequences,
            FirstDeliverySequences firstDeliveries,
            Redeliveries redeliveries,
            Acknowledgements acks,
            Receivers receivers,
            DeliveryPacer pacer) {}

    MessageSender(
            PullMember member,
            JetStreamMemberState state,
            JetStreamSink sink,
            Parts parts,
            @Nullable KeyOrder order,
            boolean isCreated) {
        this.order = order;
        this.member = member;
        this.sink = sink;
        this.parts = parts;
        config = state.config();
        message = new OutgoingMessage(state);
        routed = new RoutedDeliveries(member);
        mustRepeatInDoubt = !isCreated && config.getAckPolicy() == ConsumerConfig.AckPolicy.ACK_ALL;
        skip(state);
        JetStreamProgress reported = state.record().getProgress();
        deliveredNanos = reported.getDeliveredNanos();
        if (member.isShared()) {
            maybeDelivered = Integer.MAX_VALUE; // the reserved sequence of the consumer is the only bound
        } else if (!isCreated && hasAcks() && order == null) {
            maybeDelivered = Math.max(
                    reported.getMaybeDelivered(), reported.getReservedConsumerSeq() - reported.getConsumerSeq());
            member.markMaybeDeliveredUntil(maybeDelivered > 0 ? maybeDeliveredUntil(state) : 0);
        }
    }

    /** A leader without a reservation has delivered nothing after its report, so the bound from its predecessor still holds. */
    private static long maybeDeliveredUntil(JetStreamMemberState state) {
        JetStreamProgress reported = state.record().getProgress();
        return reported.getMaybeDeliveredUntil() > 0 && reported.getReservedConsumerSeq() <= reported.getConsumerSeq()
                ? Math.min(reported.getMaybeDeliveredUntil(), state.deliverableUntil())
                : state.deliverableUntil();
    }

    void configure(ConsumerConfig changed) {
        config = changed;
    }

    void skip(JetStreamMemberState state) {
        skipped = SequenceRanges.fromPairs(state.record().getResentToOthersList());
    }

    boolean hasAcks() {
        return config.getAckPolicy() != ConsumerConfig.AckPolicy.ACK_NONE;
    }

    RoutedDeliveries routed() {
        return routed;
    }

    long deliveredNanos() {
        return deliveredNanos;
    }

    long maybeDelivered() {
        return member.position() < member.maybeDeliveredUntil() ? maybeDelivered : 0;
    }

    /** How many new messages {@code max_ack_pending} and the memory allow. */
    long window() {
        if (!hasAcks()) {
            return Integer.MAX_VALUE;
        } else if (!member.rangeLimits().checkRoomForDelivery()) {
            return 0;
        }
        return config.getMaxAckPending() > 0
                ? Math.max(0, config.getMaxAckPending() - member.pending().size())
                : Integer.MAX_VALUE;
    }

    /** The next messages to redeliver. A part of a range may need memory, which it gets anyway if no delivery is outstanding. */
    @Nullable
    Range nextDue() {
        Range first = order == null ? parts.redeliveries.firstDue() : order.nextCommitted();
        if (first != null && order == null && isOneAtATime()) {
            first = first.first() == member.pending().first() ? first.part(first.first(), first.first()) : null;
        }
        return first == null
                        || (first.size() == 1 && !isOneAtATime())
                        || member.rangeLimits().maySplit()
                        || parts.redeliveries.nextDeadline() == Long.MAX_VALUE
                ? first
                : null;
    }

    /** Several messages are pending in spite of a window of one if acks were lost with a prefetch buffer. Each waits for the ones before it. */
    private boolean isOneAtATime() {
        return config.getMaxAckPending() == 1 && parts.receivers instanceof PushBinding && !member.isShared();
    }

    /** Whether a new message is known, and may be delivered. */
    boolean hasNew() {
        return order == null && parts.cursor.window().matches().first() <= lastDeliverable() && window() > 0;
    }

    /** The matches that were never delivered. */
    long undelivered() {
        return parts.cursor.window().count() + (order == null ? 0 : order.waiting());
    }

    private long lastDeliverable() {
        return member.lastDeliverable(parts.cursor.window().matches().first());
    }

    void takeTurn(long turnNanos) {
        nowNanos = turnNanos;
        bytesLeft = TURN_BYTES;
        long available = order != null
                ? order.granted()
                : Math.min(parts.cursor.window().count(), window())
                        + (nextDue() == null ? 0 : member.pending().size());
        isStopped = !parts.receivers.begin(Math.min(available, parts.receivers.demand()), nowNanos);
        if (mustRepeatInDoubt && !isStopped && available > 0) {
            mustRepeatInDoubt = false;
            parts.redeliveries.repeat(Range::hasIgnoredAck);
        }
        long deliveredBefore = deliveredNanos;
        for (int i = 0; i < TURN_READS_MAX && !isStopped && allowance() > 0; i++) {
            due = nextDue();
            if (due != null && parts.redeliveries.isUnverified(due)) {
                break;
            } else if (due != null) {
                redeliver(due);
            } else if (hasNew()) {
                deliverNew();
            } else {
                break;
            }
        }
        if (deliveredNanos - deliveredBefore >= QUIET_NANOS && hasAcks() && order == null) {
            member.markPrompt();
        }
        if (skipped.ranges() > 0 && member.pending().settle(skipped, member.rangeLimits()::maySplit) > 0) {
            member.markChanged();
        }
        message.clear();
    }

    /** About how many more messages this turn can send. */
    private long allowance() {
        long byBytes = bytesLeft <= 0 ? 0 : bytesLeft / averageBytes + 1;
        return Math.min(byBytes, Math.min(parts.receivers.demand(), parts.sequences.available()));
    }

    private void redeliver(Range range) {
        long last = Math.min(range.last(), member.letters().lastOfRead(range.first()));
        wanted = range.span().part(range.first(), last).take(range.first(), Math.min(allowance(), READ_SEQUENCES_MAX));
        deliveries = range.redeliveries() + (range.isQueued() ? 0 : 1);
        following = undelivered();
        LetterReference letter = member.letters().get(range.first());
        if (letter == null) {
            read(wanted.first(), wanted.last(), last);
        } else {
            readLetter(letter);
        }
        if (lastDone >= range.first()) {
            member.pending().remove(range.first(), lastDone); // the others are deleted
            redelivered.takeAll().forEach(member.pending()::add);
            member.markChanged();
        }
    }

    private void deliverNew() {
        PendingMessages matches = parts.cursor.window().matches();
        long first = matches.first();
        boolean isFlagged = maybeDelivered > 0 && first <= member.maybeDeliveredUntil();
        long count = Math.min(Math.min(allowance(), window()), isFlagged ? maybeDelivered : Long.MAX_VALUE);
        long end = Math.min(lastDeliverable(), isFlagged ? member.maybeDeliveredUntil() : Long.MAX_VALUE);
        long last = first;
        int rangesLeft = hasAcks() ? member.rangeLimits().available() : Integer.MAX_VALUE;
        for (Range range : matches.within(first, Math.min(end, first + READ_SEQUENCES_MAX - 1))) {
            if (count > 0 && range.first() - last <= READ_GAP_MAX && rangesLeft-- > 0) {
                last = range.take(range.first(), count).last();
                count -= range.size();
            }
        }
        wanted = SequenceSpan.of(0, 0);
        deliveries = isFlagged ? 1 : 0;
        following = parts.cursor.window().count();
        long firstSequence = parts.sequences.last() + 1;
        Range lastKnown = requireNonNull(matches.atOrAfter(last));
        read(first, last, Math.min(lastKnown.last(), first + (long) READS_PER_LOAD * READ_SEQUENCES_MAX));
        List<Range> unsent = passed;
        passed = List.of();
        if (lastDone >= first) {
            maybeDelivered -= isFlagged ? parts.sequences.last() + 1 - firstSequence : 0;
            onFirstDelivery(first, firstSequence, unsent);
        }
    }

    /** A message that the read has not found stays pending until this thread learns of its deletion. */
    private void onFirstDelivery(long first, long firstSequence, List<Range> unsent) {
        if (hasAcks()) {
            for (Range range : parts.cursor.window().matches().within(first, lastDone)) {
                member.addDelivered(parts.redeliveries.outstanding(range.span(), deliveries, 0, nowNanos));
            }
            long next = first;
            long sequence = firstSequence;
            for (Range gap : unsent) {
                sequence += recordSent(next, Math.min(gap.first() - 1, lastDone), sequence);
                next = gap.last() + 1;
            }
            sequence += recordSent(next, lastDone, sequence);
            assert sequence == parts.sequences.last() + 1 : "each sent message has one consumer sequence";
        } else {
            parts.acks.add(member.position() + 1, lastDone);
        }
        member.advance(lastDone);
        parts.cursor.follow();
    }

    /** Records that the matches in {@code first..last} got consecutive consumer sequences, and returns their number. */
    private long recordSent(long first, long last, long firstSequence) {
        if (first > last) {
            return 0;
        }
        long count = 0;
        for (Range range : parts.cursor.window().matches().within(first, last)) {
            parts.firstDeliveries.add(range.span(), firstSequence + count, member.pending());
            count += range.size();
        }
        return count;
    }

    /** Sends the wanted messages of {@code first..last}, as far as it can, and sets {@link #lastDone}. */
    private void read(long first, long last, long loadUntil) {
        lastDone = first - 1;
        long readable = sink.lastInMemory(member.channelId(), first, last);
        if (readable < first && !isLoaded) {
            stopForLoad(member.channelId(), first, loadUntil);
            return;
        }
        isLoaded = false;
        long sequenceBefore = parts.sequences.last();
        int bytesBefore = bytesLeft;
        lastRead = first - 1;
        long end = sink.read(member.channelId(), first, readable < first ? last : readable, this);
        if (!isStopped) {
            checkLeftOut(end);
            lastDone = end;
        }
        if (parts.sequences.last() > sequenceBefore) {
            averageBytes = (int) Math.max(1, (bytesBefore - bytesLeft) / (parts.sequences.last() - sequenceBefore));
            deliveredNanos = nowNanos;
        }
    }

    /** Like {@link #read}, for one message whose original is deleted. */
    private void readLetter(LetterReference letter) {
        long stored = letter.getLetterSequence();
        lastDone = letter.getSequence() - 1;
        lastRead = lastDone;
        boolean mayRead = isLoaded || sink.lastInMemory(letter.getLettersId(), stored, stored) >= stored;
        isLoaded = false;
        if (!mayRead || !sink.tryRead(letter, this)) {
            stopForLoad(letter.getLettersId(), stored, stored);
        } else if (lastRead < letter.getSequence()) {
            sink.requireDeleted(letter.getLettersId(), stored, stored);
            lastDone = letter.getSequence();
        } else if (!isStopped) {
            lastDone = letter.getSequence();
            deliveredNanos = nowNanos;
        }
    }

    private void stopForLoad(long channelId, long first, long last) {
        isLoaded = true;
        isStopped = true;
        sink.load(member.id(), channelId, first, last);
    }

    /** The store cannot tell a deleted message from a lost one, and a consumer must not pass a lost one. */
    private void checkLeftOut(long last) {
        if (last > lastRead
                && (due == null ? parts.cursor.window().matches() : member.pending()).hasAny(lastRead + 1, last)) {
            sink.requireDeleted(member.channelId(), lastRead + 1, last);
            onPassed(lastRead + 1, last);
        }
    }

    private void onPassed(long first, long last) {
        if (due == null) {
            passed = passed.isEmpty() ? new ArrayList<>() : passed;
            passed.add(new Range(first, last, 0, 0, 0));
            for (Range range : parts.cursor.window().matches().within(first, last)) {
                following -= range.size();
            }
        }
    }

    @Override
    public void onRecord(long sequence, long timestampNanos, ByteString record, @Nullable LargeMessageReference large) {
        if (isStopped) {
            return;
        }
        checkLeftOut(sequence - 1);
        lastRead = sequence;
        if (!isWanted(sequence)) {
            return;
        } else if (skipped.ranges() > 0 && skipped.encloses(sequence, sequence)) {
            onPassed(sequence, sequence);
            return;
        }
        load(timestampNanos, record, large);
        long after = due == null || deliveries == 0 ? Math.max(0, following - 1) : following;
        message.number(deliveries + 1L, sequence, parts.sequences.last() + 1, after);
        long paced = due == null ? sequence : Long.MAX_VALUE;
        isStopped = bytesLeft <= 0
                || !parts.pacer.allows(paced, timestampNanos, message.size(), nowNanos)
                || !isDataAvailable()
                || !parts.receivers.trySend(message, nowNanos);
        if (isStopped) {
            return;
        }
        parts.pacer.onSent(paced, timestampNanos, message.size(), nowNanos);
        parts.sequences.use();
        routed.add(message.route(), sequence, deliveries + 1, parts.sequences.last(), nowNanos);
        bytesLeft -= message.size();
        following = after;
        lastDone = sequence;
        if (due != null) {
            Range sent = parts.redeliveries.outstanding(
                    SequenceSpan.of(sequence, sequence), deliveries, due.failures(), nowNanos);
            redelivered.addAfterSettled(sent);
            if (order != null) {
                order.onSent(sent);
            }
        }
    }

    /** A large message takes its place in a pull before its data is read. If object storage is down already, the consumer waits instead. */
    private boolean isDataAvailable() {
        LargeMessageReference large = message.large();
        return large == null || sink.tryOpenData(member.id(), large);
    }

    private boolean isWanted(long sequence) {
        if (due == null && sequence > wanted.last()) {
            Range next = parts.cursor.window().matches().atOrAfter(sequence);
            wanted = next == null ? wanted : next.span();
        }
        return wanted.contains(sequence);
    }

    private void load(long timestampNanos, ByteString record, @Nullable LargeMessageReference large) {
        message.load(timestampNanos, record, large);
        if (config.getHeadersOnly()) {
            message.keepHeadersOnly();
        }
    }

    // Prefetch

    /** Whether there is a backlog of small messages that were certainly never delivered. */
    boolean mayReadAhead() {
        return !member.isShared()
                && maybeDelivered() == 0
                && averageBytes <= PREFETCHED_BYTES_MAX
                && parts.cursor.window().count() > 1;
    }

    /** Adds the next matches to a buffer, and their sequences to {@code held}. Stops at a message that is large, missing or not in memory. */
    void readAhead(Deque<Long> held, JetStreamSink.BufferHandle buffer) {
        Deque<Long> next = matchesAfter(held);
        long last = next.isEmpty() ? 0 : sink.lastInMemory(member.channelId(), next.element(), next.getLast());
        if (next.isEmpty() || last < next.element()) {
            return;
        }
        sink.read(member.channelId(), next.element(), last, (sequence, timestampNanos, record, large) -> {
            if (!next.isEmpty() && next.element() == sequence && large == null) {
                long place = held.size() + 1L;
                long after = Math.max(0, parts.cursor.window().count() - place);
                load(timestampNanos, record, null);
                message.number(1, sequence, parts.sequences.last() + place, after);
                if (message.size() <= PREFETCHED_BYTES_MAX && buffer.tryAdd(message)) {
                    held.add(next.remove());
                }
            }
        });
        message.clear();
    }

    /** Each buffered message needs a reserved consumer sequence, and may become a pending range. */
    private Deque<Long> matchesAfter(Deque<Long> held) {
        long limit = Math.min(parts.sequences.available(), member.rangeLimits().available());
        long room = Math.min(limit, PrefetchBuffer.MESSAGES_MAX) - held.size();
        PendingMessages matches = parts.cursor.window().matches();
        long first = held.isEmpty() ? matches.first() : held.getLast() + 1;
        long last = Math.min(lastDeliverable(), skipped.nextPresent(first) - 1);
        Deque<Long> next = new ArrayDeque<>();
        for (Range range : matches.within(first, first + READ_SEQUENCES_MAX - 1)) {
            long end = Math.min(last, range.last());
            for (long each = range.first(); each <= end && next.size() < room; each = range.after(each)) {
                next.add(each);
            }
        }
        return next;
    }

    void onDeliveredFromBuffer(long sequence, List<String> route, long atNanos) {
        parts.sequences.use();
        deliveredNanos = atNanos;
        if (sequence > member.position()) { // otherwise the stream has dropped it since
            routed.add(route, sequence, 1, parts.sequences.last(), atNanos);
            SequenceSpan one = SequenceSpan.of(sequence, sequence);
            member.addDelivered(parts.redeliveries.outstanding(one, 0, 0, atNanos));
            parts.firstDeliveries.add(one, parts.sequences.last(), member.pending());
        }
        member.advance(sequence);
    }

    void onMaybeDeliveredFromBuffer(long sequence) {
        parts.sequences.use();
        maybeDelivered = Math.max(0, sequence - member.position()); // another filter may match all of them
        member.markMaybeDeliveredUntil(sequence);
    }
}

package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.Wildcards;
import io.stanchion.proto.command.ResendProto;
import io.stanchion.proto.command.ResendReply;
import io.stanchion.proto.command.ResentLetter;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.proto.record.ReopenedMessages;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.delivery.jetstream.KeyScan;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sends dead letters back to one consumer, for one command. Owned by the apply thread.
 *
 * <p>In a channel or a stream with limits retention, the sequence of the original becomes pending again. If the original is deleted, the consumer
 * also keeps a reference to the letter. Any other stream stores a copy, which its other consumers skip.
 */
public final class Resending {
    public static final int LETTERS_MAX = 256;

    /** Commands that the leader has not confirmed with a report. */
    private static final int UNCONFIRMED_MAX = 4;

    /** Each report rewrites the row that has the references of a consumer. */
    private static final int REFERENCES_MAX = 256;

    private static final int SKIPPED_RANGES_MAX = 64;
    private static final int SUBJECT_BYTES_MAX = 4_096;

    /** Acks make room again. */
    private static final List<JetStreamError> FULL = List.of(
            JetStreamError.MAX_MESSAGES_EXCEEDED,
            JetStreamError.MAX_BYTES_EXCEEDED,
            JetStreamError.MAX_MESSAGES_PER_SUBJECT_EXCEEDED);

    private final MachineState state;
    private final Consumer consumer;
    private final long term;
    private final EffectCollector out;
    private final ResendReply.Builder reply = ResendReply.newBuilder();
    private final List<Long> reopened = new ArrayList<>();

    /** By the sequence of the original. */
    private final Map<Long, LetterReference> references = new TreeMap<>();

    /** Null for a consumer of NATS Streaming. */
    private final @Nullable JetStreamMember member;

    /** The other consumers whose filters match a copy. */
    private final Set<JetStreamMember> others = new TreeSet<>(Comparator.comparingLong(JetStreamMember::id));

    private SequenceRanges copies = SequenceRanges.EMPTY;

    public Resending(MachineState state, Consumer consumer, long term, EffectCollector out) {
        this.state = state;
        this.consumer = consumer;
        this.term = term;
        this.out = out;
        member = consumer.hasSubscriptions() ? null : consumer.jetStreamMember();
    }

    /** The last dead letter in this channel or stream up to which all were sent back. */
    public static long resentUntil(DeadLetterStatsRecord stats, long lettersId) {
        return stats.getResentFromId() == lettersId ? stats.getResentUntil() : 0;
    }

    /** @param index of the log entry */
    public ResendReply apply(ResendProto command, long index) {
        long resentUntil = resentUntil(consumer.deadLetters(), command.getLettersId());
        long room = room();
        consumer.pendingLetters().toList().forEach(each -> references.put(each.getSequence(), each));
        reply.setNext(command.getLast() + 1);
        for (ResentLetter letter : command.getLettersList()) {
            if ((command.getAgain() || letter.getLetterSequence() > resentUntil)
                    && !tryResend(command.getLettersId(), letter, room)) {
                reply.setNext(letter.getLetterSequence());
                break;
            }
        }
        DeadLetterStatsRecord.Builder stats = consumer.deadLetters().toBuilder();
        if (command.getFirst() <= resentUntil + 1) {
            stats.setResentFromId(command.getLettersId()).setResentUntil(Math.max(resentUntil, reply.getNext() - 1));
        }
        if (!reopened.isEmpty() && out.isDelivering()) {
            stats.addReopened(ReopenedMessages.newBuilder()
                    .setConsumer(consumer.id())
                    .setTerm(term)
                    .setIndex(index)
                    .addAllSequences(reopened));
        }
        consumer.setDeadLetters(
                stats.clearReferences().addAllReferences(references.values()).build());
        if (reply.getResent() > 0 && out.isDelivering()) {
            out.add(new Effect.MessagesResent(
                    consumer.id(), index, List.copyOf(reopened), consumer.pendingLetters(), (int) copies.size()));
        }
        others.forEach(this::skip);
        if (member != null) {
            member.announce(out);
        }
        return reply.build();
    }

    /** Called after a report was applied. */
    public static void onReport(Consumer consumer, long term, long resendIndex) {
        reopenUnseen(consumer, term, resendIndex);
        if (consumer.deadLetters().getReferencesCount() > 0) {
            consumer.setLetterReferences(consumer.pendingLetters().toList());
        }
    }

    /**
     * If the leader has written a report before it saw a resend, the report has settled those messages once more.
     * The next report would correct that, but the leader may die first.
     */
    private static void reopenUnseen(Consumer consumer, long term, long resendIndex) {
        DeadLetterStatsRecord stats = consumer.deadLetters();
        if (stats.getReopenedCount() == 0) {
            return;
        }
        List<ReopenedMessages> unseen = unconfirmed(consumer, term).stream()
                .filter(each -> each.getIndex() > resendIndex)
                .toList();
        for (ReopenedMessages each : unseen) {
            each.getSequencesList().forEach(sequence -> consumer.reopen(sequence, term));
        }
        consumer.setDeadLetters(
                stats.toBuilder().clearReopened().addAllReopened(unseen).build());
    }

    /** A later leader, or the successor of a moved consumer, begins with the state of the log. */
    private static List<ReopenedMessages> unconfirmed(Consumer consumer, long term) {
        return consumer.deadLetters().getReopenedList().stream()
                .filter(each -> each.getTerm() == term && each.getConsumer() == consumer.id())
                .toList();
    }

    /**
     * How many messages may become pending. Redeliveries are pushed regardless of the window, and a flooded client would miss their ack wait.
     * The limit is twice the window, because a busy consumer always fills one.
     */
    private long room() {
        if (unconfirmed(consumer, term).size() >= UNCONFIRMED_MAX) {
            return 0;
        } else if (member == null) {
            return consumer.members().stream()
                    .mapToLong(each -> 2L * Math.max(1, each.maxInFlight())
                            - each.pending().size())
                    .sum();
        }
        long window = Math.min(Integer.MAX_VALUE, member.config().getMaxAckPending());
        return window <= 0
                        || member.config().getOrderKeyCount() > 0
                        || member.config().getDeliverSubject().isEmpty()
                ? LETTERS_MAX
                : 2 * window - member.pending().size();
    }

    /** Returns false if this letter and the later ones must wait. */
    private boolean tryResend(long lettersId, ResentLetter letter, long room) {
        if (member != null && member.stream().config().getRetention() != StreamConfig.Retention.LIMITS) {
            return tryCopy(member, letter);
        } else if (hasOriginal(letter)) {
            return consumer.isUnsettled(letter.getSequence()) || tryReopen(letter.getSequence(), room);
        } else if (canReplaceOriginal(letter)) {
            return tryRefer(lettersId, letter, room);
        }
        reply.addMissing(letter.getLetterSequence());
        return true;
    }

    private boolean tryReopen(long sequence, long room) {
        if (reopened.size() >= room || consumer.pendingCharge().rangesAvailableForDeliveries() <= 0) {
            return false;
        }
        consumer.reopen(sequence, term);
        reopened.add(sequence);
        reply.setResent(reply.getResent() + 1);
        return true;
    }

    /** The consumer must have passed the sequence of the original, and no stored message may have that sequence. */
    private boolean canReplaceOriginal(ResentLetter letter) {
        Channel source = consumer.channel().source();
        Stream stream = source.stream();
        long sequence = letter.getSequence();
        if (letter.getTimeNanos() < 0
                || sequence < 1
                || sequence > Math.min(consumer.lastSent(), source.last())
                || consumer.isUndelivered(sequence)) {
            return false;
        }
        boolean isDeleted = sequence < source.first()
                || (stream == null
                        ? source.messages().deleted().encloses(sequence, sequence)
                        : !stream.content().contains(sequence));
        ByteString subject = letter.getSubject();
        return isDeleted
                && (member == null
                        || (!subject.isEmpty()
                                && couldStore(member.stream(), subject)
                                && member.filter().matches(subject)));
    }

    /** A deleted message that is pending without a reference is reopened too, because the leader drops it. */
    private boolean tryRefer(long lettersId, ResentLetter letter, long room) {
        long sequence = letter.getSequence();
        LetterReference known = references.get(sequence);
        if (known != null) {
            // Another time means another message, from an earlier channel or stream of this name. It waits for the
            // sequence.
            return known.getTimeNanos() == letter.getTimeNanos();
        } else if (references.size() >= REFERENCES_MAX || !tryReopen(sequence, room)) {
            return false;
        }
        LetterReference.Builder reference = LetterReference.newBuilder()
                .setSequence(sequence)
                .setTimeNanos(letter.getTimeNanos())
                .setLettersId(lettersId)
                .setLetterSequence(letter.getLetterSequence());
        if (member != null) {
            reference
                    .setOfJetStream(true)
                    .setKey(KeyScan.keyOf(member.config().getOrderKeyList(), letter.getSubject()));
        }
        references.put(sequence, reference.build());
        return true;
    }

    /** The time tells the original from a message with its sequence in a later channel or stream of the same name. */
    private boolean hasOriginal(ResentLetter letter) {
        Channel source = consumer.channel().source();
        Stream stream = source.stream();
        long sequence = letter.getSequence();
        if (sequence < source.first() || sequence > source.last()) {
            return false;
        } else if (stream == null) {
            return !source.messages().deleted().encloses(sequence, sequence)
                    && beginsBefore(source, source.messages().firstTimestampNanos(), letter);
        }
        return StreamDeadLetters.isStored(stream, member == null ? SubjectFilter.ALL : member.filter(), sequence)
                && beginsBefore(source, stream.firstTimeNanos(), letter);
    }

    private static boolean beginsBefore(Channel source, long firstNanos, ResentLetter letter) {
        return source.messages().clockSteps().storedNanos(source.first(), firstNanos) <= letter.getTimeNanos();
    }

    private boolean tryCopy(JetStreamMember to, ResentLetter letter) {
        ByteString copy = letter.getRecord();
        Stream stream = to.stream();
        ByteString subject = StreamRecordCursor.firstSubject(copy);
        if (!stream.askingWork().isLeft()) {
            return false;
        } else if (subject.isEmpty()) {
            return refuse(stream, "has another retention now; repeat the command");
        } else if (!couldStore(stream, subject) || !to.filter().matches(subject)) {
            reply.addMissing(letter.getLetterSequence());
            return true;
        } else if (stream.hasTooManyFiltersFor(subject)) {
            reply.setError(StreamDeadLetters.tooManyFiltersIn(stream));
            return false;
        }
        int filters = stream.consumers().candidatesFor(subject).filters();
        stream.askingWork().spend(new MatchingCost(subject).of(filters));
        List<JetStreamMember> matching = JetStreamMembers.of(stream).matching(subject);
        matching.removeIf(to::equals);
        if (!state.streams().copies().targetsOf(stream).isEmpty()
                || !stream.channel().views().isEmpty()
                || (stream.config().getRetention() == StreamConfig.Retention.WORKQUEUE && !matching.isEmpty())) {
            return refuse(
                    stream,
                    "is read by a mirror, a source or a channel, which would get the message too; publish it again instead");
        }
        for (JetStreamMember other : matching) {
            if (others.add(other)) {
                forgetRemovedCopies(other);
            }
        }
        if (matching.stream().anyMatch(other -> other.resentToOthers().ranges() >= SKIPPED_RANGES_MAX)) {
            others.removeIf(other -> other.resentToOthers().ranges() >= SKIPPED_RANGES_MAX);
            return false;
        }
        StreamReply stored = new StreamDeadLetters(state, out).store(stream, copy, StreamAppender::resend);
        if (stored.hasError()) {
            if (!FULL.contains(JetStreamError.of(stored.getError()))) {
                reply.setError(stored.getError());
            }
            return false;
        }
        copies = copies.with(stored.getFirstSequence());
        reply.setResent(reply.getResent() + 1);
        return true;
    }

    /** The subject comes from a header of the letter, which a client may have forged. */
    private static boolean couldStore(Stream stream, ByteString subject) {
        return subject.size() <= SUBJECT_BYTES_MAX
                && Wildcards.isLiteral(subject.toByteArray())
                && (stream.config().hasSubjectTransform()
                        || stream.config().hasMirror()
                        || stream.config().getSourcesCount() > 0
                        || stream.takes(subject)
                        || (stream instanceof ChannelBackedStream
                                && subject.equals(stream.channel().subject())));
    }

    private boolean refuse(Stream stream, String problem) {
        reply.setError(StreamDeadLetters.errorOf(stream, problem));
        return false;
    }

    private static void forgetRemovedCopies(JetStreamMember other) {
        SequenceRanges skipped = other.resentToOthers();
        List<Long> kept = new ArrayList<>();
        for (int i = 0; i < skipped.ranges(); i++) {
            FilterMatches stored = other.stream()
                    .content()
                    .matches(SubjectFilter.ALL, skipped.first(i), skipped.last(i), 1, WorkBudget.unlimited());
            if (stored.ranges().ranges() > 0) {
                kept.addAll(List.of(skipped.first(i), skipped.last(i) - skipped.first(i)));
            }
        }
        other.setResentToOthers(SequenceRanges.fromPairs(kept));
    }

    private void skip(JetStreamMember other) {
        other.setResentToOthers(other.resentToOthers().followedBy(copies));
        other.announce(out);
    }
}

package io.stanchion.node.admin;

import static io.stanchion.node.admin.HumanFormat.count;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.ResendRequest;
import io.stanchion.proto.command.ResendProto;
import io.stanchion.proto.command.ResendReply;
import io.stanchion.proto.command.ResentLetter;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.Resending;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.NotFetchedException;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One request that sends dead letters back. It reads them from this node's replica, and proposes them in short commands. Blocks. */
final class DeadLetterResender implements MessageReader.ReferenceSink {
    /** Keeps a log entry short. A single letter may be longer. */
    private static final int BYTES_MAX = 256 * 1024;

    private static final int READ_MESSAGES = 16;
    private static final long POLL_MILLIS = 50;

    private final ResendPlan plan;
    private final MessageReader reader;
    private final Log log;
    private final ResendProto.Builder command;
    private final long endNanos;
    private int lettersMax = Resending.LETTERS_MAX;
    private int bytes;

    interface Log {
        ResendReply append(ResendProto command) throws AdminException, InterruptedException;
    }

    DeadLetterResender(ResendPlan plan, MessageReader reader, Log log, long nanosMax) {
        this.plan = plan;
        this.reader = reader;
        this.log = log;
        command = plan.command().toBuilder().setLettersId(plan.letters().id());
        endNanos = System.nanoTime() + nanosMax;
    }

    /** Ends at the letter that was the last at the beginning, because a message that fails again becomes a new letter. */
    String run(ResendRequest request, AdminReply.Builder answer) throws AdminException, InterruptedException {
        long first = request.getFrom() > 0 ? request.getFrom() : plan.resentUntil() + 1;
        long last = Math.min(plan.letters().last(), request.getUpTo() > 0 ? request.getUpTo() : Long.MAX_VALUE);
        command.setAgain(request.getFrom() > 0);
        long next = first;
        long resent = 0;
        LongSummaryStatistics missing = new LongSummaryStatistics();
        while (next <= last && hasTime()) {
            try {
                collect(next, last);
            } catch (NotFetchedException miss) {
                if (next == first) {
                    throw miss;
                }
                break; // the next request continues here
            }
            ResendReply reply = log.append(command.build());
            resent += reply.getResent();
            reply.getMissingList().forEach(missing::accept);
            next = reply.getNext();
            if (reply.hasError()) {
                throw new AdminException(
                        Refused.OTHER,
                        describe(resent, missing) + "; then letter " + next + " was refused: "
                                + JetStreamError.describe(reply.getError()));
            }
            // Commands shrink while the consumer has no room, because rejected letters still take space in the log.
            boolean hasRoom = next > command.getLast();
            lettersMax = Math.min(Resending.LETTERS_MAX, hasRoom ? 2 * lettersMax : reply.getResent() + 1);
            if (!hasRoom) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
        if (next == first && next <= last) {
            throw new AdminException(
                    Refused.OTHER,
                    plan.title() + " has no room for letter " + next
                            + " until messages are acknowledged; start its clients, and repeat the command");
        }
        answer.setUnfinished(next <= last)
                .setNextSequence(next)
                .setLastSequence(last)
                .setLeftOut((int) missing.getCount());
        return describe(resent, missing) + (next <= last ? "; more are to follow" : "");
    }

    private String describe(long resent, LongSummaryStatistics missing) {
        return "sent " + count(resent, "dead letter") + " in " + plan.lettersName() + " back to " + plan.title()
                + (missing.getCount() == 0
                        ? ""
                        : "; skipped " + missing.getCount() + " of the letters " + missing.getMin() + " to "
                                + missing.getMax()
                                + ", which do not fit the position or the filter of the consumer;"
                                + " \"stanchion peek\" shows their data");
    }

    private boolean hasTime() {
        return System.nanoTime() - endNanos < 0;
    }

    private boolean isFull() {
        return bytes >= BYTES_MAX || command.getLettersCount() >= lettersMax;
    }

    private void collect(long first, long last) {
        command.clearLetters().setFirst(first);
        bytes = 0;
        long next = Math.max(first, plan.letters().first());
        while (next <= last && !isFull() && hasTime()) {
            FilterMatches found = plan.letters().matches(next, last, READ_MESSAGES);
            for (int i = 0; i < found.ranges().ranges() && !isFull(); i++) {
                reader.read(
                        plan.letters().id(),
                        found.ranges().first(i),
                        found.ranges().last(i),
                        this);
            }
            next = found.scannedUntil() + 1;
        }
        command.setLast(
                isFull() ? command.getLetters(command.getLettersCount() - 1).getLetterSequence() : next - 1);
    }

    @Override
    public void onMessage(long sequence, long timestampNanos, ByteString record) {
        add(sequence, record, null);
    }

    @Override
    public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
        add(sequence, record.reply(), record);
    }

    private void add(long sequence, ByteString record, @Nullable LargeMessageReference large) {
        ResentLetter.Builder letter = isFull() ? null : plan.decoder().decode(record, large);
        if (letter != null) {
            command.addLetters(letter.setLetterSequence(sequence));
            bytes += letter.getRecord().size() + letter.getSubject().size();
        }
    }
}

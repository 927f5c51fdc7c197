package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.DeadLetterReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.row.ChunkedData;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Moves pending messages of JetStream consumers to other streams of their accounts, for one command. Owned by the apply thread. */
public final class StreamDeadLetters {
    private static final ApiError OVERLOADED = JetStreamError.STORE_WORK_EXCEEDED.with(
            "too many subjects and filters to search at once; use fewer wildcards");

    private final MachineState state;
    private final EffectCollector out;
    private final Set<JetStreamMember> changed = new LinkedHashSet<>();

    /** The streams that were searched, by account and subject; null if none has the subject. */
    private final Map<Address, @Nullable Stream> targets = new LinkedHashMap<>();

    private record Address(String account, ByteString subject) {}

    public StreamDeadLetters(MachineState state, EffectCollector out) {
        this.state = state;
        this.out = out;
    }

    /** Settles the message only if a stream has stored this letter. */
    public DeadLetterReply move(JetStreamMember member, long sequence, ByteString letter) {
        DeadLetterReply.Builder reply = DeadLetterReply.newBuilder();
        // After an election, a client can terminate an inferred message that its filter hides.
        SubjectFilter filter = member.record().getFilterChanges() == 0 ? member.filter() : SubjectFilter.ALL;
        boolean hasLetter = member.consumer().deadLetters().getReferencesList().stream()
                .anyMatch(each -> each.getSequence() == sequence);
        if (!member.pending().hasAny(sequence, sequence)
                || !(hasLetter || isStored(member.stream(), filter, sequence))) {
            return reply.setLate(true).build();
        }
        Address address = new Address(member.stream().account(), StreamRecordCursor.firstSubject(letter));
        // The search may use up the work. If that refused the letter, each attempt would fail.
        boolean mayAsk = member.stream().askingWork().isLeft();
        if (!targets.containsKey(address) && !trySearch(address)) {
            return reply.setError(OVERLOADED).build();
        }
        Stream target = targets.get(address);
        if (target == null) {
            return reply.setError(JetStreamError.STORE_FAILED.with("no stream has this subject; create one"))
                    .build();
        } else if (target.equals(member.stream())) {
            return reply.setLoop(true).build();
        } else if (target.config().getRetention() == StreamConfig.Retention.INTEREST && !mayAsk) {
            return reply.setError(OVERLOADED).build();
        } else if (target.config().hasSubjectTransform()) {
            return reply.setError(errorOf(target, "has a subject transform; use a stream without one"))
                    .build();
        }
        StreamReply stored = store(target, letter, appender -> appender.apply(List.of()));
        if (stored.hasError()) {
            return reply.setError(stored.getError()).build();
        }
        member.consumer()
                .recordDeadLetter(DeadLetterStatsRecord.newBuilder()
                        .setSequence(sequence)
                        .setTimeNanos(out.timeNanos())
                        .setChannel(target.config().getName())
                        .setSubject(address.subject.toStringUtf8())
                        .setChannelSequence(stored.getFirstSequence())
                        .build());
        JetStreamMembers.of(member.stream()).release(member, SequenceRanges.of(sequence, sequence), out);
        changed.add(member);
        return reply.setSequence(stored.getFirstSequence()).build();
    }

    /** Tells the leader the new statistics. */
    public void finish() {
        changed.forEach(member -> member.announce(out));
    }

    static boolean isStored(Stream stream, SubjectFilter filter, long sequence) {
        if (!stream.content().contains(sequence)) {
            return false;
        }
        return filter.matches(
                stream instanceof ChannelBackedStream
                        ? stream.channel().subject()
                        : Objects.requireNonNull(stream.content().runFrom(sequence))
                                .subjectAt(sequence));
    }

    private boolean trySearch(Address address) {
        boolean isAllowed = state.streams().trySpendOnSearch(address.account, address.subject);
        if (isAllowed) {
            targets.put(
                    address,
                    state.streams().candidatesFor(address.account, List.of(address.subject.toStringUtf8())).stream()
                            .filter(stream -> stream.takes(address.subject))
                            .findFirst()
                            .orElse(null));
        }
        return isAllowed;
    }

    /** Stores one message in a stream. The reply has its sequence, or the reason why the stream would not keep it. */
    StreamReply store(Stream target, ByteString run, Function<StreamAppender, StreamReply> action) {
        ApiError error = checkTarget(target, run);
        error = error != null ? error : checkLarge(run);
        if (error != null) {
            return StreamReply.newBuilder().setError(error).build();
        }
        StreamReply reply = target.publish(run, state.settings().jetStream(), out, action);
        return reply.getExceptionsCount() == 0
                ? reply
                : StreamReply.newBuilder()
                        .setError(reply.getExceptions(0).getError())
                        .build();
    }

    private @Nullable ApiError checkTarget(Stream target, ByteString run) {
        StreamConfig config = target.config();
        StreamRecordCursor record = new StreamRecordCursor(run);
        record.next();
        if (config.getSealed() || config.hasMirror() || target.hasCounters() || target instanceof ChannelBackedStream) {
            return errorOf(target, "is sealed, a mirror, a counter or a channel; use an ordinary stream");
        } else if (config.getMaxBytes() > 0
                && StreamAppender.sizeOfMessage(config, record.subject(), record) > config.getMaxBytes()) {
            return errorOf(target, "is smaller than the message; raise its max_bytes");
        } else if (config.getRetention() == StreamConfig.Retention.INTEREST
                && target.hasTooManyFiltersFor(record.subject())) {
            int filters = target.consumers().candidatesFor(record.subject()).filters();
            target.askingWork().spend(filters); // they were counted, but not matched
            return tooManyFiltersIn(target);
        } else if (config.getRetention() == StreamConfig.Retention.INTEREST
                && !target.neededOf(record.subject(), target.askingWork())
                        .test(target.content().last() + 1)) {
            return errorOf(target, "has interest retention, and would drop the message; create a consumer for it");
        }
        return null;
    }

    private @Nullable ApiError checkLarge(ByteString run) {
        LargeMessageReference large = LargeMessageReference.tryParseRun(run);
        ChunkedData data = large == null ? null : state.largeMessages().dataOf(large);
        if (data == null) {
            return large == null ? null : JetStreamError.STORE_FAILED.with("the message was deleted meanwhile");
        }
        Refusal refusal = state.budget()
                .refusal(data.owner(), MemoryCost.ofLargeMessage(data.owner().user()));
        return refusal == null ? null : JetStreamError.ofRefusal(refusal);
    }

    static ApiError tooManyFiltersIn(Stream stream) {
        return JetStreamError.STORE_WORK_EXCEEDED.with(
                "stream " + stream.config().getName()
                        + " has too many filters to compare with the subject; delete some consumers");
    }

    static ApiError errorOf(Stream stream, String problem) {
        return JetStreamError.STORE_FAILED.with("stream " + stream.config().getName() + " " + problem);
    }
}

package io.stanchion.node.raft;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stream.PublishProto;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A batch of commands. It is filled first, then sealed under a number, and kept until the machine has answered. Owned by the thread that
 * works for {@link BatchingProposer}.
 *
 * <p>Publishes to one channel or stream are merged into one run. Any other command ends the merging, because order matters then: a message published
 * before a close must be stored before it. So does a publisher that has reconnected: the log refuses a message of its old connection after one of
 * the new connection, in any channel.
 */
final class LogBatch {
    private static final Refusal COMMIT_UNKNOWN = Refusals.of(Refusal.Code.DATABASE_COMMIT_UNKNOWN);

    private final List<BatchPart> parts = new ArrayList<>();

    /** The account of each part. */
    private final List<String> accounts = new ArrayList<>();

    private final Map<String, ChannelAppendBuilder> openRuns = new LinkedHashMap<>();
    private final Map<String, StreamAppendBuilder> openStreamRuns = new HashMap<>();

    /** When the connection of each publisher was accepted. */
    private final Map<String, Long> connections = new HashMap<>();

    private @Nullable ChannelPublication latest;
    private int items;
    private long bytes;
    private long bufferedBytes;

    private long number;
    private long sealedNanos;
    private boolean isLate;
    private ByteString sealed = ByteString.EMPTY;
    private @Nullable BatchReply reply;

    /** What the parts get if the no-op is applied; null while the batch has its content. */
    private @Nullable Refusal noOpRefusal;

    void add(ProposalItem item) {
        items++;
        bytes += item.bytes();
        bufferedBytes += item.bufferedBytes();
        if (item instanceof ProposalItem.Publish publish) {
            if (publish.publication() instanceof StreamPublication ofStream) {
                add(ofStream, publish.upload());
            } else {
                add((ChannelPublication) publish.publication(), publish.upload());
            }
        } else if (item instanceof ProposalItem.Chunk chunk) {
            parts.add(new BatchPart.OfChunk(chunk));
        } else if (item instanceof ProposalItem.Command command) {
            endRuns();
            parts.add(new BatchPart.Whole(command));
        }
        if (accounts.size() < parts.size()) {
            accounts.add(Objects.requireNonNullElse(item.account(), ""));
        }
    }

    private void add(ChannelPublication publication, @Nullable LargeMessageUpload upload) {
        if (hasReconnected(publication) || upload != null) {
            openRuns.clear();
        }
        if (upload == null) {
            openRun(publication.channel()).add(publication);
        } else {
            parts.add(new ChannelAppendBuilder(publication, upload));
        }
    }

    private void add(StreamPublication publication, @Nullable LargeMessageUpload upload) {
        connections.putIfAbsent(publication.publisher(), 0L);
        PublishProto atomic = publication.atomicBatch();
        if (atomic != null) {
            openStreamRuns.remove(publication.channel());
            parts.add(AtomicAppend.of(publication, atomic, upload));
            return;
        }
        StreamAppendBuilder open = openStreamRuns.get(publication.channel());
        if (upload == null && open != null && open.tryAdd(publication)) {
            return;
        }
        StreamAppendBuilder run = new StreamAppendBuilder(publication, upload);
        parts.add(run);
        if (upload == null) {
            openStreamRuns.put(publication.channel(), run);
        } else {
            openStreamRuns.remove(publication.channel());
        }
    }

    private void endRuns() {
        openRuns.clear();
        openStreamRuns.clear();
    }

    /** Whether the previous message of this publisher in the batch came through another connection. */
    private boolean hasReconnected(ChannelPublication next) {
        ChannelPublication previous = latest;
        latest = next;
        if (previous != null
                && previous.connectedNanos() == next.connectedNanos()
                && previous.publisher().equals(next.publisher())) {
            return false;
        }
        Long before = connections.put(next.publisher(), next.connectedNanos());
        return before != null && before != next.connectedNanos();
    }

    private ChannelAppendBuilder openRun(String channel) {
        ChannelAppendBuilder run = openRuns.get(channel);
        if (run == null) {
            run = new ChannelAppendBuilder(channel);
            openRuns.put(channel, run);
            parts.add(run);
        }
        return run;
    }

    int commands() {
        return parts.size();
    }

    boolean isFull(BatchSettings settings) {
        return items >= settings.batchItemsMax() || bytes >= settings.batchBytesMax();
    }

    /** Whether the batch stays within the size limit of an entry if this item is added. */
    boolean hasCapacityFor(ProposalItem next, BatchSettings settings) {
        return items == 0 || bytes + next.bytes() <= settings.batchBytesMax();
    }

    long bytes() {
        return bytes;
    }

    /** See {@link ProposalItem#bufferedBytes}. */
    long bufferedBytes() {
        return bufferedBytes;
    }

    /** The clients that have messages in this batch. */
    Set<String> publishers() {
        return connections.keySet();
    }

    /** Whether a command other than a publish was queued at or before this time of the monotonic clock. */
    boolean hasCommandQueuedBy(long nanos) {
        for (BatchPart part : parts) {
            if (part instanceof BatchPart.Whole whole && whole.item().queuedNanos() - nanos <= 0) {
                return true;
            }
        }
        return false;
    }

    long number() {
        return number;
    }

    /**
     * Assigns the batch its number and serializes it. Nothing can be added afterwards.
     *
     * @param nanos present time of the monotonic clock
     * @param late whether an item of the batch has waited longer than the shortest client timeout
     */
    void seal(String gateway, long incarnation, long batchNumber, long nanos, boolean late) {
        number = batchNumber;
        sealedNanos = nanos;
        isLate = late;
        sealed = written(empty(gateway, incarnation).setLate(late).build());
        endRuns();
    }

    /**
     * Writes the commands behind the head of the batch. The generated classes would copy each payload once more, into the {@code records} of its
     * run.
     */
    private ByteString written(Batch head) {
        int[] lengths = new int[parts.size()];
        int total = head.getSerializedSize();
        for (int i = 0; i < lengths.length; i++) {
            lengths[i] = parts.get(i).seal();
            total += BatchPart.fieldBytes(Batch.COMMANDS_FIELD_NUMBER, lengths[i]);
        }
        byte[] target = new byte[total];
        int position = BatchPart.write(head, target, 0);
        for (int i = 0; i < lengths.length; i++) {
            position = BatchPart.writeFieldHeader(Batch.COMMANDS_FIELD_NUMBER, lengths[i], target, position);
            position = parts.get(i).writeTo(target, position);
        }
        return UnsafeByteOperations.unsafeWrap(target);
    }

    private Batch.Builder empty(String gateway, long incarnation) {
        return Batch.newBuilder()
                .setGateway(gateway)
                .setIncarnation(incarnation)
                .setNumber(number)
                .setMergeable(publishers().size() > 1);
    }

    /** The time since the batch was sealed. */
    long ageNanos(long now) {
        return now - sealedNanos;
    }

    /**
     * Removes the content and keeps the number. The machine applies each number once. If it has already applied the full batch, it answers
     * with the replies to that; otherwise it applies the no-op, and the full batch can never be applied later.
     */
    void makeNoOp(String gateway, long incarnation, Refusal refusal) {
        if (noOpRefusal == null && reply == null) {
            noOpRefusal = refusal;
            sealed = empty(gateway, incarnation).build().toByteString();
        }
    }

    /** Tells the publishers of this sealed batch, once, that the store has not confirmed their messages. The batch may still be applied. */
    void abandonPublishes() {
        for (BatchPart part : parts) {
            if (part instanceof ChannelAppendBuilder run) {
                run.abandon(COMMIT_UNKNOWN);
            }
        }
    }

    /** Changes the incarnation of the gateway that sends the batch. */
    void move(long incarnation) {
        amend(Batch.newBuilder().setIncarnation(incarnation));
    }

    /** Marks the batch as late. */
    void makeLate() {
        if (!isLate) {
            isLate = true;
            amend(Batch.newBuilder().setLate(true));
        }
    }

    /** Protobuf: if a scalar field occurs twice, the last value counts. So a sealed batch can be changed without parsing it. */
    private void amend(Batch.Builder fields) {
        if (reply == null) {
            sealed = sealed.concat(fields.build().toByteString());
        }
    }

    ByteString sealed() {
        return sealed;
    }

    boolean isAnswered() {
        return reply != null;
    }

    void answered(BatchReply known) {
        if (reply == null) {
            reply = known;
            sealed = ByteString.EMPTY;
        }
    }

    /** How long each command has taken to apply; empty if that is not known. */
    List<Integer> applyMicros() {
        return reply == null ? List.of() : reply.getApplyMicrosList();
    }

    /** How long the account of each command should wait; usually empty. */
    List<Integer> pauseMicros() {
        return reply == null ? List.of() : reply.getPauseMicrosList();
    }

    void recordRefusals(RefusalRecorder refusals) {
        List<ReplyProto> replies = reply == null ? List.of() : reply.getRepliesList();
        for (int i = 0; i < Math.min(replies.size(), accounts.size()); i++) {
            refusals.onReply(accounts.get(i), replies.get(i));
        }
        Refusal refusal = noOpRefusal;
        if (refusal != null && replies.isEmpty()) {
            for (int i = 0; i < accounts.size(); i++) {
                for (int request = 0; request < parts.get(i).clientRequests(); request++) {
                    refusals.onRefusal(accounts.get(i), refusal);
                }
            }
        }
    }

    /** Passes each part its reply. */
    void complete() {
        BatchReply known = reply;
        Refusal refusal = noOpRefusal;
        if (refusal != null && known != null && known.getRepliesCount() == 0) {
            parts.forEach(part -> part.refuse(refusal));
            return;
        }
        if (known == null || known.getRepliesCount() != parts.size()) {
            throw new IllegalStateException("batch " + number + " of " + parts.size() + " commands has "
                    + (known == null ? "no reply" : known.getRepliesCount() + " replies"));
        }
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).onReply(known.getReplies(i));
        }
    }
}

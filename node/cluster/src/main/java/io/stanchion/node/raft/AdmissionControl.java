package io.stanchion.node.raft;

import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Refusal;
import java.util.Objects;

/**
 * Decides which requests are refused: when they arrive, and when they have waited too long. A refused request is certainly not stored, unless
 * the refusal says that the outcome is unknown. Thread-safe, except {@link #expire}.
 */
final class AdmissionControl {
    /** The text with which nats-streaming-server refuses a publish without a leader. */
    static final Refusal NO_LEADER = Refusals.of(Refusal.Code.NO_LEADER);

    static final Refusal OVERLOADED = Refusals.of(Refusal.Code.OVERLOADED);

    private final BatchSettings settings;
    private final ProposalQueue waiting;
    private final ProposalMemoryQuota memory;
    private final RefusalRecorder refusals;

    private volatile Refusal.Code publishRefusal = Refusal.Code.NONE;
    private volatile StoreAdmissionPolicy store = StoreAdmissionPolicy.NONE;

    AdmissionControl(
            BatchSettings settings, ProposalQueue waiting, ProposalMemoryQuota memory, RefusalRecorder refusals) {
        this.refusals = refusals;
        this.settings = settings;
        this.waiting = waiting;
        this.memory = memory;
    }

    void refusePublishes(Refusal.Code reason) {
        publishRefusal = reason;
    }

    void constrainBy(StoreAdmissionPolicy constraints) {
        store = constraints;
    }

    /** Why no message is accepted at present; NONE if messages are accepted. */
    Refusal.Code publishRefusal() {
        Refusal.Code own = publishRefusal;
        return own == Refusal.Code.NONE ? store.publishRefusal() : own;
    }

    /** Returns whether the item may be queued. Otherwise it was refused, because it can never be stored or because the memory is exhausted. */
    boolean tryAdmit(ProposalItem item) {
        Refusal.Code never = item.bytes() > ProposalItem.BYTES_MAX ? Refusal.Code.TOO_LARGE : item.refusalBy(store);
        if (never != Refusal.Code.NONE) {
            refuse(item, Refusals.of(never));
            return false;
        }
        if (memory.isOverrunBy(item)) {
            refuse(item, OVERLOADED);
            return false;
        }
        return true;
    }

    /**
     * Refuses queued work that has waited too long: its client has given up, and may have repeated it through another node. A numbered batch is
     * {@link LogBatch#makeNoOp resent as a no-op} instead. While the SQL database is down, not even a no-op gets an answer, so the publishers
     * are told that the outcome is unknown. Only on the thread that works for {@link BatchingProposer}.
     */
    void expire(BatchSender sender, long now) {
        long nanosMax = settings.timeoutNanos();
        for (LogBatch batch : sender.incomplete()) {
            if (batch.ageNanos(now) > nanosMax && store.publishRefusal() != Refusal.Code.NONE) {
                batch.abandonPublishes();
            }
        }
        for (ProposalItem item = waiting.takeOlderThan(nanosMax, now);
                item != null;
                item = waiting.takeOlderThan(nanosMax, now)) {
            refuse(item, item.isClientRequest() ? causeOfDelay(sender, now) : NO_LEADER);
            memory.release(item.bufferedBytes());
        }
    }

    void refuse(ProposalItem item, Refusal reason) {
        if (item.isClientRequest() && !(item instanceof ProposalItem.Chunk)) {
            refusals.onRefusal(Objects.requireNonNullElse(item.account(), ""), reason);
        }
        item.refuse(reason);
    }

    private Refusal causeOfDelay(BatchSender sender, long now) {
        Refusal.Code outage = store.publishRefusal();
        if (outage != Refusal.Code.NONE) {
            return Refusals.of(outage);
        }
        return sender.isLeaderWorking(now) ? OVERLOADED : NO_LEADER;
    }
}

package io.stanchion.gateway.service;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.TickProto;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends the refusal of a request from a link only if no other node can have applied that request. An error tells the client that it may repeat
 * the request. But a serving node that is cut off does not know that it was replaced, and would report an overload for messages that its
 * successor stores.
 *
 * <p>So a refusal waits until the log has accepted an empty command with the same epoch. A successor receives only requests that were sent
 * after the end of that epoch. Without this confirmation the refusal is dropped, and the client sees a timeout. Thread-safe.
 */
public final class FencedRefusalSender {
    /** For all accounts of this node. Further refusals are dropped. */
    private final long bytesMax;

    private final ReplicatedLog log;
    private final LimitCounters limitCounters;

    // Guarded by this.
    /** Has an entry for each epoch whose confirmation is in flight: the refusals that need the next confirmation. */
    private final Map<Long, List<Held>> waiting = new HashMap<>();

    private record Held(LinkAsSender link, int bytes, Runnable send) {}

    public FencedRefusalSender(ReplicatedLog log, MemoryPlan plan) {
        this.log = log;
        this.limitCounters = plan.limitCounters();
        this.bytesMax = plan.bytes(MemoryPool.FENCED_REFUSALS);
    }

    /**
     * @param epoch of the request; 0 sends the refusal at once
     * @param heldBytes the memory that {@code send} retains
     */
    public void send(LinkAsSender link, long epoch, Refusal reason, int heldBytes, Runnable send) {
        if (epoch == 0) {
            send.run();
        } else if (reason.getCode() != Refusal.Code.LINK_REASSIGNED) {
            confirm(epoch, hold(epoch, new Held(link, heldBytes, send)));
        }
    }

    /** Returns the refusals to confirm now; null if there are none. */
    private synchronized @Nullable List<Held> hold(long epoch, Held refusal) {
        if (refusal.link.addRefusalBytes(refusal.bytes) > bytesMax) {
            limitCounters.record(
                    Limit.LINK_REFUSALS,
                    "dropped an error for a client behind a link, because too many wait for the log");
            refusal.link.addRefusalBytes(-refusal.bytes);
            return null;
        }
        List<Held> next = waiting.get(epoch);
        if (next != null) {
            next.add(refusal);
            return null;
        }
        waiting.put(epoch, new ArrayList<>());
        return List.of(refusal);
    }

    private void confirm(long epoch, @Nullable List<Held> refusals) {
        if (refusals == null) {
            return;
        }
        CommandProto confirmation = CommandProto.newBuilder()
                .setTick(TickProto.getDefaultInstance())
                .setLinkEpoch(epoch)
                .build();
        log.append(ReplicatedLog.NO_CHANNEL, confirmation, reply -> {
            if (!reply.hasRefusal()) {
                refusals.forEach(refusal -> refusal.send.run());
            }
            confirm(epoch, release(epoch, refusals));
        });
    }

    /** Returns the refusals that have arrived meanwhile; null if there are none. */
    private synchronized @Nullable List<Held> release(long epoch, List<Held> done) {
        done.forEach(refusal -> refusal.link.addRefusalBytes(-refusal.bytes));
        List<Held> next = waiting.remove(epoch);
        if (next == null || next.isEmpty()) {
            return null;
        }
        waiting.put(epoch, new ArrayList<>());
        return next;
    }
}

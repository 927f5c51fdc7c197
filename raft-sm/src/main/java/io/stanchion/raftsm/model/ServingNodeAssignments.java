package io.stanchion.raftsm.model;

import io.stanchion.proto.record.LinkAssignmentRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The serving nodes of links. A hub or a route peer has a link to each node, and may send one request to several of them. Only the copy that
 * carries a current epoch is applied. Changed by the apply thread; any thread may read.
 */
public final class ServingNodeAssignments {
    /** Names of removed links stay. Beyond this number, a new name replaces the assignment that the leader chooses, or else the oldest. */
    public static final int SIZE_MAX = 1024;

    private final Runnable onChange;

    /** Immutable, the oldest epoch first. */
    private volatile List<LinkAssignment> all = List.of();

    public ServingNodeAssignments(Runnable onChange) {
        this.onChange = onChange;
    }

    public void restore(List<LinkAssignmentRecord> stored) {
        all = stored.stream().map(LinkAssignment::from).toList();
    }

    List<LinkAssignmentRecord> toRecords() {
        return all.stream().map(LinkAssignment::toRecord).toList();
    }

    public List<LinkAssignment> all() {
        return all;
    }

    /** Whether a request with this epoch may be applied. The epoch is 0 for a request that only one node has received. */
    public boolean admits(long epoch) {
        if (epoch == 0) {
            return true;
        }
        for (LinkAssignment assignment : all) {
            if (assignment.epoch() == epoch) {
                return true;
            }
        }
        return false;
    }

    /** Returns 0 if the links have no serving node. */
    public long epochOf(String name) {
        return all.stream()
                .filter(assignment -> assignment.name().equals(name))
                .mapToLong(LinkAssignment::epoch)
                .findFirst()
                .orElse(0);
    }

    /** Whether the epoch is that of these links. If they have none and there is no room, the epoch of any other links will do. */
    public boolean mayReplace(String name, long epoch) {
        long own = epochOf(name);
        return own == epoch || (own == 0 && all.size() == SIZE_MAX && admits(epoch));
    }

    /** Ends an epoch that these links {@link #mayReplace}, and begins a new one. */
    public void assign(String name, String nodeId, long incarnation, long replaces) {
        List<LinkAssignment> next = new ArrayList<>(all);
        long epoch = next.isEmpty() ? 1 : next.get(next.size() - 1).epoch() + 1;
        next.removeIf(assignment -> assignment.epoch() == replaces);
        if (next.size() == SIZE_MAX) {
            next.remove(0);
        }
        next.add(new LinkAssignment(name, nodeId, incarnation, epoch));
        all = List.copyOf(next);
        onChange.run();
    }
}

package io.stanchion.raftsm.model;

import io.stanchion.proto.record.LinkAssignmentRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The serving nodes of links. A hub or a route peer has a link to each node, and may send one request to several of them. Only the copy that
 * carries a current epoch is applied. Changed by the apply thread; any thread may read.
 */
public final class ServingNodeAssignments {
    /** Names of removed links stay. Beyond this number an old assignment is dropped; the leader repeats it if its links still exist. */
    static final int SIZE_MAX = 1024;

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

    /** Ends the current epoch of these links, and begins a new one. */
    public void assign(String name, String nodeId, long incarnation) {
        List<LinkAssignment> next = new ArrayList<>(all);
        long epoch = next.isEmpty() ? 1 : next.get(next.size() - 1).epoch() + 1;
        next.removeIf(assignment -> assignment.name().equals(name));
        if (next.size() == SIZE_MAX) {
            next.remove(largestShare(largestShare(next, 1), 2).get(0));
        }
        next.add(new LinkAssignment(name, nodeId, incarnation, epoch));
        all = List.copyOf(next);
        onChange.run();
    }

    /**
     * The assignments of the owner that has the most; among equals, of the owner of the oldest. A user can invent names, which are paths that begin
     * with the account and the user. So those names displace no assignment of another user.
     *
     * @param parts of the path that name the owner
     */
    private static List<LinkAssignment> largestShare(List<LinkAssignment> assignments, int parts) {
        Map<List<String>, List<LinkAssignment>> byOwner = new LinkedHashMap<>();
        for (LinkAssignment each : assignments) {
            List<String> owner =
                    Arrays.stream(each.name().split("/", -1)).limit(parts).toList();
            byOwner.computeIfAbsent(owner, added -> new ArrayList<>()).add(each);
        }
        return Collections.max(byOwner.values(), Comparator.comparingInt(List::size));
    }
}

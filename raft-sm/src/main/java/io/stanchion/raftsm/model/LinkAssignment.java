package io.stanchion.raftsm.model;

import io.stanchion.proto.record.LinkAssignmentRecord;

/**
 * The node that serves the streaming requests of the links with one name.
 *
 * @param name the same on all nodes
 * @param incarnation of the node
 * @param epoch a fencing token. No other assignment has the same epoch, so a request need not carry the name
 */
public record LinkAssignment(String name, String nodeId, long incarnation, long epoch) {
    static LinkAssignment from(LinkAssignmentRecord stored) {
        return new LinkAssignment(stored.getName(), stored.getNodeId(), stored.getIncarnation(), stored.getEpoch());
    }

    public boolean isFor(String otherNodeId, long otherIncarnation) {
        return nodeId.equals(otherNodeId) && incarnation == otherIncarnation;
    }

    LinkAssignmentRecord toRecord() {
        return LinkAssignmentRecord.newBuilder()
                .setName(name)
                .setNodeId(nodeId)
                .setIncarnation(incarnation)
                .setEpoch(epoch)
                .build();
    }
}

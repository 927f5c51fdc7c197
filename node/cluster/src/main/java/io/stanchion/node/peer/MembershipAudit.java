package io.stanchion.node.peer;

import io.stanchion.node.audit.AuditLog;
import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.ChangeRequest;

/** Writes the audit line for an operator's request to change the members or the leader. */
final class MembershipAudit {
    private MembershipAudit() {}

    static void note(String who, ChangeRequest request, ChangeReply reply) {
        if (reply.getNotLeader()
                || (reply.getTooSoon() && !request.getLastAttempt())
                || (reply.getNodeNotStarted() && request.getWaitsForNode())) {
            return; // the command asks again, and the leader that decides writes the line
        }
        String result = reply.getError().isEmpty() ? reply.getDone() : "failed: " + reply.getError();
        AuditLog.note(who, "asked to " + describe(request) + ": " + result);
    }

    private static String describe(ChangeRequest request) {
        return switch (request.getChangeCase()) {
            case ADD -> "add node " + request.getAdd().getNodeId();
            case REMOVE -> "remove node " + request.getRemove();
            case REPLACE -> "replace node " + request.getReplace().getOld();
            case TRANSFER ->
                "transfer the leadership"
                        + (request.getTransfer().isEmpty() ? "" : " to node " + request.getTransfer());
            case REBUILD -> "rebuild the cluster from node " + request.getRebuild();
            case CHANGE_NOT_SET -> "make a change that this version does not know";
        };
    }
}

package io.stanchion.node.cli.command;

import io.stanchion.gateway.wire.Json;
import io.stanchion.node.peer.AdminCalls;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.StatusReply;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The members of a cluster and the status of each.
 *
 * @param seen the answer of the node that was asked
 */
record ClusterStatus(StatusReply seen, List<Row> rows) {
    private static final String TABLE = "%-12s %-28s %-10s %-9s %12s %12s  %s%n";

    /**
     * A member and its own answer.
     *
     * @param answer has only the reason if the member cannot be reached
     */
    record Row(Member member, boolean isReached, StatusReply answer) {
        String address() {
            return member.getHost() + ":" + member.getPeerPort();
        }

        String state() {
            String state = answer.getNotReadyReason().isEmpty() ? "ready" : answer.getNotReadyReason();
            return answer.getAlarm().isEmpty() ? state : state + "; " + answer.getAlarm();
        }
    }

    /** Asks each member. */
    static ClusterStatus of(StatusReply seen, AdminCalls calls) {
        List<Row> rows = new ArrayList<>();
        for (Member member : seen.getMembersList()) {
            try {
                rows.add(new Row(member, true, calls.status(member.getHost(), member.getPeerPort())));
            } catch (IOException e) {
                String reason = e instanceof AdminCalls.OtherClusterException
                        ? "a node of another cluster has this address"
                        : "cannot be reached";
                rows.add(new Row(
                        member,
                        false,
                        StatusReply.newBuilder().setNotReadyReason(reason).build()));
            }
        }
        return new ClusterStatus(seen, rows);
    }

    void print(PrintWriter out) {
        out.printf("members of %s, as node %s sees them%n", seen.getClusterId(), seen.getNodeId());
        out.printf(TABLE, "node", "peer port", "role", "version", "applied", "equal at", "state");
        for (Row row : rows) {
            StatusReply answer = row.answer;
            out.printf(
                    TABLE,
                    row.member.getNodeId(),
                    row.address(),
                    orDash(answer.getRole()),
                    orDash(answer.getVersion()),
                    row.isReached ? Long.toString(answer.getAppliedIndex()) : "-",
                    answer.getEqualIndex() == 0 ? "-" : Long.toString(answer.getEqualIndex()),
                    row.state());
        }
        String remark = remark();
        if (!remark.isEmpty()) {
            out.println(remark);
        }
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    /** A sentence about the cluster as a whole, or an empty text. */
    private String remark() {
        if (seen.getMembersCount() == 0) {
            return "there is no cluster yet: " + seen.getNotReadyReason();
        }
        if (seen.getWaiting()) {
            return "node " + seen.getNodeId() + " itself is not one of them: " + seen.getNotReadyReason();
        }
        if (!seen.getDisagreement().isEmpty()) {
            return "the replicas are not equal: " + seen.getDisagreement();
        }
        List<String> versions = rows.stream()
                .map(row -> row.answer.getVersion())
                .filter(version -> !version.isEmpty())
                .distinct()
                .toList();
        return versions.size() < 2
                ? ""
                : "the nodes run different versions; what is new in the latest one can be used when all run it";
    }

    String json() throws IOException {
        List<MemberReport> members = rows.stream().map(MemberReport::of).toList();
        return Json.mapperBuilder()
                .build()
                .writerWithDefaultPrettyPrinter()
                .writeValueAsString(
                        new Report(seen.getClusterId(), seen.getNodeId(), seen.getLeader(), remark(), members));
    }

    private record Report(String clusterId, String seenBy, String leader, String remark, List<MemberReport> members) {}

    private record MemberReport(
            String nodeId,
            String address,
            boolean reached,
            String role,
            String version,
            long appliedIndex,
            long equalIndex,
            boolean ready,
            String state) {
        static MemberReport of(Row row) {
            StatusReply answer = row.answer();
            return new MemberReport(
                    row.member().getNodeId(),
                    row.address(),
                    row.isReached(),
                    answer.getRole(),
                    answer.getVersion(),
                    answer.getAppliedIndex(),
                    answer.getEqualIndex(),
                    row.isReached() && answer.getNotReadyReason().isEmpty(),
                    row.state());
        }
    }
}

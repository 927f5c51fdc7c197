package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.cluster.FollowerStates.Contact;
import io.stanchion.node.peer.NodeStats;
import org.apache.ratis.proto.RaftProtos.LeaderInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** Whom a leader takes for living. */
class FollowerStatesTest {
    private static final long SILENT_MAX = 1_000;

    @Test
    void shouldHearAFollowerThatHasAnsweredInThisTerm() {
        assertThat(wordOfB(50, 20)).isEqualTo(Contact.HEARD);
        assertThat(wordOfB(60_000, 1_000)).isEqualTo(Contact.HEARD);
    }

    @Test
    void shouldNotKnowOfAFollowerThatHasNotAnsweredYetInAYoungTerm() {
        assertThat(wordOfB(50, 650)).isEqualTo(Contact.UNKNOWN);
        assertThat(wordOfB(1_000, 1_600)).isEqualTo(Contact.UNKNOWN);
    }

    @Test
    void shouldTakeAFollowerForSilentThatHasNotAnsweredForLong() {
        assertThat(wordOfB(1_001, 1_601)).isEqualTo(Contact.SILENT);
        assertThat(wordOfB(60_000, 1_001)).isEqualTo(Contact.SILENT);
    }

    @Test
    void shouldTakeANodeForSilentThatDoesNotFollow() {
        assertThat(followers(60_000, follower("b", 1)).contactWith("c")).isEqualTo(Contact.SILENT);
    }

    @Test
    void shouldTakeTheBetterWordOfANodeThatComesInUnderAnotherName() {
        assertThat(followers(60_000, follower("b", 9_000), follower("b~f00d", 1))
                        .contactWith("b"))
                .isEqualTo(Contact.HEARD);
    }

    @Test
    void shouldNotTakeAFollowerForUnwillingBecauseHeartbeatsAreRare() {
        RoleInfoProto role = role(60_000, follower("b", 5_000));
        assertThat(FollowerStates.of(role, 20_000, 7).contactWith("b")).isEqualTo(Contact.HEARD);
        assertThat(FollowerStates.of(role, 20_000, 7).candidates(id -> NodeStats.UNKNOWN))
                .singleElement()
                .satisfies(candidate -> assertThat(candidate.isEligible()).isTrue())
                .satisfies(candidate -> assertThat(candidate.matchIndex()).isEqualTo(7));
    }

    /** Leadership that is given to a dead follower stops publishing for seconds. */
    @Test
    void shouldPreferAHeirThatHasAnsweredInThisTerm() {
        RoleInfoProto role = role(50, follower("b", 650), follower("c", 20));
        assertThat(FollowerStates.of(role, SILENT_MAX, 7, 7).candidates(id -> NodeStats.UNKNOWN))
                .filteredOn(TransfereeSelector.Candidate::isEligible)
                .extracting(TransfereeSelector.Candidate::nodeId)
                .containsExactly("c");
        FollowerStates onlyLate = FollowerStates.of(role(50, follower("b", 650)), SILENT_MAX, 7);
        assertThat(onlyLate.candidates(id -> new NodeStats(5_000, 0, 0, false, false)))
                .allMatch(TransfereeSelector.Candidate::isLate);
        assertThat(onlyLate.candidates(id -> NodeStats.UNKNOWN))
                .as("a node that is gone")
                .noneMatch(TransfereeSelector.Candidate::isLate);
    }

    private static Contact wordOfB(long roleMillis, long elapsedMillis) {
        return followers(roleMillis, follower("b", elapsedMillis)).contactWith("b");
    }

    private static FollowerStates followers(long roleMillis, ServerRpcProto... followers) {
        return FollowerStates.of(role(roleMillis, followers), SILENT_MAX, new long[followers.length]);
    }

    private static RoleInfoProto role(long roleMillis, ServerRpcProto... followers) {
        LeaderInfoProto.Builder leader = LeaderInfoProto.newBuilder();
        for (ServerRpcProto follower : followers) {
            leader.addFollowerInfo(follower);
        }
        return RoleInfoProto.newBuilder()
                .setRoleElapsedTimeMs(roleMillis)
                .setLeaderInfo(leader)
                .build();
    }

    private static ServerRpcProto follower(String raftId, long elapsedMillis) {
        return ServerRpcProto.newBuilder()
                .setId(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(raftId)))
                .setLastRpcElapsedTimeMs(elapsedMillis)
                .build();
    }
}
